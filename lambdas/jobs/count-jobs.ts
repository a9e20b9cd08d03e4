import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { mayMove } from '../../core/base/mode.ts';
import type { Side } from '../../core/base/side.ts';
import { isStandbyAtRest } from '../../core/jobs/route.ts';
import { isRescue } from '../../core/plan/one-writer.ts';
import { toPlacement } from '../../core/plan/placement/to-placement.ts';
import type { Topology } from '../../core/plan/placement/topology.ts';
import { listIdleQueues } from '../../core/plan/standby-jobs.ts';
import { tryCall } from '../base/errors.ts';
import type { Ledger } from '../ledger/ledger.ts';
import { loadOperationsBackTo } from '../ledger/recent-operations.ts';
import { observeQueues } from '../plan/observe-queues.ts';
import { readStandbyVisit } from './standby-visit.ts';

/**
 * Counts the jobs and dead letters of the side that a move would leave, and the jobs in an idle standby, beside an
 * observation. A number is absent if its queue does not answer in time. A rescue does not wait for them.
 */
export async function withWaitingJobs(
  ledger: Ledger,
  app: ApplicationConfig,
  side: Side | Promise<Side>,
  observation: Promise<Topology>,
): Promise<Topology> {
  if (!app.queues?.length || !mayMove(app)) return observation;

  const count = async (from: Side) => {
    const idleQueues = observeQueues(app, 'standby', from === 'home' ? listIdleQueues(app) : []);
    return { counts: await countJobs(app, from), standby: await Promise.all(idleQueues) };
  };
  const pendingCounts = Promise.resolve(side).then(count, () => undefined);

  const topology = await observation;
  if (topology.home.verdict !== 'healthy' || isRescue(app, topology)) return topology;

  const { counts, standby = [] } = (await pendingCounts) ?? {};
  const empty = standby.flatMap(({ pair, state }) => (state?.total === 0 ? pair.home : []));
  // A consumer that is on in both regions has jobs in flight, which a move does not repeat.
  const filled = standby.flatMap(({ pair, state }) => (state?.visible ? pair.home : []));
  const areIdle = filled.length > 0 && (await readIsAtRest(ledger, app, topology));
  return { ...topology, ...counts, standbyQueues: { empty, filled: areIdle ? filled : [] } };
}

async function countJobs(app: ApplicationConfig, side: Side): Promise<Pick<Topology, 'waitingJobs' | 'deadLetters'>> {
  const deadLetters: Record<string, number> = {};
  const totals = await Promise.all(
    observeQueues(app, side, app.queues ?? []).map(async (pending) => {
      const { state, countDeadLetters } = await pending;
      if (state?.deadLetterArn === undefined) return state?.total;

      const count = await countDeadLetters(state.deadLetterArn);
      if (count !== undefined) deadLetters[state.deadLetterArn] = count;
      return state.total;
    }),
  );

  if (!totals.every((total) => total !== undefined)) return { deadLetters };
  return { deadLetters, waitingJobs: { region: app[side], count: totals.reduce((sum, total) => sum + total, 0) } };
}

/** False if the standby's jobs may be those of users, or if the ledger does not say. */
async function readIsAtRest(ledger: Ledger, app: ApplicationConfig, topology: Topology): Promise<boolean> {
  const { dns } = toPlacement(topology, app);
  if (dns.known && dns.value.includes(app.standby)) return false;

  const [history, visit] = await Promise.all([
    tryCall(loadOperationsBackTo(ledger, topology.application)),
    readStandbyVisit(ledger, topology.application, app),
  ]);
  return history.ok && isStandbyAtRest(history.value.operations, app, Date.now(), visit);
}
