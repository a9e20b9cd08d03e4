import type { VetoPoll, VetoWindow } from '../../operation/armed.ts';
import type { Operation } from '../../operation/operation.ts';
import { hasRegionAnswered } from '../../plan/placement/placement.ts';
import { getElapsed_s } from '../../wording/text.ts';
import {
  type ArmedDecision,
  type ArmedFacts,
  createArmedHold,
  decideArmedPromote,
  findHomeNotLostHold,
} from './decide.ts';

/** The time for Slack or the paging topic to accept the announcement. */
const ANNOUNCEMENT_TIMEOUT_S = 60;
/**
 * How long after the veto window Muster may still start the move. This allows for a late watch check. After a longer
 * delay, people no longer expect the move.
 */
const MAX_DELAY_AFTER_WINDOW_S = 60;

export type VetoWindowDecision =
  | ArmedDecision
  | { readonly does: 'stop'; readonly reason: string }
  | { readonly does: 'wait' };

/**
 * Decides whether Muster's automatic promote request goes ahead, waits, stops or holds. After `hold`, the request stays
 * open, but needs people's approval. Pure.
 */
export function decideVetoWindow(
  operation: Operation,
  { round, endsAt }: VetoWindow,
  facts: ArmedFacts,
  { hasHomeAnswered, isVetoed, vetoedBy = 'a person' }: Omit<VetoPoll, 'armed'> = {},
): VetoWindowDecision {
  const { app, now, placements } = facts;
  if (
    placements.some(({ placement }) => hasRegionAnswered(placement, app.home)) ||
    operation.home.answeredAt !== undefined ||
    hasHomeAnswered
  )
    return { does: 'stop', reason: `${app.home} is no longer silent` };
  const lostSince = placements.at(-1)?.lostSince[app.home];
  if (lostSince === undefined || lostSince > operation.request.draftedAt)
    return createArmedHold('home-answers', `the watch could not check ${app.home} for a while`);
  if (facts.locks.length + operation.request.locksSinceRequest.length > 0)
    return createArmedHold('locked', 'a person has locked it');
  if (isVetoed) return createArmedHold('needs-people', `${vetoedBy} has pressed Decline`);
  if (round.votes.some(({ choice }) => choice === 'extend'))
    return createArmedHold('needs-people', 'an approver has asked for more time');
  if (round.announcedAt === undefined) {
    return getElapsed_s(round.askedAt, now) < ANNOUNCEMENT_TIMEOUT_S
      ? { does: 'wait' }
      : createArmedHold('not-announced', 'neither Slack nor the paging topic took the announcement');
  }
  if (now < endsAt) return { does: 'wait' };
  const hold = findHomeNotLostHold(facts);
  if (getElapsed_s(endsAt, now) > MAX_DELAY_AFTER_WINDOW_S)
    return hold ?? createArmedHold('not-announced', 'the time that it announced has passed');
  return hold === undefined ? decideArmedPromote(facts, round) : { does: 'wait' };
}
