import type { LagPoint } from '../../aws/topology.ts';
import type { Observed } from '../../base/observed.ts';
import { getPlanWithArmedLossLimit, isApprovedByMuster } from '../../engine/approvals/armed.ts';
import { findHomeLostAgainAt } from '../../engine/brief-return.ts';
import { isFenceConfirmed } from '../../engine/fence/observation.ts';
import type { StepState } from '../../engine/folds/steps.ts';
import type { Operation } from '../../engine/operation.ts';
import { hasOnlyFailedCalls, hasWriterMoveBegun } from '../../engine/runner/stall.ts';
import { findExcessLoss } from '../../plan/approval.ts';
import { addSeconds, getLatestReplicatedUntil } from '../../plan/loss.ts';
import type { UsersObserved } from '../../plan/placement/users.ts';
import {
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

/**
 * Returns whether home may have taken writes that no check has counted, before the first call. `isHomeUnstopped` asks for
 * the fence that the reconciler keeps, which begins only with that call.
 */
function mayHomeHaveWrittenBeforeCall(operation: Operation): boolean {
  const { facts, noReturn, plan, steps } = operation;
  if (!plan.forced || noReturn !== undefined) return false;

  const verdict = getLatestFenceVerdict(operation);
  if (verdict !== undefined && isFenceConfirmed(verdict.fence)) return wasResumed(steps.get('fence'));
  return facts.unfenced_s !== undefined || [...steps.values()].some(wasResumed);
}

/** Returns whether a step went on after a pause, by itself or because a person answered. */
const wasResumed = (state: StepState | undefined): boolean =>
  state !== undefined && (state.unblockedAt !== undefined || state.retryCount > 0);

export const canWriteIn = ({ canWrite, regions }: UsersObserved, region: string): boolean =>
  (canWrite === 'all' || canWrite === 'some') && regions.includes(region);

/** Returns why a call could lose more than was approved, because a lost home has been back since the plan. */
function findExcessLossAfterReturn(operation: Operation, lag: Observed<LagPoint>, at: string): string | undefined {
  const { facts, home, users } = operation;
  const plan = getPlanWithArmedLossLimit(operation);
  // Muster's own approval outlasts a return of home only during a failing call.
  const isArmed = isApprovedByMuster(operation) && hasOnlyFailedCalls(operation);
  const servedAt = users.findLast((seen) => canWriteIn(seen, plan.from))?.at ?? '';
  // Under its own approval, Muster assumes that a home that answered has also taken writes.
  if (servedAt <= facts.observedAt && !(isArmed && home.answeredAt !== undefined)) return undefined;

  const lostAt = findHomeLostAgainAt(operation);
  const copiedUntil = getLatestReplicatedUntil(facts, lag, at);
  if (lostAt !== undefined && copiedUntil.known) {
    const isQuiet = servedAt < lostAt && copiedUntil.value <= lostAt;
    if (isQuiet && lostAt <= addSeconds(copiedUntil.value, plan.maxLoss_s ?? 0)) return undefined;
    if (!isQuiet && isArmed) return `${plan.from} is silent, but its database still works`;
  }

  return findExcessLoss(plan, facts, { at, lag, home: 'answered' });
}

/** Returns why a call at this time could lose more than was approved, because home has gone on writing. Pure. */
export function findExcessLossAtCall(operation: Operation, lag: Observed<LagPoint>, at: string): string | undefined {
  if (operation.facts.verdict === 'lost') {
    const isUnderWay = operation.noReturn !== undefined && hasWriterMoveBegun(operation);
    return isUnderWay ? undefined : findExcessLossAfterReturn(operation, lag, at);
  }

  return isHomeUnstopped(operation) || mayHomeHaveWrittenBeforeCall(operation)
    ? findExcessLoss(operation.plan, operation.facts, { at, lag, home: 'answered' })
    : undefined;
}
