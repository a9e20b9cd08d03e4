import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { mayMove } from '../../core/base/mode.ts';
import type { Side } from '../../core/base/side.ts';
import { isRescue } from '../../core/plan/one-writer.ts';
import type { Topology } from '../../core/plan/placement/topology.ts';
import { countDeadLetters, createQueueClients } from '../aws/queues.ts';
import { getBestEffortOptions } from '../base/client-options.ts';
import { startWaitBudget, withWaitBudget } from '../base/wait-budget.ts';
import { INTERACTIVE_LIMITS } from './limits.ts';

/**
 * Counts the jobs in one side's queues, beside an observation, and adds the number to it. The number is absent if a
 * queue does not answer in time. A rescue does not wait for it.
 */
export async function withWaitingJobs(
  app: ApplicationConfig,
  side: Side | Promise<Side>,
  observation: Promise<Topology>,
): Promise<Topology> {
  const { queues = [] } = app;
  if (queues.length === 0 || !mayMove(app)) return observation;

  const count = async (from: Side): Promise<Topology['waitingJobs']> => {
    const openQueue = createQueueClients(app[from], getBestEffortOptions(app, INTERACTIVE_LIMITS.home_ms));
    const results = await Promise.all(queues.map((names) => openQueue(names[from]).observe()));
    const total = results.reduce((sum, result) => sum + (result.ok ? result.value.total : Number.NaN), 0);
    if (Number.isNaN(total)) return undefined;

    const dead = await Promise.all(results.map((one) => (one.ok ? countDeadLetters(one.value, openQueue) : undefined)));
    const deadLetters = Object.fromEntries(dead.flatMap((one) => (one?.count ? [[one.arn, one.count]] : [])));
    return { region: app[from], count: total, deadLetters };
  };
  const budget = startWaitBudget(INTERACTIVE_LIMITS.home_ms);
  const pendingCount = Promise.resolve(side).then(count, () => undefined);

  const topology = await observation;
  if (topology.home.verdict !== 'healthy' || isRescue(app, topology)) return topology;
  return { ...topology, waitingJobs: await withWaitBudget(budget, pendingCount, undefined) };
}
