import { createVotingContext } from '../../../core/approvals/quorum.ts';
import { evaluateVote } from '../../../core/approvals/votes.ts';
import { findKindTraits } from '../../../core/base/kinds.ts';
import { formatRefusal, refuse } from '../../../core/base/refusals.ts';
import { isApproval } from '../../../core/operation/folds/rounds.ts';
import { getCurrentRound } from '../../../core/operation/operation.ts';
import { needsConfirmationModal } from '../../../core/slack/inbound.ts';
import {
  type formatQuorumNote,
  renderApprovalModal,
  renderPauseDecisionModal,
} from '../../../core/slack/messages/confirm.ts';
import { renderRefusalModal } from '../../../core/slack/messages/view.ts';
import { escapeEntities, type ModalView } from '../../../core/wording/block-kit.ts';
import { loadOperation } from '../../ledger/ledger.ts';
import { checkAccountWithSlack, checkApproverGroup, type RequestContext } from '../context.ts';
import type { ActionPayload } from '../slack-payloads.ts';

/** The parts of a button's press that its confirmation needs. A typed command can take its place (vote-command.ts). */
export type ButtonPress = Pick<ActionPayload, 'actionId' | 'ids' | 'user' | 'channel' | 'responseUrl'>;

/**
 * Opens the confirmation dialog for Approve, Retry or Skip. The button press itself is never a vote. The dialog is
 * built from the ledger, and only the dialog contains the nonce that a vote needs. A user who may not vote sees the
 * reason instead.
 */
export async function showConfirmation(
  context: RequestContext,
  press: ButtonPress,
  viewId: string | undefined,
  loadView = loadConfirmationModal,
): Promise<void> {
  const view = await loadView(context, press);
  const updateResult = viewId === undefined ? { ok: false } : await context.slack.updateView(viewId, view);
  if (updateResult.ok) return;
  const commandTarget = press.ids?.operation ?? '<application>';
  const text = escapeEntities(formatRefusal(refuse('confirmation-not-opened', { application: commandTarget })));
  const respondResult =
    press.responseUrl === undefined ? undefined : await context.slack.respond(press.responseUrl, text);
  if (respondResult?.ok !== true) await context.slack.postEphemeral(press.channel, press.user, text);
}

export async function loadConfirmationModal(
  context: RequestContext,
  { actionId, ids, user }: Pick<ButtonPress, 'actionId' | 'ids' | 'user'>,
  formatNote?: typeof formatQuorumNote,
): Promise<ModalView> {
  const { config, ledger } = context;
  if (ids === undefined || !needsConfirmationModal(actionId)) return renderRefusalModal(refuse('button-unknown'));
  const operation = findKindTraits(ids.operation)?.isInternal ? undefined : await loadOperation(ledger, ids.operation);
  if (operation === undefined)
    return renderRefusalModal(refuse('unknown-operation', { word: ids.operation.slice(0, 60) }));
  const now = new Date().toISOString();
  const stepState = ids.step === undefined ? undefined : operation.steps.get(ids.step);
  const voteRequest = {
    slackUser: user,
    choice: actionId,
    round: ids.round ?? 0,
    // Evaluate the press with a valid nonce, so that the user learns of any other refusal before reading the plan.
    nonce: isApproval(actionId) ? getCurrentRound(operation)?.nonce : stepState?.pause?.nonce,
    step: ids.step,
    reason: undefined,
  } as const;
  const verdict = evaluateVote(createVotingContext(config, operation), voteRequest, now);
  if (!verdict.accepted) return renderRefusalModal(verdict.refusal);
  const identityRefusal = (await checkAccountWithSlack(context, user)) ?? (await checkApproverGroup(context, user));
  if (identityRefusal !== undefined) return renderRefusalModal(identityRefusal);
  const isApprovingAlone = actionId === 'approve-alone';
  return actionId === 'approve' || isApprovingAlone || stepState === undefined
    ? renderApprovalModal(operation, config, now, isApprovingAlone, formatNote, context.terminal !== undefined)
    : renderPauseDecisionModal(operation, stepState, actionId, now);
}

export type LoadConfirmation = typeof loadConfirmationModal;
