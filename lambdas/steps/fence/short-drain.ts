import { getSide } from '../../../core/base/side.ts';
import type { FenceAction } from '../../../core/operation/fence/decide.ts';
import { LAST_REQUEST_S } from '../../../core/operation/fence/last-requests.ts';
import {
  DEFAULT_DRAIN_S,
  isDrainRestored,
  listAwaitedDrains,
  type ShortDrain,
  stopsBeforeMove,
} from '../../../core/operation/fence/short-drain.ts';
import { readDeregistrationDelay_s, readTargetStates, setDeregistrationDelay } from '../../aws/targets.ts';
import { getBestEffortOptions } from '../../base/client-options.ts';
import { tryCall } from '../../base/errors.ts';
import { logError } from '../../base/log.ts';
import type { Step, StepChange, StepContext } from '../../runner/step.ts';
import { FENCE_CALL_TIMEOUT_MS } from './apply-changes.ts';

type Action = (FenceAction & { readonly drain?: ShortDrain | undefined }) | undefined;

/**
 * Wraps a step whose users wait until the stopped tasks have ended. AWS keeps a task for its target group's whole
 * deregistration delay, even without a request, so this shortens the delay first. The reconciler restores it. If a call
 * fails, the tasks only drain for longer.
 */
export const withShortDrain = <Observation, Data>(
  step: Step<Observation, FenceAction | undefined, Data>,
): Step<{ readonly own: Observation; readonly drains: readonly ShortDrain[] }, Action, Data> => ({
  ...(step as Step<never, Action, Data>),
  observe: async (context, previous) => {
    const { app, operation } = context;
    const { id } = step.definition;
    const own = await step.observe(context, previous && { ...previous, observation: previous.observation.own });
    const decision = stopsBeforeMove(operation.plan) ? step.decide(own, context) : undefined;

    const stops = decision?.do === 'change' ? decision.changes : [];
    const reads = [app.home, app.standby].flatMap((region) =>
      [...new Set(listAwaitedDrains(id, app, getSide(app, region)))]
        // The reconciler restores a delay only once for each operation.
        .filter((targetGroup) => !isDrainRestored(operation, targetGroup))
        .filter((targetGroup) => stops.some((stop) => findTargetGroup(stop, context) === targetGroup))
        .map((targetGroup) => observeDefaultDrain(region, targetGroup, context)),
    );
    return { own, drains: (await Promise.all(reads)).flat() };
  },
  listEventsToRecord: ({ own }, context) => step.listEventsToRecord?.(own, context) ?? [],
  decide: ({ own, drains }, context) => {
    const decision = step.decide(own, context);
    if (decision.do !== 'change') return decision;

    // Changes run in parallel, so a stop's own action makes both calls, in order. The other changes are only records.
    const stops = decision.changes.map((stop) => {
      const drain = drains.find(({ targetGroup }) => targetGroup === findTargetGroup(stop, context));
      return drain && stop.action ? { ...stop, action: { ...stop.action, drain } } : stop;
    });
    return { ...decision, changes: [...drains.map((act) => ({ act, action: undefined })), ...stops] };
  },
  perform: async (action, context) => {
    if (action?.drain !== undefined) {
      const { delay_s, region, targetGroup } = action.drain;
      const options = getBestEffortOptions(context.app, FENCE_CALL_TIMEOUT_MS);
      const result = await tryCall(setDeregistrationDelay(region, options, targetGroup, delay_s));
      if (!result.ok) logError('the deregistration delay was not shortened', { targetGroup, why: result.failure.text });
    }
    return action && step.perform(action, context);
  },
});

function findTargetGroup({ action, change }: StepChange<Action>, { app }: StepContext): string | undefined {
  if (action?.part !== 'services' || change === undefined) return undefined;
  return app.services.find(({ name }) => name === action.service)?.[getSide(app, change.region)].targetGroupArn;
}

async function observeDefaultDrain(region: string, targetGroup: string, { app }: StepContext): Promise<ShortDrain[]> {
  const options = getBestEffortOptions(app, FENCE_CALL_TIMEOUT_MS);
  const [result, targets] = await Promise.all([
    tryCall(readDeregistrationDelay_s(region, options, targetGroup)),
    tryCall(readTargetStates(region, options, targetGroup)),
  ]);
  if (!result.ok || result.value !== DEFAULT_DRAIN_S) return [];
  // After a blue/green deployment, the tasks may be in a group that Muster has no right to change.
  if (targets.ok && targets.value.length === 0) return [];
  return [{ kind: 'shorten-drain', targetGroup, region, before_s: result.value, delay_s: LAST_REQUEST_S }];
}
