import type { Operation } from '../../operation/operation.ts';
import { isWorkerService } from '../../plan/capacity/capacity-calls.ts';
import { getApprovedApp } from '../../plan/terms.ts';
import { listDoubledWorkers } from '../fence/verdict.ts';
import { isStandbyDetachedBy } from '../verify/detached-database.ts';

/** Returns the workers that may have written to the old database after the move's report had bounded the loss. Pure. */
export function listLateWriters(move: Operation): readonly string[] {
  const { ended, home, plan } = move;
  if (ended === undefined || !plan.forced || !isStandbyDetachedBy(move)) return [];
  const workerServices = (getApprovedApp(move)?.services ?? []).filter(isWorkerService).map(({ name }) => name);
  const stopped = home.fenceActs.flatMap(({ act, at, change }) => {
    if (at <= ended.at || change?.region !== plan.from) return [];
    if (act.kind === 'disable-worker') return act.worker.name;
    return act.kind === 'set-capacity' && workerServices.includes(act.service.name) ? act.service.name : [];
  });
  // An API that fails after a confirmed fence is no sign that a worker has started again.
  const fencedAt = home.states.find(({ state }) => state === 'fenced')?.at;
  const unseen = [home.previousFence, home.fence].flatMap((fence) =>
    fence !== undefined && fence.at > ended.at && (fencedAt === undefined || fence.at < fencedAt)
      ? listDoubledWorkers({ ...move, home: { ...home, fence } })
      : [],
  );
  return [...new Set([...stopped, ...unseen])];
}
