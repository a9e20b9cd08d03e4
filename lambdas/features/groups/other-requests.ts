import { listGroupMembers } from '../../../core/config/groups.ts';
import { isSameRequest } from '../../../core/engine/approvals/same-request.ts';
import type { Operation } from '../../../core/engine/operation.ts';
import type { GroupDraft } from '../../../core/features/groups/group-modals.ts';
import type { Dependencies } from '../../engine/dependencies.ts';
import { loadNewestOperations } from '../../engine/groups.ts';
import { acquireLockOrFindHolder } from '../../operations/operation-lock.ts';

/** Returns the newest operations of a group's applications that are real promotes, and not part of this request. */
export async function loadOtherPromotes(
  { config, ledger }: Dependencies,
  groupId: string,
): Promise<readonly Operation[]> {
  const entries = listGroupMembers(config, groupId);
  const operations = await loadNewestOperations(
    ledger,
    entries.map(({ application }) => application),
  );
  return operations.filter(
    (one) => isSameRequest(one, 'promote', false) && !entries.some(({ operation }) => operation === one.id),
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
    if (await isDraftedWithGroup(deps, holder, group.name)) return holder;
  }
  return undefined;
}

/**
 * Returns whether an operation belongs to a request for this group. An operation takes its lock before it records its
 * group. In that gap, it counts as a member if every application of the group has a draft with the same id suffix.
 */
async function isDraftedWithGroup(
  { config, ledger }: Dependencies,
  { application, id, request }: Operation,
  groupName: string,
): Promise<boolean> {
  if (request.requestedAt !== undefined) return request.group?.name === groupName;
  const prefix = `promote-${application}`;
  if (!id.startsWith(prefix)) return false;
  const siblings = listGroupMembers(config, `promote-${groupName}${id.slice(prefix.length)}`);
  const streams = await ledger.readAll(siblings.map(({ operation }) => ledger.op(operation)));
  return streams.every((records) => records.length > 0);
}
