import type { ApplicationConfig } from '../../base/config/schema.ts';
import { servesBoth } from '../../base/config/serves.ts';
import { hasZone } from '../../base/config/traffic-zone.ts';
import { KIND_TRAITS } from '../../base/kinds.ts';
import { getDatabaseRules } from '../../data/kinds.ts';
import { hasSwitches } from '../../drivers/switches.ts';
import type { Operation } from '../../operation/operation.ts';
import { getApprovedApp } from '../../plan/terms.ts';
import { needsTrafficApiIn } from '../../traffic/kinds.ts';
import { formatDuration, getElapsed_s } from '../../wording/text.ts';

/** The shortest DNS wait that gets a hint. Saving less is not worth changing the application. */
const MIN_SAVING_S = 20;

/**
 * Returns a hint on how muster.yaml could let users move during Aurora's failover (core/steps/early-traffic/early.ts),
 * or undefined if that would save nothing. The hint is recorded when an operation ends, so older reports keep their
 * hash.
 */
export function findEarlyTrafficHint(operation: Operation): string | undefined {
  const app = getApprovedApp(operation);
  const remedy = app && findEarlyTrafficRemedy(app);
  if (remedy === undefined) return undefined;
  const { facts, plan, steps } = operation;
  if (KIND_TRAITS[plan.kind].hasVerdict)
    return `If home is lost, users will wait about a minute for DNS after the writer has moved. To save it, ${remedy}.`;
  const { method } = plan.database;
  if (facts.verdict !== 'lost' || (method !== 'failover' && method !== 'detach')) return undefined;
  const trafficStep = steps.get('switch-traffic');
  const waited_s = trafficStep?.endedAt === undefined ? 0 : getElapsed_s(trafficStep.startedAt, trafficStep.endedAt);
  return waited_s < MIN_SAVING_S || trafficStep?.outcome === 'skipped'
    ? undefined
    : `Moving users took ${formatDuration(waited_s)} after the writer had moved. To save that time, ${remedy}.`;
}

function findEarlyTrafficRemedy(app: ApplicationConfig): string | undefined {
  const { home, listener, traffic } = app;
  // Users cannot move early while the API that moves them is lost with home.
  const canMoveEarly = hasZone(traffic) && !hasSwitches(app) && traffic.early && !needsTrafficApiIn(home, traffic);
  // `serves: both` allows no listener, and its standby's writes must reach the old writer.
  if (!canMoveEarly || listener?.page === true || servesBoth(app)) return undefined;
  const staticPageAdvice = 'let the standby’s listener show a maintenance page (listener.page in muster.yaml)';
  return getDatabaseRules(app).findEarlyTrafficRemedy(staticPageAdvice, listener !== undefined);
}
