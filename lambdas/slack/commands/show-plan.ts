import { isSameRequest } from '../../../core/approvals/same-request.ts';
import type { OperationKind } from '../../../core/base/kinds.ts';
import { formatRefusal, type Refusal, refuse } from '../../../core/base/refusals.ts';
import type { LedgerRecord } from '../../../core/events/events.ts';
import { getRepeatCommandParts } from '../../../core/plan/live-drill.ts';
import type { CommandName, CommandOf } from '../../../core/slack/commands.ts';
import { renderDraftModal } from '../../../core/slack/messages/draft-modal.ts';
import { escapeEntities } from '../../../core/wording/block-kit.ts';
import { planOperation, recordDraft } from '../../flows/draft.ts';
import { findLockHolder, isBusyRefusal } from '../../flows/operation-lock.ts';
import { loadActiveLocks } from '../../flows/person-locks.ts';
import { isDraftOf } from '../../flows/request.ts';
import { loadOperation } from '../../ledger/ledger.ts';
import { createOperationId } from '../../ledger/operation-id.ts';
import { showJoin } from '../approve/join.ts';
import type { RequestContext } from '../context.ts';
import { type CommandRequest, requirePerson } from './handler.ts';
import { respondPrivately, showRefusal } from './respond.ts';

/**
 * Shows a command's plan in its dialog, and checks home again while the requester reads. Only submitting the dialog
 * starts the operation (submit-plan.ts). For a live drill, `kind` is the kind of its move. If the same operation is
 * already requested, shows that request instead.
 */
export async function showPlan(
  context: RequestContext,
  { name, application, reason }: CommandOf<OperationKind & CommandName>,
  request: CommandRequest,
  kind: OperationKind = name,
): Promise<void> {
  const { config, ledger, slack } = context;
  const { payload, viewId } = request;
  const requester = requirePerson(request).id;
  const id = createOperationId(`${kind}-${application}`, Number(request.inbound.signed.timestamp), payload.triggerId);
  const refuseCommand = (refusal: Refusal): Promise<void> => showRefusal(context, request, refusal);

  const [firstRecord] = await ledger.read(ledger.op(id));
  if (firstRecord !== undefined) {
    if (isSameCommand(firstRecord, viewId)) return;
    return refuseCommand(refuse('not-started', { why: 'another command of this minute has the same id', application }));
  }

  const planResult = await planOperation(context, {
    id,
    kind,
    application,
    requester,
    reason,
    isLiveDrill: kind !== name,
  });
  if (!planResult.ok) {
    const holder = isBusyRefusal(planResult.failure) ? await findLockHolder(context, application) : undefined;
    return holder !== undefined && isSameRequest(holder, kind, kind !== name)
      ? showJoin(context, request, [holder])
      : refuseCommand(planResult.failure);
  }

  const notOpenedRefusal = refuse('dialog-not-opened', getRepeatCommandParts(planResult.value.draft.choices[0].plan));
  if (viewId === undefined) return refuseCommand(notOpenedRefusal);
  await recordDraft(context, id, { ...planResult.value.draft, requester, requesterSlack: payload.user, viewId });

  const tryShowDraft = async (): Promise<'shown' | 'closed' | 'failed'> => {
    const [operation, locks] = await Promise.all([loadOperation(ledger, id), loadActiveLocks(ledger, application)]);
    if (operation === undefined || !isDraftOf(operation, requester)) return 'failed';
    const [now, isTerminal] = [new Date().toISOString(), context.terminal !== undefined];
    const result = await slack.updateView(viewId, renderDraftModal(operation, config, now, reason, locks, isTerminal));
    return result.ok ? (result.value ?? 'shown') : 'failed';
  };
  const outcome = await tryShowDraft();
  if (outcome === 'failed') return respondPrivately(context, request, escapeEntities(formatRefusal(notOpenedRefusal)));
  if (outcome === 'closed') return;

  // Update the dialog only if the plan changes, because the requester may be reading or typing.
  const refusal = await planResult.value.recheck(tryShowDraft);
  if (refusal !== undefined) await refuseCommand(refusal);
}

/**
 * Returns whether the ledger event came from this same command. A replay or duplicate delivery has no dialog, or the
 * same dialog. A different dialog means that another command got the same operation id by chance.
 */
function isSameCommand({ event }: LedgerRecord, viewId: string | undefined): boolean {
  const draftViewId = event.type === 'operation-drafted' ? (event.data.viewId ?? undefined) : viewId;
  return viewId === undefined || viewId === draftViewId;
}
