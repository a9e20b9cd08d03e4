import type { PersonLock } from '../events/events.ts';
import { MUSTER_IDENTITY } from '../operation/armed.ts';
import { findIntentHolder, isSuccessfulMove } from '../operation/intent.ts';
import { findApprovedRound, type Operation } from '../operation/operation.ts';
import { formatLockCommands, PAGE_REPEAT_MINUTES } from '../operation/page-repeat.ts';
import { getRunModeRules } from '../plan/live-drill.ts';
import { isMove } from '../plan/plan.ts';
import { getVerifiedAt } from '../steps/verify/verified-at.ts';

/**
 * Returns when the last move ended, if the application is left between its regions: a `keep` has not succeeded, or a move
 * has ended past its point of no return without serving users. Later requests that move nothing do not change that. Pure.
 */
export function findUnfinishedMoveEnd(newestFirst: readonly Operation[]): string | undefined {
  const holder = findIntentHolder(newestFirst);
  const moves = newestFirst
    .slice(0, holder && newestFirst.indexOf(holder) + 1)
    .filter(({ ended, plan }) => ended && isMove(plan));
  const isUnfinished = (move: Operation): boolean =>
    !isSuccessfulMove(move) &&
    (move.plan.database.choice !== undefined || (move === holder && getVerifiedAt(move) === undefined));
  return moves.some(isUnfinished) ? moves[0]?.ended?.at : undefined;
}

/**
 * Returns whether a person has decided since `since` to leave the application as it is: by a lock, or by declining or
 * aborting the newest request to move its users. Ending a drill decides nothing about an outage. After an unfinished
 * move, there is no region to stay in, so only a newer lock counts. Pure.
 */
export function hasPersonDecidedToStay(
  since: string,
  newestFirst: readonly Operation[],
  locks: readonly PersonLock[],
): boolean {
  const unfinishedAt = findUnfinishedMoveEnd(newestFirst);
  if (locks.some(({ at }) => at >= since && at >= (unfinishedAt ?? ''))) return true;
  if (unfinishedAt !== undefined) return false;
  const move = newestFirst.find(
    ({ plan }) => (isMove(plan) || plan.rotation !== undefined) && !getRunModeRules(plan).isPractice,
  );
  const lastVotes = move?.ended?.outcome === 'declined' ? move.rounds.at(-1)?.votes : undefined;
  const stop = move?.abort ?? lastVotes?.find(({ choice }) => choice === 'decline');
  // A planned move may itself have caused an outage that began after its request. People stop it to end that outage.
  const mayBeCause =
    move !== undefined && findApprovedRound(move) !== undefined && move.request.draftedAt < since && !move.plan.forced;
  return stop !== undefined && stop.identity !== MUSTER_IDENTITY && stop.at >= since && !mayBeCause;
}

export const formatUnfinishedMovePage = (name: string, since: string): string =>
  `Users of ${name} have had failures since ${since.slice(11, 16)} UTC, and its last move ended unfinished.\nFor the next step: /dr status ${name} in Slack, or npx --no-install muster status ${name} in a terminal.`;

const formatMuteCommands = (name: string): string =>
  `/dr mute ${name} 1h REASON in Slack, or npx --no-install muster mute ${name} 1h REASON in a terminal`;

/** Advises a mute, because a lock also holds the deployment of a repair. For a lost region, only a lock stops the page. */
export const formatRepeatedPageLine = (name: string, canRequestMove: boolean, hasLostRegion: boolean): string =>
  `${canRequestMove ? 'No one has decided to stay' : 'Muster does not see work by hand'}, so this page repeats every ${PAGE_REPEAT_MINUTES} minutes. To ${canRequestMove ? 'stay and ' : ''}stop it: ${hasLostRegion ? formatLockCommands(name) : formatMuteCommands(name)}.`;
