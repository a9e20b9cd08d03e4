import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import { toEvents } from '../../../core/events/events.ts';
import { didStandbyFailLastCheck } from '../../../core/evidence/watch-findings.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { secondsSince } from '../../../core/operation/waiting.ts';
import { ARMED_COOLDOWN_S, type ArmedFacts } from '../../../core/watch/armed/decide.ts';
import { MAX_WATCH_SAMPLES } from '../../../core/watch/debounce.ts';
import { readPlacements } from '../../evidence/placement-history.ts';
import {
  getLatestReadiness,
  readLastReadinessRunTime,
  readReadinessHistory,
} from '../../evidence/readiness-history.ts';
import { loadActiveLocks } from '../../flows/person-locks.ts';
import type { Ledger } from '../../ledger/ledger.ts';
import { loadOperationsBackTo } from '../../ledger/recent-operations.ts';

/**
 * Reads the inputs for deciding on an automatic promote from the ledger, so that a function's invoker cannot forge
 * them. `armedOperationId` is that promote, which is excluded from the recent operations.
 */
export async function readArmedFacts(
  ledger: Ledger,
  application: string,
  app: ApplicationConfig,
  armedOperationId?: string,
): Promise<ArmedFacts> {
  const isOlderThanCooldown = ({ request }: Operation): boolean =>
    secondsSince(request.requestedAt, Date.now()) > ARMED_COOLDOWN_S;
  const [placements, { operations: recent }, locks, readinessHistory, readinessCheckedAt, standbyRecords] =
    await Promise.all([
      readPlacements(ledger, application, MAX_WATCH_SAMPLES),
      loadOperationsBackTo(ledger, application, isOlderThanCooldown, { scope: 'requests' }),
      loadActiveLocks(ledger, application),
      readReadinessHistory(ledger, application, 1),
      readLastReadinessRunTime(ledger),
      ledger.readNewest(ledger.watch(`${application}/standby`), 1),
    ]);
  const [now, operations] = [new Date().toISOString(), recent.filter(({ id }) => id !== armedOperationId)];
  return {
    app,
    now,
    placements,
    operations,
    locks,
    readiness: getLatestReadiness(readinessHistory),
    readinessCheckedAt,
    didStandbyFailLastCheck: didStandbyFailLastCheck(toEvents(standbyRecords)),
  };
}
