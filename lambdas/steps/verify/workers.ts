import { isWorkerService } from '../../../core/plan/capacity/capacity-calls.ts';
import type { StepContext } from '../../runner/step.ts';
import { observeFence } from '../fence/fence-home.ts';
import type { GoalObservation } from '../goal-state.ts';

const OLD_REGION_TIMEOUT_MS = 3_000;

/**
 * Returns, by name, why a planned move may not start a stopped worker service again. The tool that stopped it may have
 * started the old region's copy, so `verify` waits until it sees that copy stopped. The reconciler stops it.
 */
export async function findHeldWorkers(
  { services: observations }: GoalObservation,
  { app, config, operation: { plan } }: StepContext,
): Promise<ReadonlyMap<string, string>> {
  const services = app.services.filter((service, index) => {
    const observed = observations[index];
    return isWorkerService(service) && service.active.desired > 0 && observed?.known && observed.value.desired === 0;
  });
  const held = new Map<string, string>();
  if (plan.forced || services.length === 0) return held;
  const scope = { plan, app: { ...app, services }, parts: ['services'] } as const;
  const { services: remaining } = await observeFence(scope, config, OLD_REGION_TIMEOUT_MS);
  for (const [index, { name }] of services.entries()) {
    const result = remaining[index];
    if (result?.ok === false)
      held.set(
        name,
        `${name} has stopped in ${plan.to}, and Muster cannot see whether it runs in ${plan.from} (${result.failure.text}). If it does not, start it in ${plan.to} yourself`,
      );
    else if (result !== undefined && result.value.desired + result.value.running > 0)
      held.set(name, `${name} runs in ${plan.from} again, and must stop there first`);
  }
  return held;
}
