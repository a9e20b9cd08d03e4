import { isOvertakenBy } from '../../core/approvals/same-request.ts';
import { checkRole, findIdentity } from '../../core/base/people.ts';
import { formatRefusal, type Refusal, refuse } from '../../core/base/refusals.ts';
import { findGroupName, listGroupMembers } from '../../core/config/groups.ts';
import { type GroupMoveKind, getGroupMoveKind, isWaveRequest } from '../../core/events/group-request.ts';
import { OPEN_WAVE_ACTION } from '../../core/groups/failback-list.ts';
import { OVERRIDE_FIELD, renderGroupModal } from '../../core/groups/group-modals.ts';
import type { Operation } from '../../core/operation/operation.ts';
import { GROUP_MODAL, type SubmissionResponse } from '../../core/slack/inbound.ts';
import { isAwaitingApprovalOf } from '../../core/slack/messages/join.ts';
import { OPEN_GROUP_ACTION } from '../../core/watch/watch-message.ts';
import { checkRequest, isDraftOf, isFromDraftDialog, requestOperation } from '../flows/request.ts';
import { loadJoinView } from '../slack/approve/join.ts';
import { type FeatureModal, type FindFeatureModal, toFieldError, toFinalError } from '../slack/commands/modals.ts';
import { checkApproverGroup, identifyPerson, type RequestContext } from '../slack/context.ts';
import { runAllToEnd } from './concurrency.ts';
import { loadGroupDraft } from './draft.ts';
import { claimGroupOrFindRival, loadOtherRequests } from './other-requests.ts';
import { loadGroupVoteModal } from './vote.ts';

/** Requests each operation of the group. All input is checked first, so that a typing error starts none. */
const submitGroup: FeatureModal['submit'] = async (context, { user, ids, values }, now_ms) => {
  const { config } = context;
  const { region = '', reason = '', [OVERRIDE_FIELD]: overrideReason = '' } = values;
  const toError = (refusal: Refusal, block?: string) =>
    block === undefined ? toFinalError(context, 'region', refusal) : toFieldError(block, refusal);

  const groupName = findGroupName(config, ids?.operation);
  const roleCheck = checkRole(config, 'listed', findIdentity(config, user));
  if (!roleCheck.ok) return toError(roleCheck.failure);
  if (ids === undefined || groupName === undefined) return toError(refuse('button-unknown'));
  if (ids.isChecking) return toError(refuse('seen-once'));

  const [draft, person, approverRefusal, otherRequests] = await Promise.all([
    loadGroupDraft(context, ids.operation, groupName),
    identifyPerson(context, user, 'listed'),
    checkApproverGroup(context, user),
    loadOtherRequests(context, { id: ids.operation, members: listGroupMembers(config, ids.operation) }),
  ]);
  if (!person.ok) return toError(person.failure);
  if (!draft.ok) return toError(draft.failure);

  const join = async (operations: readonly Operation[]): Promise<SubmissionResponse> => ({
    response_action: 'update',
    view: await loadJoinView(context, { user, operations, loadGroupConfirmation: loadGroupVoteModal }),
  });
  const { members } = draft.value;
  const kind = getGroupMoveKind(draft.value.group);
  const draftGoneRefusal = refuse('draft-gone', {
    why: 'its plans are too old, or over',
    command: kind,
    application: groupName,
  });
  // The fingerprint proves nothing about the sender, because a wrong one is answered with the right one.
  const isOwnDialog =
    members.every((member) => isDraftOf(member, person.value.id)) &&
    members.some((member) => isFromDraftDialog(member, ids.draftNonce));
  if (!isOwnDialog) return toError(draftGoneRefusal);

  // If this request has already begun, the submission is a retry. It finishes the request, and joins no other.
  const isBegun = members.some(({ request }) => request.requestedAt !== undefined);
  const rivals = isBegun ? [] : otherRequests.filter((other) => members.some((member) => isOvertakenBy(member, other)));
  const groupRivals = rivals.filter(({ request }) => request.group?.name === groupName);
  if (groupRivals.length > 0) return join(groupRivals);
  if (rivals.length === members.length) return join(rivals);

  if (draft.value.fingerprint !== ids.nonce)
    return { response_action: 'update', view: renderGroupModal(draft.value, config, reason) };

  const sharedInput = {
    requester: person.value.id,
    region,
    reason,
    notCountedReason: approverRefusal?.sentence,
    group: draft.value.group,
  };
  const requests = draft.value.members.flatMap((member, index) => {
    const override = { seq: draft.value.locksByMember[index]?.at(-1)?.seq ?? 0, reason: overrideReason.trim() };
    return member.ended
      ? []
      : [{ member, input: { ...sharedInput, shownRevision: member.request.revision, override } }];
  });

  const problem = requests.map(({ member, input }) => checkRequest(config, member, input, now_ms)).find(Boolean);
  if (requests.length === 0 || problem?.refusal.code === 'draft-gone') return toError(draftGoneRefusal);
  if (problem !== undefined)
    return toError(problem.refusal, problem.field && (problem.field === 'reason' ? 'reason' : 'region'));
  if (draft.value.locksByMember.flat().length > 0 && overrideReason.trim() === '')
    return toError(refuse('reason-missing'), OVERRIDE_FIELD);

  const freeMembers = members.filter(
    (member) => !member.ended && !rivals.some((rival) => rival.request.requestedAt && isOvertakenBy(member, rival)),
  );
  const fasterMember = isBegun ? undefined : await claimGroupOrFindRival(context, draft.value, freeMembers);
  if (fasterMember !== undefined) return join([fasterMember]);

  const refusals = await runAllToEnd(requests, async ({ member, input }) => {
    const result = await requestOperation(context, member, input, now_ms);
    if (result.kind === 'started') return undefined;
    const why = 'it was locked a moment ago';
    const refusal =
      result.kind === 'refused' ? result.refusal : refuse('not-started', { why, application: member.application });
    await recordNotStarted(context, member, refusal);
    return refusal;
  });
  if (!refusals.includes(undefined)) return toError(refusals[0] ?? draftGoneRefusal);
  // A wave's dialog lies on the group's list, which would still say that nothing has started.
  if (isWaveRequest(draft.value.group)) return { response_action: 'clear' };

  // Some members may have been requested separately by other people. Offer the requester to approve those too, because
  // the whole group should move.
  const now = new Date(now_ms).toISOString();
  const separateRequests = otherRequests.filter(
    (one) => one.request.group === undefined && isAwaitingApprovalOf(one, person.value.id, config, now),
  );
  return context.terminal === undefined && separateRequests.length > 0 ? join(separateRequests) : null;
};

/**
 * Ends a member's draft as refused, for example because another request took its lock first. The group's message shows
 * the reason, and the other members continue.
 */
async function recordNotStarted({ ledger }: RequestContext, { id, request }: Operation, refusal: Refusal) {
  await ledger.append(ledger.op(id), (records) =>
    records.some(({ event }) => event.type === 'operation-requested' || event.type === 'operation-ended')
      ? undefined
      : { type: 'operation-ended', by: request.requester, data: { outcome: 'refused', why: formatRefusal(refusal) } },
  );
}

const createGroupModal = (kind: GroupMoveKind): FeatureModal => ({
  open: (_, { application }) =>
    Promise.resolve(application === undefined ? `/dr help ${kind}` : `/dr ${kind} ${application}`),
  submit: submitGroup,
});

/** An outage alert's button runs `/dr promote GROUP`, and a wave's button `/dr failback GROUP`. */
export const findGroupModal: FindFeatureModal = (modalOrActionId) => {
  if (modalOrActionId === OPEN_WAVE_ACTION) return createGroupModal('failback');
  return [GROUP_MODAL, OPEN_GROUP_ACTION].includes(modalOrActionId) ? createGroupModal('promote') : undefined;
};
