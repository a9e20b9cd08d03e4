import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import type { StandbyJobs } from '../../core/plan/standby-jobs.ts';
import { createQueueClients } from '../aws/queues.ts';
import { getBestEffortOptions } from '../base/client-options.ts';
import { startWaitBudget, withWaitBudget } from '../base/wait-budget.ts';
import { INTERACTIVE_LIMITS } from './limits.ts';

/** Returns the pairs whose standby queue is not seen to be empty. Jobs that are delayed or in flight count too. */
export async function countStandbyJobs(
  app: ApplicationConfig,
  pairs: readonly StandbyJobs[],
): Promise<readonly StandbyJobs[]> {
  // A plan waits this long for a lost home anyway, so the count delays no rescue.
  const budget = startWaitBudget(INTERACTIVE_LIMITS.home_ms);
  const openQueue = createQueueClients(app.standby, getBestEffortOptions(app, budget.limit_ms));

  const count = async (pair: StandbyJobs): Promise<StandbyJobs> => {
    const state = await withWaitBudget(budget, openQueue(pair.standby).observe(), undefined);
    return state?.ok ? { ...pair, count: state.value.total } : pair;
  };
  return (await Promise.all(pairs.map(count))).filter((jobs) => jobs.count !== 0);
}
