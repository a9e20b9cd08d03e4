import { requireStopRole } from '../../core/approvals/votes.ts';
import { checkRole, findIdentity } from '../../core/base/people.ts';
import type { Refusal } from '../../core/base/refusals.ts';
import { loadGroupView } from './queries.ts';

/** Returns a refusal if the account may decline or abort no member of a group's request. An approver waits for no read. */
export async function checkGroupStopRole(
  context: Parameters<typeof loadGroupView>[0],
  groupId: string,
  account: string,
): Promise<Refusal | undefined> {
  const identity = findIdentity(context.config, account);
  const approver = checkRole(context.config, 'approver', identity);
  if (approver.ok) return undefined;

  const members = (await loadGroupView(context, groupId))?.members ?? [];
  return members.some((member) => requireStopRole(context.config, member, identity).ok) ? undefined : approver.failure;
}
