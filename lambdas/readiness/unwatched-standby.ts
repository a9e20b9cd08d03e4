import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import type { StandbyHealth } from '../../core/events/standby-evidence.ts';
import { evaluateStandbyHealth } from '../../core/evidence/verdict/standby-health.ts';
import { COUNTED_CHECKS } from '../../core/plan/health/checks.ts';
import { sleep } from '../base/wait-budget.ts';
import { createFleetClients } from '../plan/fleet.ts';
import { observePlacement } from '../plan/observe-placement.ts';

const RETRY_AFTER_MS = 10_000;

/** Probes the standby in place of the watch, for the views that read only the ledger. Undefined if the watch does that. */
export async function observeUnwatchedStandby(app: ApplicationConfig): Promise<StandbyHealth | undefined> {
  if (app.watch) return undefined;
  const observe = async (): Promise<StandbyHealth> =>
    evaluateStandbyHealth(app, await observePlacement({ ...app, workers: [] }, createFleetClients(), COUNTED_CHECKS));
  const health = await observe();
  // The result stands for an hour, so a failure needs a second observation.
  const isFailing = health.state === 'unseen' || health.parts.some((part) => 'verdict' in part);
  return isFailing ? sleep(RETRY_AFTER_MS).then(observe) : health;
}
