import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { mayMove } from '../../core/base/mode.ts';
import type { Side } from '../../core/base/side.ts';
import { isRescue } from '../../core/plan/one-writer.ts';
import type { Topology } from '../../core/plan/placement/topology.ts';
import { createQueueClients, type QueueClient } from '../aws/queues.ts';
import { getBestEffortOptions } from '../base/client-options.ts';
import { startWaitBudget, type WaitBudget, withWaitBudget } from '../base/wait-budget.ts';
import { INTERACTIVE_LIMITS } from '../plan/limits.ts';

/**
 * Counts one side's jobs and dead letters, beside an observation, and adds the numbers to it. A number is absent if its
 * queue does not answer in time. A rescue does not wait for them.
 */
export async function withWaitingJobs(
  app: ApplicationConfig,
  side: Side | Promise<Side>,
  observation: Promise<Topology>,
): Promise<Topology> {
  const { queues = [] } = app;
  if (queues.length === 0 || !mayMove(app)) return observation;

  const budget = startWaitBudget(INTERACTIVE_LIMITS.home_ms);
  const count = async (from: Side): Promise<Pick<Topology, 'waitingJobs' | 'deadLetters'>> => {
    const openQueue = createQueueClients(app[from], getBestEffortOptions(app, INTERACTIVE_LIMITS.home_ms));
    const counts = await Promise.all(queues.map((names) => countQueue(openQueue(names[from]), budget)));
    const known = counts.filter((one) => one !== undefined);
    const waitingJobs = { region: app[from], count: known.reduce((sum, { total }) => sum + total, 0) };
    const deadLetters = Object.fromEntries(known.flatMap((one) => one.deadLetters));
    return { deadLetters, ...(known.length === queues.length && { waitingJobs }) };
  };
  const pendingCounts = Promise.resolve(side).then(count, () => undefined);

  const topology = await observation;
  if (topology.home.verdict !== 'healthy' || isRescue(app, topology)) return topology;
  return { ...topology, ...(await pendingCounts) };
}

async function countQueue(
  queue: QueueClient,
  budget: WaitBudget,
): Promise<{ readonly total: number; readonly deadLetters: readonly [string, number][] } | undefined> {
  const state = await withWaitBudget(budget, queue.observe(), undefined);
  if (!state?.ok) return undefined;

  const { deadLetterArn: arn, total } = state.value;
  if (arn === undefined) return { total, deadLetters: [] };
  const count = await withWaitBudget(budget, queue.countDeadLetters(arn), undefined);
  return { total, deadLetters: count === undefined ? [] : [[arn, count]] };
}
