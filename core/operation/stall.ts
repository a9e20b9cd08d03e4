import { getMoveRules } from '../data/kinds.ts';
import { isApprovedByMuster } from './armed.ts';
import type { StepState } from './folds/steps.ts';
import { hasReachedGoal } from './goal-state.ts';
import type { Operation } from './operation.ts';
import { findPlannedStop } from './planned-stop.ts';
import { findStoppedCall } from './stopped-call.ts';
import { getUserState } from './users.ts';
import { secondsSince } from './waiting.ts';

/**
 * How long a step may stall before Muster asks people. A step stalls while the target region returns errors or lacks
 * capacity, or while users cannot be moved.
 */
export const ASK_AFTER_STALL_S = 120;

export const isAskingAboutStall = (state: StepState | undefined): boolean => state?.pause?.cause === 'stalled';

/** Returns whether AWS has accepted a call to move the writer, or RDS shows a move. */
export function hasWriterMoveBegun({ database, plan, steps }: Operation): boolean {
  const acts = steps.get('promote-database')?.acts ?? [];
  return (
    acts.some(({ noReturn, acceptedAt }) => noReturn && acceptedAt !== undefined) ||
    (database !== undefined && (database.movement !== 'settled' || database.writer === plan.to))
  );
}

/** Returns whether the only points of no return are calls to move the writer that show no effect. */
function hasOnlyCallsWithoutEffect(operation: Operation): boolean {
  const { standingNoReturns } = operation;
  return (
    standingNoReturns.length > 0 &&
    standingNoReturns.every(({ how, act }) => how === 'called' && act.kind === 'move-writer') &&
    !hasWriterMoveBegun(operation)
  );
}

/** Returns whether the only points of no return are calls to move the writer that have failed, and show no effect. */
export const hasOnlyFailedCalls = (operation: Operation): boolean =>
  operation.steps.get('promote-database')?.failedChange !== undefined && hasOnlyCallsWithoutEffect(operation);

/** Returns whether declining a fallback stops the tries, because it ends Muster's own approval of them. */
export const doesDeclineStopTries = (operation: Operation): boolean =>
  isApprovedByMuster(operation) && !hasWriterMoveBegun(operation);

/** Returns whether people may abort: before the point of no return, or once a failing call has stalled or stopped. */
export function isAbortOpen(operation: Operation): boolean {
  const { noReturn, rounds, steps } = operation;
  if (noReturn === undefined) return true;

  const state = steps.get('promote-database');
  if (!hasOnlyCallsWithoutEffect(operation) || isBlockedByRead(state)) return false;
  if (findStoppedCall(operation) !== undefined) return true;
  if (!hasOnlyFailedCalls(operation) || rounds.at(-1)?.decision === undefined) return false;

  // Retry only postpones the question, so it leaves Abort open.
  return state?.pause === undefined ? (state?.resumedAt ?? '') > noReturn.at : isAskingAboutStall(state);
}

/** Returns the abort that waits for the effect of the last try, unless the move or another question has come first. */
export const findPendingAbort = (operation: Operation): Operation['pendingAbort'] =>
  operation.pendingAbort && !operation.ended && isAbortOpen(operation) ? operation.pendingAbort : undefined;

/** Returns why the question about a stalled database call is obsolete, or undefined if it is not. */
export function findCallStallEnd(operation: Operation): string | undefined {
  const state = operation.steps.get('promote-database');
  if (state?.pause?.cause !== 'stalled' || isBlockedByRead(state)) return undefined;

  if (hasWriterMoveBegun(operation)) return 'RDS has begun the move';
  return (operation.rounds.at(-1)?.askedAt ?? '') > state.pause.at ? 'Muster asks for an approval instead' : undefined;
}

export const isBlockedByRead = (state: StepState | undefined): boolean =>
  state?.blockedAt !== undefined || state?.pause?.refusedCall !== undefined;

/** Returns how long users have been waiting only for this stalled step, or undefined if the step does not delay them yet. */
export function getStall_s(
  move: Operation,
  state: StepState | undefined,
  now_ms: number,
  isTrafficWait = false,
): number | undefined {
  // `set-switches` begins while the writer still moves. Any other step that waits for Route 53 holds up the operation.
  if (isTrafficWait && state?.step !== 'set-switches') return secondsSince(state?.startedAt, now_ms);

  // Users wait from the first stop on, although the health endpoint may belong to a part that still runs.
  const stop = findPlannedStop(move);
  if (stop !== undefined && stop.step === state?.step)
    return Math.min(secondsSince(stop.at, now_ms), secondsSince(state.advancedAt ?? stop.at, now_ms));

  // A switchover waits for `scale-out`, so count from that step's start instead of from the end of `promote-database`.
  const isBeforeWriter = state?.step === 'scale-out' && move.plan.database.method === 'switchover';
  const writerReadyAt = isBeforeWriter ? state.startedAt : move.steps.get('promote-database')?.endedAt;
  const areUsersWaiting =
    isTrafficWait ||
    hasReachedGoal(move, 'promote-database') ||
    hasReachedGoal(move, 'switch-traffic') ||
    ['down', 'suspect'].includes(getUserState(move).state);
  if (writerReadyAt === undefined || !areUsersWaiting) return undefined;
  return Math.min(secondsSince(writerReadyAt, now_ms), secondsSince(state?.advancedAt ?? state?.startedAt, now_ms));
}

/** Returns whether RDS last showed Aurora's switchover under way, which AWS can give up, but no call is known to replace. */
export const isSwitchoverRunning = ({ database, plan }: Pick<Operation, 'database' | 'plan'>): boolean =>
  getMoveRules(plan).mayBeCancelled && database?.movement === 'moving';
