import type { GroupRequest } from '../../core/events/group-request.ts';
import { isOwnMove, listUnstartedApplications } from '../../core/groups/own-moves.ts';
import type { Operation } from '../../core/operation/operation.ts';
import type { Dependencies } from '../ledger/dependencies.ts';
import { loadNewestOperations } from '../ledger/group-operations.ts';
import type { Ledger } from '../ledger/ledger.ts';
import { loadRecentOperations } from '../ledger/recent-operations.ts';

/** Returns the separate requests that move applications of the group in its place. */
export async function loadOwnMoves(
  ledger: Ledger,
  group: GroupRequest,
  members: readonly Operation[],
): Promise<readonly Operation[]> {
  const histories = await Promise.all(
    listUnstartedApplications(group, members).map((name) => loadRecentOperations(ledger, name)),
  );
  return histories.flatMap(
    ({ operations }) => operations.find((move) => members.some((member) => isOwnMove(move, member))) ?? [],
  );
}

/** Returns the group request whose message shows how this separate request has ended, if there is one. */
export async function findGroupShowingEnd(
  { config, ledger }: Pick<Dependencies, 'config' | 'ledger'>,
  move: Operation,
): Promise<GroupRequest | undefined> {
  if (move.ended === undefined || move.request.group !== undefined) return undefined;

  const names = Object.values(config.groups ?? {})
    .map((waves) => waves.flat())
    .filter((members) => members.includes(move.application));
  const neighbours = await loadNewestOperations(ledger, [...new Set(names.flat())]);
  return neighbours.find((member) => isOwnMove(move, member))?.request.group;
}
