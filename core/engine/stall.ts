import { isOutage } from '../plan/users.ts';
import type { StepState } from './folds/steps.ts';
import { hasReachedGoal } from './goal-state.ts';
import type { Operation } from './operation.ts';
import { listUserObservations } from './users.ts';
import { secondsSince } from './waiting.ts';

/** A step is stalled while the new region answers errors or lacks capacity. After so long, people are asked. */
export const ASK_AFTER_STALL_S = 120;

export const isAskingAboutStall = (state: StepState | undefined): boolean => state?.pause?.cause === 'stalled';

/** Returns for how long users have waited for this stalled step alone. Undefined if they do not depend on it yet. */
export function getStall_s(move: Operation, state: StepState | undefined, now_ms: number): number | undefined {
  // A switchover begins only after `scale-out`.
  const isBeforeWriter = state?.step === 'scale-out' && move.plan.database.method === 'switchover';
  const writerReadyAt = isBeforeWriter ? state.startedAt : move.steps.get('promote-database')?.endedAt;
  const areUsersWaiting =
    hasReachedGoal(move, 'promote-database') ||
    hasReachedGoal(move, 'switch-traffic') ||
    listUserObservations(move).slice(-1).some(isOutage);
  if (writerReadyAt === undefined || !areUsersWaiting) return undefined;
  return Math.min(secondsSince(writerReadyAt, now_ms), secondsSince(state?.advancedAt ?? state?.startedAt, now_ms));
}
