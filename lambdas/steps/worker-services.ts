import type { ServiceObserved } from '../../core/aws/topology.ts';
import type { ServiceConfig } from '../../core/base/config/schema.ts';
import type { Observed } from '../../core/base/observed.ts';
import { isSameResource } from '../../core/base/resources.ts';
import { findServiceStartStep } from '../../core/plan/capacity/capacity-calls.ts';
import { areWorkersLeftBehind } from '../../core/steps/scale-out/skipped.ts';
import type { Decision, StepContext } from '../runner/step.ts';
import { type CapacityAction, findCapacityGap } from './capacity-change.ts';
import { observeStandbyServices } from './prewarm/step.ts';

/** A worker service, which must run in only one region, and its state in the target region. */
export interface WorkerServiceObservation {
  readonly service: ServiceConfig;
  readonly standby: Observed<ServiceObserved>;
}

/** Returns the services that `switch-workers` starts: none in a promote. */
export async function observeWorkerServices(context: StepContext): Promise<readonly WorkerServiceObservation[]> {
  const { app, operation } = context;
  const services = app.services.filter((service) => findServiceStartStep(service, operation.plan) === 'switch-workers');
  if (services.length === 0) return [];
  const observations = await observeStandbyServices({ ...context, app: { ...app, services } });
  return services.flatMap((service, index) => {
    const standby = observations[index];
    return standby === undefined ? [] : [{ service, standby }];
  });
}

/**
 * Starts the worker services and waits for none, because users do not need them. `verify` checks whether enough of
 * their tasks run. Returns undefined if there are none.
 */
export function decideWorkerServices(
  observations: readonly WorkerServiceObservation[],
  { operation, state }: Pick<StepContext, 'operation' | 'state'>,
): Decision<CapacityAction, never> | undefined {
  if (observations.length === 0) return undefined;
  const { from, to } = operation.plan;
  if (areWorkersLeftBehind(operation))
    return {
      do: 'done',
      outcome: 'unconfirmed',
      detail: `worker services start in ${to} once they have stopped in ${from}`,
    };
  const changes = observations.flatMap(({ service, standby }) => {
    const gap = standby.known ? findCapacityGap(service, standby.value, service.active, state) : {};
    return gap.canBeCappedByBounds === true ? [] : (gap.change ?? []);
  });
  if (changes.length > 0) return { do: 'change', changes };
  const waitReasons = observations.flatMap(({ service, standby }) =>
    standby.known ? [] : [`${service.name} in ${to} cannot be seen (${standby.why})`],
  );
  if (waitReasons.length > 0) return { do: 'wait', why: waitReasons.join('; ') };
  const wasStartedByStep = observations.some(({ service }) =>
    state?.acts.some(({ change }) => change !== undefined && isSameResource(change.resource, service)),
  );
  const names = observations.map(({ service }) => service.name).join(', ');
  return { do: 'done', outcome: wasStartedByStep ? 'done' : 'adopted', detail: `${names} started in ${to}` };
}
