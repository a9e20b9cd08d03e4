import { MUSTER_IDENTITY } from '../../engine/armed.ts';
import type { PersonLock } from '../../engine/ledger.ts';
import type { Operation } from '../../engine/operation.ts';

export const PAGE_REPEAT_MINUTES = 15;

/** Returns whether a person has made a request, voted, aborted or set a lock for the application since `since`. Pure. */
export function hasPersonReacted(
  since: string,
  operations: readonly Operation[],
  locks: readonly PersonLock[],
): boolean {
  const reactions = operations.flatMap(({ request, rounds, abort }) => [
    { identity: request.requester, at: request.requestedAt ?? request.draftedAt },
    ...rounds.flatMap(({ votes }) => votes),
    ...(abort === undefined ? [] : [abort]),
  ]);
  return [...reactions.filter(({ identity }) => identity !== MUSTER_IDENTITY), ...locks].some(({ at }) => at >= since);
}

export const formatRepeatedPageLine = (name: string, canRequestMove: boolean): string =>
  `${canRequestMove ? 'No one has reacted' : 'Muster does not see work by hand'}, so this page repeats every ${PAGE_REPEAT_MINUTES} minutes. To ${canRequestMove ? 'stay and ' : ''}stop it: /dr lock ${name} REASON in Slack, or npx muster lock ${name} REASON in a terminal.`;
