import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import type { Operation } from '../../../core/engine/operation.ts';
import { secondsSince } from '../../../core/engine/waiting.ts';
import { ARMED_COOLDOWN_S, type ArmedFacts } from '../../../core/features/armed/decide.ts';
import { WATCH_SAMPLES } from '../../../core/features/watch/availability.ts';
import type { Ledger } from '../../engine/ledger.ts';
import { readPlacements } from '../../engine/placement-history.ts';
import { getLatestReadiness, readLastCheckTime, readReadinessHistory } from '../../engine/readiness-history.ts';
import { loadOperationsBackTo } from '../../engine/recent-operations.ts';
import { loadActiveLocks } from '../../operations/person-locks.ts';

/** Reads the facts from the ledger, so the caller of a function has no say in them. `own` is Muster's own request. */
export async function readArmedFacts(
  ledger: Ledger,
  application: string,
  app: ApplicationConfig,
  own?: string,
): Promise<ArmedFacts> {
  const isOld = ({ request }: Operation): boolean => secondsSince(request.requestedAt, Date.now()) > ARMED_COOLDOWN_S;
  const [placements, { recent }, locks, states, readinessCheckedAt] = await Promise.all([
    readPlacements(ledger, application, WATCH_SAMPLES),
    loadOperationsBackTo(ledger, application, isOld),
    loadActiveLocks(ledger, application),
    readReadinessHistory(ledger, application, 1),
    readLastCheckTime(ledger),
  ]);
  const [now, operations] = [new Date().toISOString(), recent.filter(({ id }) => id !== own)];
  return { app, now, placements, operations, locks, readiness: getLatestReadiness(states), readinessCheckedAt };
}
