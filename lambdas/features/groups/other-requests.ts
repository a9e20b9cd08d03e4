import { listGroupMembers } from '../../../core/config/groups.ts';
import type { Operation } from '../../../core/engine/operation.ts';
import { isSameRequest } from '../../../core/engine/same-request.ts';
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
 * Takes the first free lock of the group before all others. Otherwise two requests at the same instant would each get some
 * of the applications. Returns the member of another request for this group, if that one was faster.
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

/** An operation takes its lock before it records its group. Until then, the drafts that share the end of its id tell. */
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
