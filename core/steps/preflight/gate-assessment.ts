import { getMinHealthyCount } from '../../aws/capacity.ts';
import type { ApplicationConfig } from '../../base/config/schema.ts';
import { formatCountNouns } from '../../compute/kinds.ts';
import type { Operation } from '../../engine/operation.ts';
import { listUserObservations } from '../../engine/users.ts';
import { secondsSince } from '../../engine/waiting.ts';
import type { Evidence } from '../../plan/assess-move.ts';
import type { Assessment, Objection } from '../../plan/assessment.ts';
import { isWorkerService } from '../../plan/capacity-calls.ts';
import { doHalfOfChecksPass, getChecks } from '../../plan/checks.ts';
import { isTargetHealth } from '../../plan/closed.ts';
import { countUserChecks, NO_TASK_CODE } from '../../plan/count-checks.ts';
import { listLoadBalancedServices } from '../../plan/idle-services.ts';
import { getRegionPlacement, isRegionLost, type Placement } from '../../plan/placement.ts';
import { isMoveFromHome } from '../../plan/plan.ts';
import { findServedByTarget } from '../../plan/served-by-target.ts';
import { isOutage } from '../../plan/users.ts';
import { assessAtGate, isTargetCold } from '../diagnosis/gate.ts';
import { shouldFenceSpareUsers } from '../fence/stranded-users.ts';
import { getWriterRegion } from '../guard.ts';

/** Within this time, people have approved with the present state before them. */
const RECOVERY_COUNTS_AFTER_S = 60;

/** Returns the move as users notice it. A fence that spares them is that of a planned move. */
export const toNoticedMove = (operation: Operation): Operation =>
  shouldFenceSpareUsers(operation) ? { ...operation, plan: { ...operation.plan, forced: false } } : operation;

const wasPlannedInOutage = ({ facts, plan }: Operation): boolean =>
  isMoveFromHome(plan) && facts.users !== undefined && isOutage(facts.users);

/** Returns whether users lose more in each minute of the move than in each minute before it. */
function wereMostUsersServed(operation: Operation): boolean {
  const users = operation.facts.assessment?.users;
  return users?.known === true && doHalfOfChecksPass(users.value);
}

/** Returns whether a forced move lets the target start before it stops users. A planned one always does. */
export const shouldAwaitCapacity = (operation: Operation): boolean =>
  operation.plan.forced && wasPlannedInOutage(operation) && wereMostUsersServed(operation);

/** Returns whether only the users are left to move, so that nothing more will repair a failing target. */
export const isTargetComplete = ({ steps }: Operation): boolean => steps.get('switch-listener')?.status === 'done';

/** Returns the assessment at the gate, with the objections that arise from how far the move has come. Pure. */
export function assessBeforeChange(operation: Operation, app: ApplicationConfig, evidence: Evidence): Assessment {
  const move = toNoticedMove(operation);
  const { facts, plan } = move;
  const { placement } = evidence;
  const assessment = assessAtGate(move, app, evidence);
  if (isRegionLost(placement, plan.from) || getWriterRegion(placement) === plan.to) return assessment;
  const targetProblem =
    findUnprovenFailure(move, app, evidence, assessment) ?? findMissingCapacity(move, app, placement, assessment);
  const served = wasPlannedInOutage(move)
    ? findServedByTarget(app, operation.plan, placement, evidence.recordSets)
    : undefined;
  const recovery = served?.isCertain ? served.says : findRecovery(move, evidence);
  const candidates: readonly Objection[] = [
    ...(targetProblem === undefined ? [] : [{ code: 'target-fails', says: targetProblem } as const]),
    ...(recovery === undefined ? [] : [{ code: 'users-served', says: recovery } as const]),
  ];
  const stated = [...assessment.objections, ...(facts.assessment?.objections ?? [])];
  const added = candidates.filter(({ code }) => stated.every((objection) => objection.code !== code));
  return { ...assessment, objections: [...assessment.objections, ...added] };
}

/**
 * Without `verify.needsWriter`, a page that never passed is not checked. It still counts if nothing is left that it could
 * lack, or if the watch could never see it and most users would lose their service to it.
 */
function findUnprovenFailure(
  move: Operation,
  app: ApplicationConfig,
  evidence: Evidence,
  { target }: Assessment,
): string | undefined {
  const { frontDoor } = getRegionPlacement(evidence.placement, move.plan.from);
  // Otherwise the load balancers may only be closed to Muster.
  const canChecksPass = frontDoor.known && getChecks(frontDoor.value).ok > 0;
  if (target.known || app.verify.needsWriter !== undefined || !canChecksPass) return undefined;
  const isComplete = isTargetComplete(move);
  if (!isComplete && !(isTargetCold(move, app) && wereMostUsersServed(move))) return undefined;
  const { objections } = assessAtGate(move, { ...app, verify: { ...app.verify, needsWriter: false } }, evidence);
  const says = objections.find(({ code }) => code === 'target-fails')?.says;
  // A question shows only its first sentences.
  return isComplete ? says : says?.replace(/\. |$/, '. If its page needs the writer, choose Skip$&');
}

/** If a tenth of the requests pass, a third of the samples see none of them. So earlier samples count too. */
const areSomeUsersServed = (move: Operation, { users }: Assessment): boolean =>
  (users.known && users.value.ok > 0) || listUserObservations(move).some(({ canWrite }) => canWrite === 'some');

/** A Skip of `scale-out` accepts few tasks, and never none. */
function findMissingCapacity(
  move: Operation,
  app: ApplicationConfig,
  placement: Placement,
  assessment: Assessment,
): string | undefined {
  const { plan, steps } = move;
  const { target } = assessment;
  if (!areSomeUsersServed(move, assessment) || steps.get('preflight')?.status !== 'done') return undefined;
  const { outcome, status } = steps.get('scale-out') ?? {};
  if ((status !== 'done' || outcome === 'skipped') && !target.known && target.code === NO_TASK_CODE)
    return `${plan.to} cannot serve users yet: ${target.why}`;
  if (status === 'done' || !shouldAwaitCapacity(move)) return undefined;
  const { services } = getRegionPlacement(placement, plan.to);
  const shortfalls = listLoadBalancedServices(app).flatMap((service) => {
    const count = services[service.name];
    const planned = plan.capacity.find((entry) => entry.service === service.name)?.desired;
    if (isWorkerService(service) || count?.known !== true || planned === undefined) return [];
    const { running } = count.value;
    return running < getMinHealthyCount(planned, app.enough_percent) ? `${service.name} ${running} of ${planned}` : [];
  });
  return shortfalls.length === 0
    ? undefined
    : `${plan.to} runs too few ${formatCountNouns({ services: listLoadBalancedServices(app) })} so far: ${shortfalls.join(', ')}`;
}

/** Returns that the failures which people approved the move for have ended while it waited. */
function findRecovery(move: Operation, { earlier, placement }: Evidence): string | undefined {
  const { facts, plan, rounds } = move;
  const approvedAt = rounds.at(-1)?.decision?.at;
  if (!wasPlannedInOutage(move) || approvedAt === undefined) return undefined;
  if (secondsSince(approvedAt, Date.parse(placement.at)) < RECOVERY_COUNTS_AFTER_S) return undefined;
  // The health page shows the end only of an outage that it showed. Not every gate may ask RDS.
  const failedParts = (facts.home?.parts ?? []).flatMap(({ part, since }) => (since === null ? [] : part));
  if (!failedParts.includes('frontDoor') || failedParts.includes('database')) return undefined;
  if (
    listUserObservations(move).some(
      (users) => (users.writeFailure ?? users.writeDoubt) !== undefined && isOutage(users),
    )
  )
    return undefined;
  const doAllChecksPass = [placement, ...(earlier?.placements ?? [])].every((seen) => {
    const users = countUserChecks(seen, plan.from);
    // Healthy targets do not show that an outage is over.
    if (isTargetHealth(getRegionPlacement(seen, plan.from).frontDoor)) return false;
    return users.known && users.value.ok === users.value.of;
  });
  return doAllChecksPass
    ? `Users are served again: since the approval, ${plan.from} has recovered and passes every check. Abort, unless you still want to leave it`
    : undefined;
}
