import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import type { Side } from '../../core/base/side.ts';
import { listIdleQueues, type QueuePair, type StandbyJobs } from '../../core/plan/standby-jobs.ts';
import { createQueueClients } from '../aws/queues.ts';
import { getBestEffortOptions } from '../base/client-options.ts';
import { startWaitBudget, withWaitBudget } from '../base/wait-budget.ts';
import { INTERACTIVE_LIMITS } from './limits.ts';

/** Starts to read one side's queues. `state` is undefined for one that does not answer as soon as a healthy home does. */
export function observeQueues(app: ApplicationConfig, side: Side, pairs: readonly QueuePair[]) {
  const budget = startWaitBudget(INTERACTIVE_LIMITS.home_ms);
  const openQueue = createQueueClients(app[side], getBestEffortOptions(app, budget.limit_ms));

  return pairs.map(async (pair) => {
    const queue = openQueue(pair[side]);
    const result = await withWaitBudget(budget, queue.observe(), undefined);
    const countDeadLetters = (arn: string) => withWaitBudget(budget, queue.countDeadLetters(arn), undefined);
    return { pair, state: result?.ok ? result.value : undefined, countDeadLetters };
  });
}

/** Returns the pairs whose standby queue is not seen to be empty. Jobs that are delayed or in flight count too. */
export async function countStandbyJobs(app: ApplicationConfig): Promise<readonly StandbyJobs[]> {
  const queues = await Promise.all(observeQueues(app, 'standby', listIdleQueues(app)));
  return queues
    .map(({ pair, state }) => ({ ...pair, ...(state && { count: state.total }) }))
    .filter(({ count }) => count !== 0);
}
