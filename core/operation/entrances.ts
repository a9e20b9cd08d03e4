import { listFurtherEntrances } from '../base/config/entrances.ts';
import type { Note } from '../events/notes.ts';
import { areUsersDown } from '../plan/placement/user-state.ts';
import { isMove } from '../plan/plan.ts';
import { getApprovedApp } from '../plan/terms.ts';
import type { Operation } from './operation.ts';

export type EntranceCheck = Extract<Note, { kind: 'entrances-checked' }>;

export function hasFurtherEntrances(operation: Operation): boolean {
  const app = getApprovedApp(operation);
  return app !== undefined && listFurtherEntrances(app.traffic).length > 0;
}

/** Returns what `verify` last recorded of the further entrances. Undefined if none of them ever had a problem. */
export const findLastEntranceCheck = ({
  notes,
}: Pick<Operation, 'notes'>): (EntranceCheck & { readonly at: string }) | undefined =>
  notes.flatMap(({ at, note }) => (note.kind === 'entrances-checked' ? { ...note, at } : [])).at(-1);

/** Returns the further entrances that failed, or that `verify` could not confirm, at its last check. */
export function listUnverifiedEntrances(operation: Pick<Operation, 'notes'>): readonly string[] {
  const { failing = [], unconfirmed = [] } = findLastEntranceCheck(operation) ?? {};
  return [...failing, ...unconfirmed];
}

/** Returns whether users wait for this move to end an outage. No further entrance may then delay it. */
export const isRescueMove = ({ facts: { users, verdict }, plan }: Pick<Operation, 'facts' | 'plan'>): boolean =>
  isMove(plan) && (plan.forced || verdict === 'lost' || areUsersDown(users));

export const formatNotWatched = (entrances: readonly string[]): string =>
  `Not watched: the health of ${entrances.join(', ')}.`;
