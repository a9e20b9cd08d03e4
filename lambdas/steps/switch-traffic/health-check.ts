import type { RecordSetChange } from '../../../core/aws/record-moves.ts';
import { getTrafficTtl_s, hasZone } from '../../../core/base/config/traffic-zone.ts';
import { isHomeLost } from '../../../core/operation/folds/lost-region.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { listUserObservations } from '../../../core/operation/users.ts';
import { secondsSince } from '../../../core/operation/waiting.ts';
import { isWorkerService, listServicesToFence } from '../../../core/plan/capacity/capacity-calls.ts';
import { areOnlySomeUsersDown } from '../../../core/plan/placement/user-state.ts';
import { isMoveFromHome } from '../../../core/plan/plan.ts';
import { isForcedMove } from '../../../core/steps/promote-database/forced.ts';
import { getTrafficRules } from '../../../core/traffic/kinds.ts';
import type { StepContext } from '../../runner/step.ts';
import { getFenceScope } from '../fence/scope.ts';
import { findRecordChangeAcceptedAt } from './move.ts';

/**
 * Returns whether a health check that moved users before Muster did could still move them back. While home can serve,
 * the check may pass again before Muster's change takes effect, and cached DNS answers would hide that.
 */
export function mayHealthCheckLeadBack(context: StepContext): boolean {
  const { app, operation, now_ms } = context;
  const { canFailOverWithoutMuster, propagation_s } = getTrafficRules(app.traffic);
  if (!hasZone(app.traffic) || !canFailOverWithoutMuster || !isMoveFromHome(operation.plan)) return false;
  if (isHomeLost(operation) || hasStoppedServingAtHome(context)) return false;

  const acts = (['early-traffic', 'switch-traffic'] as const).flatMap((id) => operation.steps.get(id)?.acts ?? []);
  const changedSets = acts.flatMap(({ change }) => change?.sets ?? []);
  if (changedSets.length > 0 && !changedSets.some(wasRoutedByHealth)) return false;
  // The pin moves no users. Its time counts only if another operation or a person wrote the flag.
  const lastSwitch = acts.findLast(({ act }) => act.kind !== 'pin-health-check') ?? acts[0];
  const switchedAt = findRecordChangeAcceptedAt(operation) ?? lastSwitch?.at;
  const cached_s = isHomeInTrouble(operation) ? getTrafficTtl_s(app.traffic) : 0;
  return switchedAt !== undefined && secondsSince(switchedAt, now_ms) < propagation_s + cached_s;
}

/**
 * Returns whether home still answers a share of its requests. Its health check then fails and passes by chance, so only
 * a change of the records keeps users away.
 */
export function mayHealthCheckFlap(context: StepContext): boolean {
  const { operation } = context;
  if (!isMoveFromHome(operation.plan) || isHomeLost(operation) || hasStoppedServingAtHome(context)) return false;
  return (
    operation.facts.home?.parts.some(({ isIntermittent }) => isIntermittent) === true ||
    listUserObservations(operation).some(
      (users) => areOnlySomeUsersDown(users) && users.routedTo.join() === operation.plan.from,
    )
  );
}

/** A troubled home's health check is likely to flap, so other resolvers may have cached another answer than Muster's. */
const isHomeInTrouble = (operation: Operation): boolean =>
  isForcedMove(operation) ||
  operation.facts.verdict !== 'healthy' ||
  operation.steps.get('fence')?.outcome === 'unconfirmed';

function hasStoppedServingAtHome(context: StepContext): boolean {
  const { app, operation } = context;
  const fencedServices =
    operation.steps.get('fence')?.outcome === 'done' ? listServicesToFence(getFenceScope(context).plan, app) : [];
  const stoppedServices = operation.steps.get('stop-writes')?.outcome === 'done' ? app.services : fencedServices;
  return !stoppedServices.every(isWorkerService);
}

/** Without a routing policy, Route 53 answers with the name's only set, however unhealthy its target is. */
const wasRoutedByHealth = ({ before }: RecordSetChange): boolean =>
  before?.SetIdentifier !== undefined &&
  (before.HealthCheckId !== undefined || before.AliasTarget?.EvaluateTargetHealth === true);
