import {
  createFailedCheck,
  createPassedCheck,
  createUnmeasuredCheck,
  type DrillStepCheck,
} from '../../../core/base/check-results.ts';
import { type EntranceApp, listProbedEntrances } from '../../../core/base/config/entrances.ts';
import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import { listBalancedServicesIdleAtZero } from '../../../core/plan/capacity/idle-services.ts';
import { getChecks } from '../../../core/plan/health/checks.ts';
import { isClosedAtHome, sampleEntranceInStandby } from '../../plan/entrances-at-home.ts';
import { excuseMissingWriter } from './needs-writer.ts';

const SAMPLE_OPTIONS = { timeout_ms: 3_000, checkCount: 3 };

/** Requests each further entrance's `healthUrl` at its target in the standby. */
export const checkEntrancesInDrill = (app: ApplicationConfig): Promise<readonly DrillStepCheck[]> =>
  Promise.all(listProbedEntrances(app).map(checkEntrance));

async function checkEntrance(app: EntranceApp): Promise<DrillStepCheck> {
  const name = `health checks of ${app.traffic.record} in the standby`;
  const { health, replies } = await sampleEntranceInStandby(app, SAMPLE_OPTIONS);
  if (!health.known) return createUnmeasuredCheck(name, health.why);
  const { ok, of } = getChecks(health.value);
  if (ok === of) return createPassedCheck(name, `${ok} of ${of}`);
  if (health.value.isTurnedAway && (await isClosedAtHome(app, SAMPLE_OPTIONS.timeout_ms)))
    return createUnmeasuredCheck(name, 'both of its load balancers are closed to Muster: remove its healthUrl');
  if (listBalancedServicesIdleAtZero(app).length > 0 && app.drill?.scaleOut_percent === undefined)
    return createUnmeasuredCheck(name, 'its service may be scaled to 0: write drill.scaleOut_percent into muster.yaml');
  return excuseMissingWriter(createFailedCheck(name, health.value.detail), replies, app);
}
