import {
  formatScalingProgress,
  isServiceUp,
  planCapacityRaise,
  withMinimumAtDesired,
} from '../../../core/aws/capacity.ts';
import type { ServiceObserved } from '../../../core/aws/topology.ts';
import {
  createFailedCheck,
  createPassedCheck,
  type DrillStepCheck,
  type DrillStepCheckData,
  formatDrillStepChecks,
} from '../../../core/base/check-results.ts';
import type { CapacityConfig, ServiceConfig } from '../../../core/base/config/schema.ts';
import { formatStopAdvice } from '../../../core/base/controllers.ts';
import type { Observed } from '../../../core/base/observed.ts';
import { getElapsed_s } from '../../../core/engine/format/text.ts';
import { CHANGE_SHOWS_WITHIN_S } from '../../../core/engine/set-back.ts';
import { isWorkerService } from '../../../core/plan/capacity-calls.ts';
import { scaleTest as definition, findReasonForNoShare } from '../../../core/steps/scale-test/definition.ts';
import type { Decision, Step, StepContext } from '../../engine/runner/step.ts';
import { type CapacityAction, createCapacityChange } from '../capacity-change.ts';
import { observeStandbyServices, setStandbyCapacity } from '../prewarm/step.ts';
import { type BoundsAction, listBoundsTests, repeatBounds } from './bounds.ts';

/** How long the test capacity may take to start. The drill fails a slower start, which would hold up a promote. */
const START_TIMEOUT_S = 10 * 60;
const BOUNDS_TIMEOUT_S = 20;

/**
 * Tests setting the scaling bounds, starts a fraction of a promote's capacity, and measures how long that takes.
 * `clean-up` removes the capacity.
 */
export const scaleTest: Step<readonly Observed<ServiceObserved>[], CapacityAction | BoundsAction, DrillStepCheckData> =
  {
    definition,
    getTimeLimit_s: () => START_TIMEOUT_S + 60,
    atLimit: 'go-on',
    observe: observeStandbyServices,
    decide: (observations, context) => {
      const boundsTests = listBoundsTests(observations, context);
      const checks = boundsTests.map(({ check }) => check);
      const openCheck = checks.find(({ result }) => result === 'not-measured');
      if (openCheck !== undefined && context.elapsed_s < BOUNDS_TIMEOUT_S) {
        const changes = boundsTests.flatMap(({ change }) => change ?? []);
        return changes.length > 0 ? { do: 'change', changes } : { do: 'wait', why: openCheck.says };
      }
      if (findReasonForNoShare(context.operation.plan, context.app) === undefined) {
        const shareDecision = decideScaleTest(observations, context);
        if (shareDecision.do !== 'done') return shareDecision;
        checks.push(...(shareDecision.data?.checks ?? []));
      }
      return {
        do: 'done',
        outcome: 'done',
        detail: formatDrillStepChecks(checks) || 'no service has scaling bounds',
        data: { checks },
      };
    },
    perform: (action, context) =>
      'bounds' in action ? repeatBounds(action, context) : setStandbyCapacity(action, context, definition.id),
  };

/** Returns a service's test capacity: at least one task, and never more than a promote starts. */
export function computeCapacityShare({ active }: Pick<ServiceConfig, 'active'>, percent: number): CapacityConfig {
  const desired = Math.min(active.desired, Math.max(1, Math.ceil((active.desired * percent) / 100)));
  return withMinimumAtDesired({ ...active, desired, max: Math.max(active.min, desired) });
}

export function decideScaleTest(
  observations: readonly Observed<ServiceObserved>[],
  { app, elapsed_s, state }: Pick<StepContext, 'app' | 'elapsed_s' | 'state'>,
): Decision<CapacityAction, DrillStepCheckData> {
  const testedServices = app.services.flatMap((service, index) => {
    const observation = observations[index];
    return isWorkerService(service) || observation === undefined
      ? []
      : [{ service, observed: observation, share: computeCapacityShare(service, app.drill?.scaleOut_percent ?? 0) }];
  });
  const unobservedReasons = testedServices.flatMap(({ observed }) => (observed.known ? [] : [observed.why]));
  if (unobservedReasons.length > 0)
    return { do: 'wait', why: `services cannot be seen (${unobservedReasons.join('; ')})`, isUnobserved: true };
  const changes = testedServices.flatMap(({ service, observed, share }) => {
    const raisedCapacity = observed.known ? planCapacityRaise(observed.value, share) : undefined;
    return observed.known && raisedCapacity !== undefined
      ? [createCapacityChange(service, observed.value, raisedCapacity)]
      : [];
  });
  if (changes.length > 0 && !state?.acts.some(({ act }) => act.kind === 'set-capacity'))
    return { do: 'change', changes };
  const setAt = state?.acts.findLast(({ act }) => act.kind === 'set-capacity')?.at;
  const mustShowCount =
    state !== undefined &&
    setAt !== undefined &&
    elapsed_s - getElapsed_s(state.startedAt, setAt) >= CHANGE_SHOWS_WITHIN_S;
  const isSetBack = ({ desired, isDaemon }: ServiceObserved, share: CapacityConfig): boolean =>
    mustShowCount && !isDaemon && desired < share.desired;
  const startingServices = testedServices.filter(
    ({ observed, share }) =>
      observed.known && !isServiceUp(observed.value, share.desired) && !isSetBack(observed.value, share),
  );
  if (startingServices.length > 0 && elapsed_s < START_TIMEOUT_S) return { do: 'wait', why: 'the share is starting' };
  const duration = { value: Math.round(elapsed_s), unit: 's' } as const;
  const checks = testedServices.flatMap(({ service, observed, share }): DrillStepCheck[] => {
    if (!observed.known) return [];
    const name = `start of ${service.name}`;
    const says = `${formatScalingProgress(observed.value, share.desired)} after ${duration.value} s`;
    if (isSetBack(observed.value, share)) {
      const { desired, managedBy } = observed.value;
      const doubt = managedBy === undefined ? ', or the change was not accepted' : '';
      return [
        createFailedCheck(
          name,
          `${says}: its count was set back to ${desired}${doubt}. ${formatStopAdvice(managedBy)}`,
          duration,
        ),
      ];
    }
    return [
      isServiceUp(observed.value, share.desired)
        ? createPassedCheck(name, says, duration)
        : createFailedCheck(name, says, duration),
    ];
  });
  return { do: 'done', outcome: 'done', detail: formatDrillStepChecks(checks), data: { checks } };
}
