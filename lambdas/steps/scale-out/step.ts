import { formatScalingProgress, getMinimumHealthy, isServiceUp } from '../../../core/aws/capacity.ts';
import type { ServiceObserved } from '../../../core/aws/topology.ts';
import { isNotFound, type Observed } from '../../../core/base/observed.ts';
import { getStartingStep, isWorker } from '../../../core/plan/capacity-calls.ts';
import { getAwaitedCount } from '../../../core/plan/load.ts';
import { scaleOut as definition, type ScaleOutData } from '../../../core/steps/scale-out/definition.ts';
import type { Step } from '../../engine/runner/step.ts';
import { type CapacityAction, findCapacityGap, formatUnsetBounds } from '../capacity-change.ts';
import { observeStandbyServices, setStandbyCapacity } from '../prewarm/step.ts';

/** A load balancer that is asked in vain usually has its new targets healthy by then; `verify` asks the application itself. */
const HEALTH_TIMEOUT_S = 90;

/** So long the count is set again where old scaling bounds may hold it down. Some tasks serve users better than a lost region. */
const RETRY_HELD_COUNT_S = 120;

/** So long a forced move waits for a count that followed the load. Then the count of muster.yaml is enough. */
const AWAIT_GROWTH_S = 120;

/**
 * Sets the standby's services to the plan's capacity, and waits until enough of it runs and is healthy behind its load
 * balancer. The rest starts while users are let in, because one task that never starts must not keep all users out.
 */
export const scaleOut: Step<readonly Observed<ServiceObserved>[], CapacityAction, ScaleOutData> = {
  definition,
  limit_s: () => 15 * 60,
  delaysUsers: true,
  atLimit: 'pause',
  observe: observeStandbyServices,
  decide: (observation, context) => {
    const { app, operation } = context;
    const changes = [];
    const waitReasons: string[] = [];
    const missingServices: string[] = [];
    const starting: string[] = [];
    let waitsForFence = false;
    const running: string[] = [];
    const bounds: string[] = [];
    for (const [index, service] of app.services.entries()) {
      if (getStartingStep(service, operation.plan) !== 'scale-out') continue;
      const required = service.active;
      // Two regions must not do the same work. So these workers start only after home's had their time to stop.
      if (isWorker(service) && operation.steps.get('fence')?.status !== 'done') {
        waitReasons.push(`${service.name}: workers wait until ${operation.plan.from} is fenced`);
        waitsForFence = true;
        continue;
      }
      const current = observation[index];
      if (isNotFound(current)) missingServices.push(service.name);
      if (current === undefined || !current.known) {
        waitReasons.push(`${service.name} cannot be seen (${current?.why ?? 'not asked'})`);
        continue;
      }
      const gap = findCapacityGap(service, current.value, required, context.state);
      const isCappedByBounds = gap.isHeld === true && context.elapsed_s >= RETRY_HELD_COUNT_S;
      if (gap.change !== undefined && !isCappedByBounds) changes.push(gap.change);
      if (gap.boundsProblem !== undefined) bounds.push(gap.boundsProblem);
      const progress = formatScalingProgress(current.value, required.desired);
      const { health } = current.value.unreadParts ?? {};
      const awaitedCount = context.elapsed_s < AWAIT_GROWTH_S ? required.desired : getAwaitedCount(service, operation);
      if (isCappedByBounds && !isServiceUp(current.value, required.desired)) starting.push(progress);
      else if (!isServiceUp(current.value, getMinimumHealthy(awaitedCount, app.enough_percent)))
        waitReasons.push(progress);
      else if (health !== undefined && context.elapsed_s < HEALTH_TIMEOUT_S)
        waitReasons.push(`${progress}, health unknown (${health})`);
      else if (!isServiceUp(current.value, required.desired)) starting.push(progress);
      running.push(`${service.name} ${current.value.running} running`);
    }
    if (changes.length > 0) return { do: 'change', changes };
    // The service existed when the plan was made, and waiting does not bring it back.
    if (missingServices.length > 0) {
      const missingText = `AWS has no service ${missingServices.join(', ')} in ${operation.plan.to} any more`;
      return { do: 'pause', why: `${missingText}. Create it, then press Retry. Skip moves users without it` };
    }
    if (waitReasons.length > 0)
      return { do: 'wait', why: waitReasons.join('; '), ...(waitsForFence ? { waitsForStep: true } : {}) };
    const hasActed = (context.state?.acts.length ?? 0) > 0 || wasPrewarmed(context);
    const startingNote = starting.length === 0 ? '' : `; the rest is starting: ${starting.join('; ')}`;
    return {
      do: 'done',
      outcome: hasActed ? 'done' : 'adopted',
      detail: `${running.join(', ')}${startingNote}${formatUnsetBounds(bounds)}`,
      ...(bounds.length === 0 ? {} : { data: { bounds } }),
    };
  },
  perform: setStandbyCapacity,
  callsPerPoll: (app) => app.services.length,
};

const wasPrewarmed = (context: { operation: { steps: ReadonlyMap<string, { acts: readonly unknown[] }> } }): boolean =>
  (context.operation.steps.get('prewarm')?.acts.length ?? 0) > 0;
