import { randomUUID } from 'node:crypto';
import { isAboutToAsk } from '../../core/approvals/same-request.ts';
import { refuse } from '../../core/base/refusals.ts';
import { listGroupMembers } from '../../core/config/groups.ts';
import {
  type GroupMoveKind,
  type GroupRequest,
  getGroupMoveKind,
  isWaveRequest,
} from '../../core/events/group-request.ts';
import type { WaveOffer } from '../../core/groups/failback-list.ts';
import { renderGroupCheckingModal, renderGroupModal } from '../../core/groups/group-modals.ts';
import { needsGroupApproval } from '../../core/operation/groups/groups.ts';
import type { Operation } from '../../core/operation/operation.ts';
import { isAwaitingApprovalOf } from '../../core/slack/messages/join.ts';
import { planOperation, recordDraft } from '../flows/draft.ts';
import { ensureLockHolderExecution } from '../flows/operation-lock.ts';
import { isDraftOf } from '../flows/request.ts';
import { createOperationId } from '../ledger/operation-id.ts';
import { showJoin } from '../slack/approve/join.ts';
import { type CommandHandler, type CommandRequest, requirePerson } from '../slack/commands/handler.ts';
import { showRefusal } from '../slack/commands/respond.ts';
import type { RequestContext } from '../slack/context.ts';
import { observeStaggered, runAllToEnd } from './concurrency.ts';
import { loadGroupDraft } from './draft.ts';
import { loadOtherRequests } from './other-requests.ts';

function createGroupRequestId(kind: GroupMoveKind, groupName: string, { inbound, payload }: CommandRequest): string {
  return createOperationId(`${kind}-${groupName}`, Number(inbound.signed.timestamp), payload.triggerId);
}

async function isDuplicateDelivery({ ledger }: RequestContext, { id, members }: GroupRequest): Promise<boolean> {
  return (await ledger.read(ledger.op(members[0]?.operation ?? id))).length > 0;
}

const loadOpenRequests = async (context: RequestContext, group: GroupRequest): Promise<readonly Operation[]> =>
  (await loadOtherRequests(context, group)).filter(({ ended }) => ended === undefined);

const isAwaitingSender = ({ config }: RequestContext, request: CommandRequest, operation: Operation): boolean =>
  isAwaitingApprovalOf(operation, requirePerson(request).id, config, new Date().toISOString());

/** `/dr promote GROUP`: shows the group's open request if there is one, and otherwise the plans of all its waves. */
export const showGroupPromote: CommandHandler<'promote'> = async (context, { application: name, reason }, request) => {
  const id = createGroupRequestId('promote', name, request);
  const group = { id, name, members: listGroupMembers(context.config, id), leftOut: [] };
  if (await isDuplicateDelivery(context, group)) return;

  const promotes = await loadOpenRequests(context, group);
  const members = promotes.filter((one) => one.request.group?.name === name);
  const isAsking = members.some(
    (one) => isAboutToAsk(one) || (needsGroupApproval(one) && isAwaitingSender(context, request, one)),
  );
  if (isAsking || promotes.length === group.members.length) {
    const earlierRequest = isAsking ? members : promotes;
    await runAllToEnd(earlierRequest.filter(isAboutToAsk), (one) => ensureLockHolderExecution(context, one));
    return showJoin(context, request, earlierRequest);
  }

  const standby = Object.values(context.config.applications)[0]?.standby ?? '';
  await draftAndShowPlans(context, request, group, { targetRegion: standby, reason });
};

/** Plans the failback of the whole wave, so that the dialog has the reason for each member that it leaves out. */
export async function showWaveFailback(
  context: RequestContext,
  name: string,
  { home, wave }: WaveOffer,
  request: CommandRequest,
): Promise<void> {
  const id = createGroupRequestId('failback', name, request);
  const members = listGroupMembers(context.config, id).filter((member) => member.wave === wave);
  const group = { id, name, members, leftOut: [] };
  if (await isDuplicateDelivery(context, group)) return;

  await draftAndShowPlans(context, request, group, { targetRegion: home, reason: '' });
}

/** Drafts an ordinary operation for each member, and shows all in one dialog. */
async function draftAndShowPlans(
  context: RequestContext,
  request: CommandRequest,
  group: GroupRequest,
  { targetRegion, reason }: { readonly targetRegion: string; readonly reason: string },
): Promise<void> {
  const { config, slack } = context;
  const { payload, viewId } = request;
  const kind = getGroupMoveKind(group);
  const requester = requirePerson(request).id;

  const dialogRefusal = refuse('dialog-not-opened', { command: kind, application: group.name });
  if (viewId === undefined) return showRefusal(context, request, dialogRefusal);
  const checkingResult = await slack.updateView(viewId, renderGroupCheckingModal(group, targetRegion, reason));
  if (!checkingResult.ok) return showRefusal(context, request, dialogRefusal);
  // After a double click, planning for the first dialog too would double the reads from AWS.
  if (checkingResult.value === 'closed') return;

  // The members share one nonce, because a lock can still take any of them out of the dialog.
  const nonce = randomUUID();
  await observeStaggered(kind, group.members, async ({ application, operation }) => {
    const planResult = await planOperation(context, {
      id: operation,
      kind,
      application,
      requester,
      isLiveDrill: false,
    });
    if (!planResult.ok) return;
    await recordDraft(context, operation, {
      ...planResult.value.draft,
      requester,
      requesterSlack: payload.user,
      viewId,
      nonce,
    });
    await planResult.value.recheck(() => Promise.resolve());
  });

  const [draft, others] = await Promise.all([
    loadGroupDraft(context, group.id, group.name),
    loadOpenRequests(context, group),
  ]);
  if (!draft.ok)
    return others.length > 0 ? showJoin(context, request, others) : showRefusal(context, request, draft.failure);
  if (!draft.value.members.every((member) => isDraftOf(member, requester)))
    return showRefusal(context, request, dialogRefusal);

  // A member's own failback may be asking for a deletion, so a wave's dialog does not offer its approval.
  const separateRequests = others.filter(
    (one) => !isWaveRequest(group) && one.request.group?.name !== group.name && isAwaitingSender(context, request, one),
  );
  const updateResult = await slack.updateView(viewId, renderGroupModal(draft.value, config, reason, separateRequests));
  if (!updateResult.ok) await showRefusal(context, request, dialogRefusal);
}
