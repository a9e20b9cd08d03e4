import * as v from 'valibot';
import { mayShareUsers } from '../../aws/record-sets.ts';
import type { ApplicationConfig } from '../../base/config/schema.ts';
import { servesBoth } from '../../base/config/serves.ts';
import { hasZone } from '../../base/config/traffic-zone.ts';
import { STEP_RULES } from '../../base/step-rules.ts';
import { SERVED_ANYWHERE_REASON } from '../../data/database-state.ts';
import { getDatabaseRules, getMoveRules, needsWritesStopped } from '../../data/kinds.ts';
import { hasSwitches } from '../../drivers/switches.ts';
import { findOwnStep } from '../../plan/own-steps.ts';
import { formatTrafficNames, isMoveFromHome, type Plan, type PlanFacts } from '../../plan/plan.ts';
import {
  describeReversibleStep,
  describeUnneededStep,
  STEP_DEFAULTS,
  type StepDefinition,
} from '../../runner/step-definition.ts';
import { getTrafficMove, getTrafficRules, needsTrafficApiIn } from '../../traffic/kinds.ts';

export interface EarlyTrafficData {
  /** Users were moved to the target before its database was the writer. */
  readonly led: boolean;
}

/**
 * Moves users while AWS is still moving the writer, because the traffic change (health check, TTL, resolvers) takes
 * 40 to 100 s. This costs users nothing: the old region is either unreachable, or accepts no writes meanwhile.
 */
export const earlyTraffic: StepDefinition<'early-traffic', EarlyTrafficData> = {
  ...STEP_DEFAULTS,
  ...STEP_RULES['early-traffic'],
  id: 'early-traffic',
  comment: 'Sends users to the new region while AWS moves the writer, and back if that fails.',
  side: 'to',
  permissions: ['read-global-cluster', 'read-lag', 'route-early', 'read-listener', 'read-lock'],
  dataSchema: v.object({ led: v.boolean() }),
  findObstacle: (plan, app, facts) => findEarlyTrafficFactsObstacle(plan, facts, hasMaintenancePage(plan, app)),
  describe: (plan, app) => {
    const trafficMove = getTrafficMove(plan);
    const configObstacle = findConfigObstacle(plan, app);
    if (trafficMove === undefined) return describeUnneededStep('no traffic is moved');
    if (configObstacle !== undefined) return describeUnneededStep(configObstacle);
    const undoCause = `${getMoveRules(plan).awsServiceName} gives up${isMoveFromHome(plan) ? '' : ` or ${plan.to} stops answering`}`;
    const text = `${formatTrafficNames(plan.traffic)}, ${formatCondition(plan, app)}; undone if ${undoCause}`;
    return describeReversibleStep(trafficMove.region, trafficMove.calls, text);
  },
};

function formatCondition(plan: Plan, app: ApplicationConfig): string {
  const { awsServiceName } = getMoveRules(plan);
  if (hasMaintenancePage(plan, app))
    return `at once if home was silent in two looks: ${plan.to} shows a maintenance page until the application is ready`;
  if (plan.forced) return `once ${awsServiceName} is seen failing over and home was silent in two looks`;
  const moment = needsWritesStopped(plan) ? 'has accepted the promotion' : 'is seen switching over';
  return `once ${awsServiceName} ${moment}: ${plan.from} takes no writes then`;
}

/** Returns whether the standby's load balancer shows a maintenance page, which keeps early users from writing. */
export const hasMaintenancePage = (plan: Plan, { listener }: Pick<ApplicationConfig, 'listener'>): boolean =>
  plan.forced && isMoveFromHome(plan) && listener?.page === true;

/**
 * Returns why the plan or muster.yaml forbids moving users before the writer, or undefined. In a planned move, early
 * traffic halves the time in which writes fail, if tasks write to their own region's cluster.
 */
function findConfigObstacle(plan: Plan, app: ApplicationConfig): string | undefined {
  const { forced, database, oneRegion } = plan;
  const { method } = database;
  if (!hasZone(app.traffic)) return `the strategy ${app.traffic.strategy} moves users only after the writer`;
  if (hasSwitches(app)) return 'users come after the switches';
  if (plan.proxies !== undefined) return 'users come after the proxy has reached the new database';
  if (!app.traffic.early) return 'muster.yaml says traffic.early: false';
  if (oneRegion !== undefined) return 'users move when nothing writes in the old region any more';
  const movesWriter = forced ? method === 'failover' || method === 'detach' : method === 'switchover';
  if (!movesWriter) return 'users are served at home until the writer moves';
  if (mustEnableRulesFirst(plan, app)) return 'users come after the EventBridge rules, which drop events while off';
  if (!isMoveFromHome(plan)) return findFailbackObstacle(plan, app);
  if (hasMaintenancePage(plan, app)) return undefined;
  const obstacle = getDatabaseRules(app).findEarlyTrafficObstacle(forced);
  if (obstacle !== undefined) return obstacle;
  if (app.listener !== undefined) return 'the standby’s listener shows them something else until it is switched';
  return findOwnReadyStepObstacle(plan, app);
}

/**
 * Early users can write some seconds before `switch-workers` enables the target's rules. muster.yaml does not say which
 * rules get their events, so each one counts. Only Aurora's promote accepts that loss (docs/reference/limits.md).
 */
const mustEnableRulesFirst = (plan: Plan, { workers }: ApplicationConfig): boolean =>
  (needsWritesStopped(plan) || !isMoveFromHome(plan)) && workers.some(({ kind }) => kind === 'eventbridge-rule');

export const ROUTING_POLICY_REASON = 'record sets with a routing policy go home after the writer';

function findFailbackObstacle(plan: Plan, app: ApplicationConfig): string | undefined {
  if (needsTrafficApiIn(plan.to, plan.traffic)) return `Muster could not send users back if ${plan.to} were lost`;
  const hasPolicy = mayShareUsers(app.traffic) || getTrafficRules(app.traffic).movesOnlyByRecordChange === false;
  if (hasPolicy || servesBoth(app)) return ROUTING_POLICY_REASON;
  // A stuck switchover may become forced after users have left. The step must then still be able to send them back.
  return getDatabaseRules(app).findEarlyTrafficObstacle(false) ?? findOwnReadyStepObstacle(plan, app);
}

/** Returns an obstacle if the team has its own step `ready`. Until it ends, users may only get a maintenance page. */
export function findOwnReadyStepObstacle(plan: Plan, app: ApplicationConfig | undefined): string | undefined {
  const step = findOwnStep('ready', app, plan);
  return step && `users come after "${step.title}"`;
}

/** Returns why the facts of a plan rule out that users move before the writer. Undefined if they do not. */
export function findEarlyTrafficFactsObstacle(
  plan: Plan,
  { verdict, writesAcross }: PlanFacts,
  showsMaintenancePage: boolean,
): string | undefined {
  if (plan.database.method === 'switchover') return writesAcross === null ? undefined : SERVED_ANYWHERE_REASON;
  if (verdict !== 'lost') return `${plan.from} was not silent in two looks`;
  return writesAcross === null || showsMaintenancePage
    ? undefined
    : `the standby may write to the old writer (${writesAcross})`;
}
