import type { LagPoint } from '../../aws/topology.ts';
import type { Observed } from '../../base/observed.ts';
import { getPlanWithArmedLossLimit, isApprovedByMuster } from '../../engine/approvals/armed.ts';
import { getApprovedApp } from '../../engine/approvals/terms.ts';
import { findHomeLostAgainAt } from '../../engine/brief-return.ts';
import { isFenceConfirmed } from '../../engine/fence/observation.ts';
import type { StepState } from '../../engine/folds/steps.ts';
import type { Operation } from '../../engine/operation.ts';
import { hasOnlyFailedCalls, hasWriterMoveBegun } from '../../engine/runner/stall.ts';
import { findExcessLoss } from '../../plan/approval.ts';
import { isWorkerService } from '../../plan/capacity/capacity-calls.ts';
import { addSeconds, getLatestReplicatedUntil } from '../../plan/loss.ts';
import type { UsersObserved } from '../../plan/placement/users.ts';
import {
  findFencedTimeBeforeUnreachable,
  findUnreadServices,
  getLatestFenceVerdict,
  isStopLeftToPeople,
  lacksConfirmedFence,
} from '../fence/verdict.ts';

/** Returns whether home was alive at planning, and Muster has found no way to stop it, then or since. */
export function isHomeUnstopped(operation: Operation): boolean {
  const { facts, plan } = operation;
  if (!plan.forced || facts.verdict === 'lost') return false;
  return facts.unfenced_s === undefined
    ? findUnreadServices(operation) !== undefined
    : lacksConfirmedFence(operation) || isStopLeftToPeople(operation);
}

const wasCallTried = ({ steps }: Operation): boolean =>
  steps.get('promote-database')?.acts.some(({ act }) => act.kind === 'move-writer') === true;

/**
 * Returns whether a home that was alive at planning may have taken writes that no check has counted. `isHomeUnstopped`
 * asks for the fence that the reconciler keeps, which begins only with the first try.
 */
function mayHomeHaveWrittenBeforeCall(operation: Operation): boolean {
  const { facts, steps } = operation;
  const verdict = getLatestFenceVerdict(operation);
  const isFenced = verdict !== undefined && isFenceConfirmed(verdict.fence);

  if (wasCallTried(operation)) return !isFenced && findFencedTimeBeforeUnreachable(operation) === undefined;
  if (isFenced) return wasResumed(steps.get('fence'));
  return facts.unfenced_s !== undefined || [...steps.values()].some(wasResumed);
}

/** Returns whether a step went on after a pause, by itself or because a person answered. */
const wasResumed = (state: StepState | undefined): boolean =>
  state !== undefined && (state.unblockedAt !== undefined || state.retryCount > 0);

export const canWriteIn = ({ canWrite, regions }: UsersObserved, region: string): boolean =>
  (canWrite === 'all' || canWrite === 'some') && regions.includes(region);

/** Returns whether a lost home has answered, and may have taken writes that no check of users shows, such as a worker's. */
function mayHomeHaveWrittenUnseen(operation: Operation): boolean {
  const { facts, home } = operation;
  if (home.answeredAt === undefined) return false;

  // Outside a failing call, an answer ends Muster's own approval anyway.
  if (isApprovedByMuster(operation)) return hasOnlyFailedCalls(operation);
  if (home.answeredAt <= facts.observedAt) return false;

  // From the first try on, the reconciler fences a home that answers. Workers can write in the minute until then.
  return !wasCallTried(operation) || home.fence?.fence === 'unknown' || hasWorkers(operation);
}

function hasWorkers(operation: Operation): boolean {
  const { services = [], workers = [] } = getApprovedApp(operation) ?? {};
  return workers.length > 0 || services.some(isWorkerService);
}

/** Returns why a call could lose more than was approved, because a lost home has been back since the plan. */
function findExcessLossAfterReturn(operation: Operation, lag: Observed<LagPoint>, at: string): string | undefined {
  const { facts, users } = operation;
  const plan = getPlanWithArmedLossLimit(operation);
  const servedAt = users.findLast((seen) => canWriteIn(seen, plan.from))?.at ?? '';
  if (servedAt <= facts.observedAt && !mayHomeHaveWrittenUnseen(operation)) return undefined;

  const lostAt = findHomeLostAgainAt(operation);
  const copiedUntil = getLatestReplicatedUntil(facts, lag, at);
  if (lostAt !== undefined && copiedUntil.known) {
    const isQuiet = servedAt < lostAt && copiedUntil.value <= lostAt;
    if (isQuiet && lostAt <= addSeconds(copiedUntil.value, plan.maxLoss_s ?? 0)) return undefined;
    if (!isQuiet && isApprovedByMuster(operation)) return `${plan.from} is silent, but its database still works`;
  }

  return findExcessLoss(plan, facts, { at, lag, home: 'answered' });
}

/** Returns why a call at this time could lose more than was approved, because home has gone on writing. Pure. */
export function findExcessLossAtCall(operation: Operation, lag: Observed<LagPoint>, at: string): string | undefined {
  const { facts, noReturn, plan } = operation;
  const isUnderWay = noReturn !== undefined && hasWriterMoveBegun(operation);
  if (facts.verdict === 'lost') return isUnderWay ? undefined : findExcessLossAfterReturn(operation, lag, at);

  return isHomeUnstopped(operation) || (!isUnderWay && mayHomeHaveWrittenBeforeCall(operation))
    ? findExcessLoss(plan, facts, { at, lag, home: 'answered' })
    : undefined;
}
