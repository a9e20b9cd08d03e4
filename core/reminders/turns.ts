import { compareStrings } from '../base/order.ts';
import type { NextRehearsal } from './due.ts';
import type { PassedOverPerson } from './events.ts';
import type { ReminderState, RotaTurn } from './fold.ts';

/** A turn in the rota. It is open until the application passes its next drill. */
export interface TurnWithStatus extends RotaTurn {
  readonly isOpen: boolean;
}

export const findCurrentTurn = ({ turns }: ReminderState, lastPassedDrillId: string | null): RotaTurn | undefined =>
  turns.findLast((turn) => turn.lastPassedDrillId === lastPassedDrillId);

/**
 * Returns the turns of an application that count for the choice of the next person. `lastPassedDrillId` is the last
 * drill that passed.
 */
export const listTurns = ({ turns }: ReminderState, lastPassedDrillId: string | null): readonly TurnWithStatus[] =>
  turns.map((turn) => ({ ...turn, isOpen: turn.lastPassedDrillId === lastPassedDrillId }));

/**
 * Returns the person whose turn is next: first by fewest open turns, then by longest wait, then by the order of the
 * rota. This spreads the applications over the team, and rotates each of them. People who join or return do not have to
 * make up for missed turns.
 */
export function pickNextPerson(
  rota: readonly string[],
  turns: readonly TurnWithStatus[],
  excludedPeople: readonly string[] = [],
): string | undefined {
  const candidates = rota
    .filter((person) => !excludedPeople.includes(person))
    .map((person, rotaIndex) => {
      const personTurns = turns.filter((turn) => turn.person === person);
      const openTurnCount = personTurns.filter(({ isOpen }) => isOpen).length;
      const lastTurnAt = personTurns.reduce((latest, { startedAt }) => (startedAt > latest ? startedAt : latest), '');
      return { person, openTurnCount, lastTurnAt, rotaIndex };
    });
  return candidates.sort(
    (a, b) =>
      a.openTurnCount - b.openTurnCount || compareStrings(a.lastTurnAt, b.lastTurnAt) || a.rotaIndex - b.rotaIndex,
  )[0]?.person;
}

/** Returns the person who takes over a turn. Prefers people who have not already passed it on in this round. */
export function pickSuccessor(
  rota: readonly string[],
  turn: RotaTurn | undefined,
  allTurns: readonly TurnWithStatus[],
): string | undefined {
  const others = rota.filter((person) => person !== turn?.person);
  const formerHolders = turn?.passedOnBy ?? [];
  return pickNextPerson(others, allTurns, formerHolders) ?? findEarliestHolder(others, formerHolders);
}

/** Once everyone has had a turn, it returns to the person who had it longest ago. `formerHolders` are oldest first. */
const findEarliestHolder = (people: readonly string[], formerHolders: readonly string[]): string | undefined =>
  people.toSorted((a, b) => formerHolders.lastIndexOf(a) - formerHolders.lastIndexOf(b))[0];

/**
 * Returns whether the person whose turn it is has left two reminders unanswered, from the drill's due date on. A
 * snooze, a scheduled date and a drill that did not pass are answers. A reminder that may not have arrived does not count.
 */
export function isTurnIgnored(
  { id, dueOn }: NextRehearsal,
  { sentReminders, postponement, turnStartSeq }: ReminderState,
  lastDrillRequestedAt = '',
): boolean {
  const firstSeq = Math.max(turnStartSeq, postponement?.seq ?? 0);
  const unanswered = sentReminders
    .filter(({ topicIds, sentOn, isDeliveryUnknown }) => topicIds.includes(id) && sentOn >= dueOn && !isDeliveryUnknown)
    .filter(({ seq, sentAt }) => seq >= firstSeq && sentAt > lastDrillRequestedAt);
  return unanswered.length >= 2;
}

/**
 * Returns the person to remind: the one whose turn it is, or the next one. `deactivatedPeople` holds people whose accounts are
 * all deactivated. They are passed over, and so are people who are no longer in the rota. An ignored turn passes on
 * if the rota has someone else.
 */
export function resolveTurn(
  rota: readonly string[],
  deactivatedPeople: ReadonlySet<string>,
  turn: RotaTurn | undefined,
  allTurns: readonly TurnWithStatus[],
  isIgnored = false,
): { readonly person: string | null; readonly passedOver: readonly PassedOverPerson[] } {
  const activePeople = rota.filter((person) => !deactivatedPeople.has(person));
  const passedOver: PassedOverPerson[] = [];
  const holder = turn?.person ?? undefined;
  if (holder !== undefined) {
    if (!activePeople.includes(holder))
      passedOver.push({ person: holder, why: rota.includes(holder) ? 'left Slack' : 'left the rota' });
    else if (isIgnored && activePeople.some((person) => person !== holder))
      passedOver.push({ person: holder, why: 'did not answer twice' });
    else return { person: holder, passedOver };
  }

  const excludedPeople = [...(turn?.passedOnBy ?? []), ...passedOver.map(({ person }) => person)];
  const earliestHolder = findEarliestHolder(activePeople, excludedPeople);
  for (;;) {
    const person = pickNextPerson(rota, allTurns, excludedPeople) ?? earliestHolder;
    if (person === undefined) return { person: null, passedOver };
    if (!deactivatedPeople.has(person)) return { person, passedOver };
    passedOver.push({ person, why: 'left Slack' });
    excludedPeople.push(person);
  }
}
