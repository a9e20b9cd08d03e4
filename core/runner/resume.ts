import { findApprovalLimits } from '../approvals/renewal.ts';
import { KIND_TRAITS } from '../base/kinds.ts';
import { isHomeLost } from '../operation/folds/lost-region.ts';
import type { StepState } from '../operation/folds/steps.ts';
import type { Operation } from '../operation/operation.ts';
import { getUserState, listUserObservations } from '../operation/users.ts';
import { secondsSince } from '../operation/waiting.ts';
import { areUsersDown } from '../plan/placement/user-state.ts';
import { isMove } from '../plan/plan.ts';

/** The reconciler checks users every minute, so two checks must have failed. */
const MIN_OUTAGE_S = 90;
/** If people approved the move for an outage that has come back, the gate's own check is the second one. */
const MIN_RELAPSE_S = 20;
/** The fault that paused a step may have stopped the reconciler too, and home may have recovered unseen. */
const MAX_OBSERVATION_AGE_S = 90;
/** A pause lasts at least this long, and four times as long after each resumption. That allows six in a day. */
const FIRST_BACKOFF_S = 20;

/** Why Muster leaves a pause to people, even if its obstacle goes. */
type ResumeObjection = 'needs-person' | 'locked' | 'approval-old' | 'home-back' | 'no-outage';

/** What happens to a pause if no one answers. After the point of no return, `until_ms` is undefined. */
export type PauseOutlook =
  | { readonly objection: ResumeObjection }
  | { readonly objection?: never; readonly from_ms: number; readonly until_ms: number | undefined };

/**
 * The rule for resuming: a pause ends when its obstacle has gone, if users need the move and its approval still holds.
 * The runner acts on this answer, and the messages announce it. Pure.
 */
export function getPauseOutlook(move: Operation, { step, pause }: StepState, now_ms: number): PauseOutlook {
  if (pause?.endsWith === undefined || !isMoving(move)) return { objection: 'needs-person' };
  if (move.request.locksSinceRequest.length > 0) return { objection: 'locked' };

  const resumeCount = move.notes.filter((entry) => entry.step === step && entry.note.kind === 'pause-ended').length;
  const from_ms = Date.parse(pause.at) + 1000 * FIRST_BACKOFF_S * 4 ** resumeCount;
  // Before the approval, only the prewarm runs, and it has no limit.
  const until_ms = move.noReturn === undefined ? findApprovalLimits(move)?.usableUntil_ms : undefined;
  if (until_ms !== undefined && Math.max(from_ms, now_ms) >= until_ms) return { objection: 'approval-old' };

  // The approval was for leaving a lost home. Going on would stop one that is recovering.
  if (move.noReturn === undefined && move.facts.verdict === 'lost' && !isHomeLost(move))
    return { objection: 'home-back' };
  if (!doUsersDependOnTarget(move) && findOutageStart(move) === undefined) return { objection: 'no-outage' };

  return { from_ms, until_ms };
}

/** Returns whether Muster may end this pause now, provided that its obstacle has gone. Pure. */
export function mayResume(move: Operation, state: StepState, now_ms: number): boolean {
  const outlook = getPauseOutlook(move, state, now_ms);
  if (outlook.objection !== undefined || now_ms < outlook.from_ms) return false;

  const isObservationRecent = [move.home.checkedAt, listUserObservations(move).at(-1)?.at].some(
    (at) => at !== undefined && secondsSince(at, now_ms) <= MAX_OBSERVATION_AGE_S,
  );
  const isRelapse = state.pause?.cause === 'gate' && areUsersDown(listUserObservations(move)[0]);
  const minOutage_s = isRelapse ? MIN_RELAPSE_S : MIN_OUTAGE_S;

  return (
    isObservationRecent && (doUsersDependOnTarget(move) || secondsSince(findOutageStart(move), now_ms) >= minOutage_s)
  );
}

/** Returns whether a step of the move will go on by itself once its obstacle has gone. */
export const isAwaitingResumption = (move: Operation, now_ms: number): boolean =>
  [...move.steps.values()].some((state) => getPauseOutlook(move, state, now_ms).objection === undefined);

/** Returns whether a person has locked the application, so that only an answer ends this pause. */
export const isKeptPausedByLock = (move: Operation, state: StepState | undefined, now_ms: number): boolean =>
  state !== undefined && getPauseOutlook(move, state, now_ms).objection === 'locked';

/** Before `preflight`, a failback only rebuilds home, which serves no user sooner. */
export const isMoving = ({ plan, steps }: Operation): boolean =>
  isMove(plan) && (!KIND_TRAITS[plan.kind].needsSecondRound || steps.has('preflight'));

const doUsersDependOnTarget = (move: Operation): boolean =>
  isHomeLost(move) ||
  (move.noReturn !== undefined && listUserObservations(move).at(-1)?.regions.join() === move.plan.to);

/** Returns since when users have been down without a break, or undefined if the last observation shows no outage. */
function findOutageStart(move: Operation): string | undefined {
  const { state, since } = getUserState(move);
  return state === 'down' ? since : undefined;
}
