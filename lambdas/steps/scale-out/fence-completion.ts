import { type FenceObservation, isFenceConfirmed } from '../../../core/events/fence.ts';
import { decideFence, type FenceAction, type FenceDecision } from '../../../core/operation/fence/decide.ts';
import { secondsSince } from '../../../core/operation/waiting.ts';
import { findServiceStartStep, isWorkerService } from '../../../core/plan/capacity/capacity-calls.ts';
import type { ScaleOutData } from '../../../core/steps/scale-out/definition.ts';
import { areWorkersLeftBehind } from '../../../core/steps/scale-out/skipped.ts';
import type { Step, StepContext } from '../../runner/step.ts';
import type { CapacityAction } from '../capacity-change.ts';
import { applyFenceAction, observeFence } from '../fence/fence-home.ts';
import { handleFenceRefusal } from '../fence/refused-stop.ts';
import { getFenceScope } from '../fence/scope.ts';
import { getBestEffortFenceLimit_s, getFenceTimeLimit_s, needsWorkerStopConfirmed } from '../fence/step.ts';
import type { StartingServices } from './observe.ts';
import { scaleOut } from './step.ts';

const HOME_TIMEOUT_MS = 3_000;

interface ScaleOutObservation {
  readonly services: StartingServices;
  /** The state of home's fence. Read only right before workers start, and only if the fence ended unconfirmed. */
  readonly homeFence: FenceObservation | undefined;
}

/**
 * Extends `scale-out` to finish the fence of a planned move. That fence ends unconfirmed if home is lost. If home
 * answers again before the standby's workers have started, this step stops home's workers first.
 */
export const scaleOutWithLateFence: Step<ScaleOutObservation, CapacityAction | FenceAction, ScaleOutData> = {
  ...scaleOut,
  observe: async (context, previous) => {
    const previousServices = previous && { ...previous, observation: previous.observation.services };
    const services = await scaleOut.observe(context, previousServices);
    const homeFence = needsLateFence(services, context)
      ? await observeFence(getFenceScope(context), context.config, HOME_TIMEOUT_MS)
      : undefined;
    return { services, homeFence };
  },
  listEventsToRecord: ({ homeFence }, context) =>
    homeFence !== undefined && shouldLeaveWorkers(decideFence(homeFence, getFenceScope(context)), context)
      ? [
          {
            type: 'step-noted',
            by: 'step:scale-out',
            data: { step: 'scale-out', note: { kind: 'workers-left-behind' } },
          },
        ]
      : [],
  decide: ({ services, homeFence }, context) => {
    const decision = scaleOut.decide(services, context);
    if (homeFence === undefined || decision.do !== 'change') return decision;
    const fenceDecision = decideFence(homeFence, getFenceScope(context));
    if (!shouldHoldWorkers(fenceDecision, context) && !shouldLeaveWorkers(fenceDecision, context)) return decision;
    const workerNames = context.app.services.filter(isWorkerService).map(({ name }) => name);
    const otherChanges = decision.changes.filter(({ action }) => !workerNames.includes(action.service));
    const changes = [...otherChanges, ...fenceDecision.changes];
    if (changes.length > 0) return { do: 'change', changes };
    return {
      do: 'wait',
      why: `workers stay off until ${context.operation.plan.from} is fenced: ${fenceDecision.detail}`,
    };
  },
  perform: (action, context) =>
    'part' in action
      ? applyFenceAction(action, getFenceScope(context), context, HOME_TIMEOUT_MS)
      : scaleOut.perform(action, context),
  handleRefusal: (action, failure) => ('part' in action ? handleFenceRefusal(failure) : undefined),
};

function needsLateFence(services: ScaleOutObservation['services'], { app, operation }: StepContext): boolean {
  const { plan, steps } = operation;
  if (plan.forced || steps.get('fence')?.outcome !== 'unconfirmed' || areWorkersLeftBehind(operation)) return false;
  return app.services.some((service, index) => {
    const observation = services[index];
    const isIdle = observation?.known === true && observation.value.desired === 0;
    return isIdle && isWorkerService(service) && findServiceStartStep(service, plan) === 'scale-out';
  });
}

/**
 * Returns whether the standby's workers must still wait. As in `fence`, they wait for home's workers to stop while
 * users are served, and otherwise only up to the fence's time limits.
 */
function shouldHoldWorkers({ changes, fence }: FenceDecision, { operation, state, now_ms }: StepContext): boolean {
  if (isFenceConfirmed(fence)) return false;
  if (needsWorkerStopConfirmed(operation)) return true;
  const firstStopAt = state?.acts.find(({ change }) => change?.region === operation.plan.from)?.at;
  if (firstStopAt === undefined) return changes.length > 0;
  const limit_s = changes.length > 0 ? getBestEffortFenceLimit_s(operation) : getFenceTimeLimit_s(operation);
  return fence === 'draining' && secondsSince(firstStopAt, now_ms) < limit_s;
}

/**
 * Returns whether to continue without starting the workers, because users cannot wait and home may still run its own.
 * False if a worker serves users, since that one must start.
 */
function shouldLeaveWorkers(decision: FenceDecision, context: StepContext): boolean {
  const { facts, lostRegion } = context.operation;
  if (isFenceConfirmed(decision.fence) || shouldHoldWorkers(decision, context)) return false;
  // Treat a newly unreachable home as lost, because the ledger records the loss up to a minute later.
  const hasFallenSilent = decision.fence === 'unreachable' && facts.verdict === 'healthy';
  const servesUsers = context.app.services.some(
    (service) => isWorkerService(service) && service.standby.targetGroupArn !== undefined,
  );
  return lostRegion === undefined && !hasFallenSilent && !servesUsers;
}
