import { isSameRequest } from '../../core/approvals/same-request.ts';
import { type GroupRequest, getGroupMoveKind } from '../../core/events/group-request.ts';
import type { GroupDraft } from '../../core/groups/group-modals.ts';
import type { Operation } from '../../core/operation/operation.ts';
import { acquireLockOrFindHolder } from '../flows/operation-lock.ts';
import type { Dependencies } from '../ledger/dependencies.ts';
import { loadNewestOperations } from '../ledger/group-operations.ts';

/** Returns the newest operations of a request's applications that are real moves of its kind, but not part of it. */
export async function loadOtherRequests(
  { ledger }: Dependencies,
  group: Pick<GroupRequest, 'id' | 'members'>,
): Promise<readonly Operation[]> {
  const { members } = group;
  const operations = await loadNewestOperations(
    ledger,
    members.map(({ application }) => application),
  );
  return operations.filter(
    (one) =>
      isSameRequest(one, getGroupMoveKind(group), false) && members.every(({ operation }) => operation !== one.id),
  );
}

/**
 * Acquires the first free application lock of the group before any other lock. Otherwise two simultaneous requests
 * could split the applications between them. Returns an operation of a competing request for this group if that request
 * won, or else undefined.
 */
export async function claimGroupOrFindRival(
  deps: Dependencies,
  { group }: GroupDraft,
  members: readonly Operation[],
): Promise<Operation | undefined> {
  for (const member of members) {
    const holder = await acquireLockOrFindHolder(deps, member.application, member.id, member.request.requester, member);
    if (holder === undefined) return undefined;
    if (await isDraftedWithGroup(deps, holder, group)) return holder;
  }
  return undefined;
}

/**
 * Returns whether an operation belongs to a request of the same kind for this group. An operation takes its lock before
 * it records its group. In that gap, it counts as a member if each application that this request has planned also has
 * a draft with that operation's id suffix.
 */
async function isDraftedWithGroup(
  { ledger }: Dependencies,
  { application, id, request }: Operation,
  group: GroupRequest,
): Promise<boolean> {
  const kind = getGroupMoveKind(group);
  const prefix = `${kind}-${application}`;
  if (!id.startsWith(prefix)) return false;
  if (request.requestedAt !== undefined) return request.group?.name === group.name;

  const siblingIds = [...group.members, ...group.leftOut].map(
    (member) => `${kind}-${member.application}${id.slice(prefix.length)}`,
  );
  const streams = await ledger.readAll(siblingIds.map((siblingId) => ledger.op(siblingId)));
  return streams.every((records) => records.length > 0);
}
