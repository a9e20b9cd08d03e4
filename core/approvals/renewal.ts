import { needsWritesStopped } from '../data/kinds.ts';
import { hasMoveBegun } from '../operation/groups/partner-wait.ts';
import { findApprovedRound, type Operation } from '../operation/operation.ts';
import { isMove } from '../plan/plan.ts';
import { getFactsObservedAt } from './freshness.ts';
import { getApprovalRule } from './rule.ts';

/** The time from a fence's first stop to the database's call. Tasks behind a load balancer drain for 5 minutes first. */
const FENCE_DURATION_S = { forced: 60, workers: 180, users: 480 };
/** A planned move also waits for its capacity, so it keeps at least this share of `valid_minutes` in reserve. */
const MIN_RESERVE_SHARE = 0.2;
/** People who have just approved are not asked again in a rescue, or if a short `valid_minutes` has no room for the reserve. */
const GRACE_S = 180;

/**
 * Steps that check the same approval do so this far apart, so that the clock cannot change the answer between them:
 * `preflight` earlier than `fence`, and the step that asks for `fence` later.
 */
export const RENEWAL_MARGIN_MS = 20_000;

/** Returns how much of the approval's life the steps up to the point of no return may need. */
function getReserve_s({ plan, steps }: Operation, valid_s: number): number {
  if (plan.forced) return FENCE_DURATION_S.forced;
  const mustDrain = needsWritesStopped(plan) && steps.get('fence')?.status !== 'done';
  return Math.max(FENCE_DURATION_S[mustDrain ? 'users' : 'workers'], MIN_RESERVE_SHARE * valid_s);
}

/** Returns when the approval expires, and until when a move may begin or resume on it. Undefined without one. Pure. */
export function findApprovalLimits(
  move: Operation,
): { readonly expiry_ms: number; readonly usableUntil_ms: number } | undefined {
  const approvedAt = findApprovedRound(move)?.decision?.at;
  if (approvedAt === undefined) return undefined;

  // An unfinished `preflight` will check the plan's facts again, so their age does not count yet.
  const observedAt = move.steps.get('preflight')?.status === 'done' ? getFactsObservedAt(move) : approvedAt;
  const valid_s = 60 * getApprovalRule(move).valid_minutes;
  const expiry_ms = Math.min(Date.parse(approvedAt), Date.parse(observedAt)) + 1000 * valid_s;

  const reserve_s = getReserve_s(move, valid_s);
  const hasGrace = move.plan.forced || valid_s - reserve_s < GRACE_S;
  const graceEnd_ms = hasGrace ? Math.min(expiry_ms, Date.parse(approvedAt) + 1000 * GRACE_S) : 0;
  return { expiry_ms, usableUntil_ms: Math.max(graceEnd_ms, expiry_ms - 1000 * reserve_s) };
}

/**
 * Returns why people must approve again before a move's first change, whatever the move has waited for. The approval
 * must last until the database's call, or the application would stay stopped while people decide. Pure.
 */
export function findRenewalBeforeMove(move: Operation, now_ms: number): string | undefined {
  const limits = isMove(move.plan) && !hasMoveBegun(move) ? findApprovalLimits(move) : undefined;
  if (limits === undefined || now_ms < limits.usableUntil_ms) return undefined;

  const stateText = now_ms < limits.expiry_ms ? 'could expire during the move' : 'has expired';
  return `the approval ${stateText} (an approval lasts ${getApprovalRule(move).valid_minutes} minutes)`;
}
