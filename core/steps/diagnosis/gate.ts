import type { ApplicationConfig } from '../../base/config/schema.ts';
import type { Need } from '../../base/need.ts';
import type { StepId } from '../../base/step-rules.ts';
import { needsWritesStopped } from '../../data/kinds.ts';
import { isRescueMove } from '../../operation/entrances.ts';
import { isHomeLost } from '../../operation/folds/lost-region.ts';
import { findHomeRecovery } from '../../operation/home-recovery.ts';
import type { Operation } from '../../operation/operation.ts';
import { assessMove, type Evidence } from '../../plan/assessment/assess-move.ts';
import type { Assessment, Objection } from '../../plan/assessment/assessment.ts';
import { listNeeds } from '../../plan/assessment/needs.ts';
import { isWorkerService } from '../../plan/capacity/capacity-calls.ts';
import { listLoadBalancedServices } from '../../plan/capacity/idle-services.ts';
import { NO_TASK_CODE } from '../../plan/health/count-checks.ts';
import { listPages } from '../../plan/health/smoke-tests.ts';
import { findOwnStep } from '../../plan/own-steps.ts';
import { isRegionLost } from '../../plan/placement/placement.ts';
import { isMove, isMoveFromHome, type Plan } from '../../plan/plan.ts';
import { getWriterRegion } from '../guard.ts';

/**
 * Returns the steps that can make the first change that users notice. `early-traffic` is not listed, because it follows
 * the call that moves the writer.
 */
export const listNoticedSteps = (plan: Plan): readonly StepId[] => [
  ...(plan.forced || needsWritesStopped(plan) ? (['fence'] as const) : []),
  'promote-database',
  'stop-writes',
  'switch-traffic',
];

/**
 * Returns whether a person has skipped the gate (the last check of whether the move will help) in any step. One Skip
 * overrules all objections and blockers. A Skip after which `preflight` resumes ends only its wait for Route 53,
 * or came too late for the approval.
 */
export const isGateSkipped = ({ steps }: Operation): boolean =>
  steps.get('preflight')?.outcome === 'skipped' ||
  [...steps.values()].some((state) => state.isGateSkipped && state.step !== 'preflight');

/**
 * Returns whether home serves users again before `fence` has ended, which takes long only if that step pauses.
 * Before it, `preflight` asks about a recovery. After it, the standby's workers may run, so a wait is not harmless.
 */
const hasHomeReturnedBeforeFence = (operation: Operation): boolean =>
  operation.steps.get('preflight')?.status === 'done' &&
  operation.steps.get('fence')?.status !== 'done' &&
  findHomeRecovery(operation) !== undefined;

/**
 * Returns whether the gate, the last check of whether the move will help, may still pause the move. It never does while
 * home is lost, since waiting helps no user.
 */
export const canHoldMove = (operation: Operation): boolean =>
  isMove(operation.plan) &&
  operation.noReturn === undefined &&
  (operation.facts.verdict !== 'lost' || hasHomeReturnedBeforeFence(operation)) &&
  !isHomeLost(operation) &&
  !isGateSkipped(operation);

/** Returns since when the gate has held a step, or undefined if it does not. */
export function findGateClosedAt({ notes }: Operation, id: StepId): string | undefined {
  const last = notes.findLast(
    ({ note, step }) => step === id && (note.kind === 'gate-closed' || note.kind === 'gate-opened'),
  );
  return last?.note.kind === 'gate-closed' ? last.at : undefined;
}

/** Returns whether the move has not yet made any change that users notice. */
export function isBeforeGate(operation: Operation): boolean {
  const { notes, plan, steps } = operation;
  const hasActed = (step: StepId): boolean =>
    step === 'promote-database'
      ? steps.get(step)?.lastCancellation !== undefined || notes.some(({ note }) => note.kind === 'move-refused')
      : (steps.get(step)?.acts.length ?? 0) > 0;
  return canHoldMove(operation) && plan.database.method !== 'adopt' && !listNoticedSteps(plan).some(hasActed);
}

/** Returns whether the target can pass its checks only once the move has started its capacity. */
export const isTargetCold = ({ plan }: Operation, app: ApplicationConfig): boolean =>
  isMoveFromHome(plan) &&
  (findOwnStep('capacity', app, plan) !== undefined ||
    listLoadBalancedServices(app).some((service) => service.idle.desired === 0 && !isWorkerService(service)));

/** Returns whether a planned move must start a service before it tests the pages. A page may call any service. */
export const arePagesCold = (operation: Operation, app: ApplicationConfig): boolean =>
  isMoveFromHome(operation.plan) &&
  !isRescueMove(operation) &&
  listPages(app).length > 0 &&
  app.services.some((service) => service.idle.desired === 0 && !isWorkerService(service));

/**
 * Returns the API dependencies that are still checked before the move affects users. A failback checks fewer, because
 * its steps can wait for their APIs while users are served.
 */
export const listOpenNeeds = ({ facts, plan, steps }: Operation, app: ApplicationConfig): readonly Need[] =>
  listNeeds(plan, app, facts.earlier).filter((need) => {
    // Check switch drivers only after `preflight`, which probes each driver more thoroughly and with more time.
    if (need.api === 'switch-driver') return steps.get('preflight')?.status === 'done';
    const isScaledOut = need.region === plan.to && steps.get('scale-out')?.status === 'done';
    return need.api === 'route-53' || (isMoveFromHome(plan) && !isScaledOut);
  });

/** Returns the assessment with only the objections that stop the move now. `app` must not be reversed. Pure. */
export function assessAtGate(operation: Operation, app: ApplicationConfig, evidence: Evidence): Assessment {
  const { facts, plan, steps } = operation;
  const { placement } = evidence;
  // In a failback, home must always pass its health checks before it gets the writer.
  const passedWhilePassive = isMoveFromHome(plan) ? (facts.earlier?.passedWhilePassive ?? []) : [plan.to];
  const earlier = { ...facts.earlier, ...evidence.earlier, passedWhilePassive };
  const { users, target, objections } = assessMove(
    app,
    { ...plan, needs: listOpenNeeds(operation, app) },
    { ...evidence, earlier },
  );
  if (isRegionLost(placement, plan.from) || getWriterRegion(placement) === plan.to)
    return { users, target, objections: [] };
  const isScaledOut = steps.get('scale-out')?.status === 'done';
  const hasScalingBegun = steps.get('preflight')?.status === 'done';
  // A forced move does not wait for `scale-out`. It waits for the first task only while some users are still served.
  const shouldAwaitTask = hasScalingBegun && !isScaledOut && users.known && users.value.ok > 0;
  const missingTask: readonly Objection[] =
    shouldAwaitTask && !target.known && target.code === NO_TASK_CODE
      ? [{ code: 'target-fails', says: `${plan.to} cannot serve users yet: ${target.why}` }]
      : [];
  const ignoredCodes: readonly Objection['code'][] = [
    'records-not-movable',
    ...(isTargetCold(operation, app) && !isScaledOut && !shouldAwaitTask ? (['target-fails'] as const) : []),
    // Ignore the objections that the approvers saw and accepted.
    ...(facts.assessment?.objections ?? []).map(({ code }) => code),
  ];
  return {
    users,
    target,
    objections: [...missingTask, ...objections].filter(({ code }) => !ignoredCodes.includes(code)),
  };
}
