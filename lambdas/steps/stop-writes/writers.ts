import type { ServiceConfig } from '../../../core/base/config/schema.ts';
import { getSide } from '../../../core/base/side.ts';
import { listSingleWriterTables } from '../../../core/data/stores.ts';
import type { FenceObservation } from '../../../core/events/fence.ts';
import type { FenceScope } from '../../../core/operation/fence/decide.ts';
import { mayRequestsStillRun } from '../../../core/operation/fence/last-requests.ts';
import { isWorkerService } from '../../../core/plan/capacity/capacity-calls.ts';
import { awaitsDrain } from '../../../core/plan/one-writer.ts';
import { observeTargets } from '../../aws/targets.ts';
import { getBestEffortOptions } from '../../base/client-options.ts';
import { tryCall } from '../../base/errors.ts';
import { createCapacityClient } from '../../compute/capacity.ts';
import type { StepContext } from '../../runner/step.ts';
import { FENCE_CALL_TIMEOUT_MS } from '../fence/apply-changes.ts';
import { observeFence } from '../fence/fence-home.ts';

/** Returns what to stop: all services, schedules and consumers, as in the fence of a forced move. */
export const getStopScope = ({
  app,
  now_ms,
  operation,
}: Pick<StepContext, 'app' | 'now_ms' | 'operation'>): FenceScope => ({
  plan: { ...operation.plan, forced: true },
  app,
  parts: ['services', 'workers'],
  mayRequestsRun: mayRequestsStillRun(operation, now_ms),
});

/**
 * Observes what must stop in the old region before users move. Without `writes: one-region`, a rule for the
 * application's own events stays on, because only requests feed it, and it would drop the events of the last ones.
 */
export async function observeWriters(context: StepContext): Promise<FenceObservation> {
  const { app, config } = context;
  const { listeners, services, workers } = await observeFence(getStopScope(context), config, FENCE_CALL_TIMEOUT_MS);
  const stopsEveryRule = listSingleWriterTables(app).length > 0;
  return {
    listeners,
    services: awaitsDrain(app) ? services : await omitDrainingTasks(services, context),
    workers: workers.filter(({ result }) => stopsEveryRule || !result.ok || !result.value.isFed),
  };
}

/** Does not count tasks that have left their load balancer. Like the idle tasks of a standby, they get no request. */
function omitDrainingTasks(
  results: FenceObservation['services'],
  context: StepContext,
): Promise<FenceObservation['services']> {
  return Promise.all(
    results.map(async (result, index) => {
      const service = context.app.services[index];
      const isDraining = result.ok && result.value.desired === 0 && result.value.running > 0;
      if (!isDraining || service === undefined || isWorkerService(service)) return result;

      const hasLeft = await tryCall(hasLeftLoadBalancer(service, context));
      return hasLeft.ok && hasLeft.value ? { ...result, value: { ...result.value, running: 0 } } : result;
    }),
  );
}

async function hasLeftLoadBalancer(
  service: ServiceConfig,
  { app, operation: { plan } }: StepContext,
): Promise<boolean> {
  const side = getSide(app, plan.from);
  const options = getBestEffortOptions(app, FENCE_CALL_TIMEOUT_MS);
  const { targetGroupArn } = service[side];
  if (targetGroupArn === undefined)
    return (await createCapacityClient(plan.from, side, options).observeCount(service)).healthy === 0;

  // A load balancer without a healthy target uses the others.
  const groups = await observeTargets(plan.from, options, [targetGroupArn]);
  return groups.every(({ registered }) => registered.length === 0);
}
