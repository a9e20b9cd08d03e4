import type { VetoPoll, VetoWindow } from '../../engine/armed.ts';
import { secondsBetween } from '../../engine/format/text.ts';
import type { Operation } from '../../engine/operation.ts';
import { type ArmedDecision, type ArmedFacts, decideArmed, findWitnessHold, hold } from './decide.ts';

/** The time for Slack or the paging topic to accept the announcement. */
const ANNOUNCE_WITHIN_S = 60;
/** A check of the watch may be late. Later than this, people no longer expect the move. */
const MAX_DELAY_S = 60;

export type WindowDecision =
  | ArmedDecision
  | { readonly does: 'stop'; readonly reason: string }
  | { readonly does: 'wait' };

/** Decides what becomes of Muster's own request. After `hold` it stays open, and only people can approve it. Pure. */
export function decideVetoWindow(
  operation: Operation,
  { round, endsAt }: VetoWindow,
  facts: ArmedFacts,
  { hasHomeAnswered, isVetoed }: Omit<VetoPoll, 'armed'> = {},
): WindowDecision {
  const { app, now, placements } = facts;
  const lostSince = placements.at(-1)?.lostSince[app.home];
  if (
    lostSince === undefined ||
    lostSince > operation.request.draftedAt ||
    operation.home.answeredAt !== undefined ||
    hasHomeAnswered
  )
    return { does: 'stop', reason: `${app.home} is no longer silent` };
  if (facts.locks.length + operation.request.lockedSince.length > 0) return hold('locked', 'a person has locked it');
  if (isVetoed) return hold('needs-people', 'a person has pressed Decline or Abort');
  if (round.votes.some(({ choice }) => choice === 'extend'))
    return hold('needs-people', 'an approver has asked for more time');
  if (round.announcedAt === undefined) {
    return secondsBetween(round.askedAt, now) < ANNOUNCE_WITHIN_S
      ? { does: 'wait' }
      : hold('not-announced', 'neither Slack nor the paging topic took the announcement');
  }
  if (now < endsAt) return { does: 'wait' };
  const witnessHold = findWitnessHold(facts);
  if (secondsBetween(endsAt, now) > MAX_DELAY_S)
    return witnessHold ?? hold('not-announced', 'the time that it announced has passed');
  return witnessHold === undefined ? decideArmed(facts, round) : { does: 'wait' };
}
