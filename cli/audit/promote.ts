import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { isNotFound, type Observed } from '../../core/base/observed.ts';
import { getComputeRules } from '../../core/compute/kinds.ts';
import { toMoveEstimate } from '../../core/features/status/move.ts';
import { describeSteps } from '../../core/operations/describe.ts';
import { getReplicationLag, MAX_METRIC_AGE_S } from '../../core/plan/loss.ts';
import type { PlanWithFacts } from '../../core/plan/plan.ts';
import type { Topology } from '../../core/plan/topology.ts';
import { getTrafficRules, needsTrafficApiIn } from '../../core/traffic/kinds.ts';
import { hasDriver } from './observe.ts';
import type { Problem } from './parts.ts';
import { DEPLOY_FIX } from './reader.ts';
import type { AuditedPromote } from './result.ts';

export function toAuditedPromote(app: ApplicationConfig, { plan, facts }: PlanWithFacts): AuditedPromote {
  const { method, methodTitle, loss_s, downtime_s } = toMoveEstimate(plan, facts);
  const steps = describeSteps(plan, app, [facts]).flatMap(({ step, description }) =>
    description.applies && description.calls.length > 0
      ? [{ title: step.title, region: description.region, calls: description.calls }]
      : [],
  );
  return { method, methodTitle, loss_s, downtime_s, steps };
}

export function findRecentLag_s({ database }: Topology): number | null {
  const lag = getReplicationLag(database);
  return lag.known && lag.value.age_s <= MAX_METRIC_AGE_S && lag.value.lag_ms >= 0 ? lag.value.lag_ms / 1000 : null;
}

/** A resource that AWS does not have counts as seen. */
const isUnseen = (observed: Observed<unknown> | undefined): boolean =>
  observed?.known === false && !isNotFound(observed);

/** Without the database, the planner's refusal says nothing about the standby. */
export const isDatabaseUnseen = ({ database }: Topology): boolean =>
  isUnseen(database?.known ? database.value.standbyCluster : database);

/** Returns what a plan lacks or warns of if home is lost. */
export const listPlanProblems = (app: ApplicationConfig, topology: Topology): readonly Problem[] => [
  ...listUnseenServices(app, topology),
  ...listLagProblems(app, topology),
  ...listNeedsOfHome(app, topology),
];

const listUnseenServices = (app: ApplicationConfig, { standbyServices }: Topology): readonly Problem[] =>
  app.services.flatMap((service, index): Problem[] => {
    const observed = standbyServices[index];
    if (observed?.known !== false || isNotFound(observed)) return [];
    const what = `the service ${service.name} (${getComputeRules(service).title}) was not seen in ${app.standby}: ${observed.why}`;
    const fix = hasDriver(service) ? DEPLOY_FIX : 'run the audit again when it can be read';
    return [{ check: 'services', verdict: 'unknown', what, fix, part: `service ${service.name}` }];
  });

function listLagProblems({ database, standby }: ApplicationConfig, topology: Topology): readonly Problem[] {
  if (!('maxLoss_s' in database)) return [];
  const [lag, lag_s] = [getReplicationLag(topology.database), findRecentLag_s(topology)];
  const shared = { check: 'lag', fix: `look at the replication to ${standby} in RDS`, side: 'standby' } as const;
  if (lag_s === null) {
    const source = topology.database?.known ? ' from cloudwatch:GetMetricData' : '';
    const what = `the replication lag is not known${source}: ${lag.known ? 'there is no recent value' : lag.why}`;
    return [{ ...shared, verdict: 'unknown', what }];
  }
  const what = `the standby is ${Math.ceil(lag_s)} s behind, and maxLoss_s is ${database.maxLoss_s}`;
  return lag_s > database.maxLoss_s ? [{ ...shared, verdict: 'warn', what }] : [];
}

/** Route 53's API is lost with its region. Users then leave only if a health check moves them. */
function listNeedsOfHome({ home, traffic }: ApplicationConfig, { recordSets }: Topology): readonly Problem[] {
  if (recordSets?.known !== true || !needsTrafficApiIn(home, traffic)) return [];
  const rules = getTrafficRules(traffic);
  if (!rules.isRoutedHome?.(recordSets.value) || rules.canFailOverWhenHomeStops(recordSets.value)) return [];
  const what = `users move by a change of ${traffic.record}, and Route 53 takes changes only in ${home}`;
  return [{ check: 'needs-home', verdict: 'fail', what, fix: 'use the strategy stop (docs/start/traffic.md)' }];
}
