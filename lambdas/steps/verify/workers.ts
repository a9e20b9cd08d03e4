import { isWorkerService } from '../../../core/plan/capacity-calls.ts';
import type { StepContext } from '../../engine/runner/step.ts';
import { observeFence } from '../fence/fence-home.ts';
import type { GoalObservation } from '../goal-state.ts';

const OLD_REGION_TIMEOUT_MS = 3_000;

/**
 * Returns the worker services that another tool has moved back during a planned move: stopped in the new region, and
 * running in the old one. The reconciler stops them there, and `verify` starts them only afterwards.
 */
export async function listWorkersSetBack(
  { services: observations }: GoalObservation,
  { app, config, operation: { plan } }: StepContext,
): Promise<readonly string[]> {
  const services = app.services.filter((service, index) => {
    const observed = observations[index];
    return isWorkerService(service) && observed?.known === true && observed.value.desired === 0;
  });
  if (plan.forced || services.length === 0) return [];
  const scope = { plan, app: { ...app, services }, parts: ['services'] } as const;
  const { services: remaining } = await observeFence(scope, config, OLD_REGION_TIMEOUT_MS);
  return services.flatMap(({ name }, index) => {
    const result = remaining[index];
    return result?.ok && result.value.desired + result.value.running > 0 ? [name] : [];
  });
}
