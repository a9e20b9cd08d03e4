import { compareStrings } from '../../base/order.ts';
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
  const currentHolders = turn?.person == null ? [] : [turn.person];
  return (
    pickNextPerson(rota, allTurns, [...currentHolders, ...(turn?.passedOnBy ?? [])]) ??
    pickNextPerson(rota, allTurns, currentHolders)
  );
}

/**
 * Returns the person to remind: the one whose turn it is, or the next one. `deactivatedPeople` holds people whose accounts are
 * all deactivated. They are passed over, and so are people who are no longer in the rota.
 */
export function resolveTurn(
  rota: readonly string[],
  deactivatedPeople: ReadonlySet<string>,
  turn: RotaTurn | undefined,
  allTurns: readonly TurnWithStatus[],
): { readonly person: string | null; readonly passedOver: readonly PassedOverPerson[] } {
  const passedOver: PassedOverPerson[] = [];
  const holder = turn?.person ?? undefined;
  if (holder !== undefined) {
    if (rota.includes(holder) && !deactivatedPeople.has(holder)) return { person: holder, passedOver };
    passedOver.push({ person: holder, why: rota.includes(holder) ? 'left Slack' : 'left the rota' });
  }
  const excludedPeople = [...passedOver.map(({ person }) => person), ...(turn?.passedOnBy ?? [])];
  for (;;) {
    const person =
      pickNextPerson(rota, allTurns, excludedPeople) ?? pickNextPerson(rota, allTurns, [...deactivatedPeople]);
    if (person === undefined) return { person: null, passedOver };
    if (!deactivatedPeople.has(person)) return { person, passedOver };
    passedOver.push({ person, why: 'left Slack' });
    excludedPeople.push(person);
  }
}
