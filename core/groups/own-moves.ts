import { isSameRequest } from '../approvals/same-request.ts';
import { type GroupRequest, getGroupMoveKind } from '../events/group-request.ts';
import type { Operation } from '../operation/operation.ts';
import type { GroupView } from './view.ts';

/** Returns the applications that a group's request did not start, perhaps because they had a request of their own. */
export const listUnstartedApplications = (group: GroupRequest, members: readonly Operation[]): readonly string[] =>
  [
    ...members.filter(({ request }) => request.requestedAt === undefined),
    ...group.leftOut.filter(({ isAwaited }) => isAwaited),
  ].map(({ application }) => application);

/** Returns whether `move` is the same move as the group's, requested separately while `member` was planned. */
export function isOwnMove(move: Operation, member: Operation): boolean {
  const { group, draftedAt, requestedAt = '' } = member.request;
  if (group === undefined || move.request.group?.id === group.id || move.request.requestedAt === undefined)
    return false;

  const isConcurrent = move.request.draftedAt < requestedAt && (move.ended === undefined || move.ended.at > draftedAt);
  return isConcurrent && isSameRequest(move, getGroupMoveKind(group), false);
}

/** Returns an operation for each application that has one: its own move if there is one, and otherwise the group's. */
export const listMoves = ({ members, ownMoves = [] }: GroupView): readonly Operation[] => [
  ...members.filter((member) => !ownMoves.some(({ application }) => application === member.application)),
  ...ownMoves,
];

/** Returns the applications that are left out, and neither run in the target region nor have a move of their own. */
export const listLeftOutNames = ({ group, ownMoves = [] }: GroupView): readonly string[] =>
  group.leftOut
    .filter(({ application, isInStandby }) => !isInStandby && !ownMoves.some((one) => one.application === application))
    .map(({ application }) => application);
