import { checkRole, findIdentity } from '../../../core/base/people.ts';
import { type Refusal, refuse } from '../../../core/base/refusals.ts';
import type { CommandSpec } from '../../../core/slack/commands.ts';
import type { SubmissionResponse } from '../../../core/slack/inbound.ts';
import { renderDraftModal } from '../../../core/slack/messages/draft-modal.ts';
import { parseLockOverride } from '../../../core/slack/messages/locks.ts';
import { getMethodBlockId } from '../../../core/slack/messages/modals.ts';
import { loadOperation } from '../../engine/ledger.ts';
import { requestOperation } from '../../operations/request.ts';
import { checkApproverGroup, identifyPerson, type RequestContext } from '../context.ts';
import type { SubmissionPayload } from '../slack-payloads.ts';
import { toFieldError } from './modals.ts';

/** Handles the submitted dialog of a plan, from Slack or the command line. `spec` is the command of the dialog. */
export async function submitPlan(
  context: RequestContext,
  spec: CommandSpec,
  { user, ids, values }: SubmissionPayload,
  now_ms: number,
): Promise<SubmissionResponse> {
  // A rehearsal asks for no region.
  const reject = (refusal: Refusal, blockId = 'region' in values ? 'region' : 'reason') =>
    toFieldError(blockId, refusal);
  const roleResult = checkRole(context.config, 'listed', findIdentity(context.config, user));
  if (!roleResult.ok) return reject(roleResult.failure);
  const [operation, personResult, groupRefusal] = await Promise.all([
    ids && loadOperation(context.ledger, ids.operation),
    // The requester needs the command's role. Commands for `anyone` have no plan.
    identifyPerson(context, user, spec.role === 'approver' ? 'approver' : 'listed'),
    checkApproverGroup(context, user),
  ]);
  if (!personResult.ok) return reject(personResult.failure);
  if (operation === undefined) {
    const why = 'its plan is not in the ledger';
    return reject(refuse('draft-gone', { why, command: spec.name, application: '<application>' }));
  }
  const { region = '', reason = '' } = values;
  const [methodBlockId, lockOverride] = [getMethodBlockId(operation.request.revision), parseLockOverride(values)];
  const shownRevision = ids?.isChecking ? null : (ids?.shown ?? 0);
  const input = {
    requester: personResult.value.id,
    shownRevision,
    region,
    reason,
    choice: values[methodBlockId],
    override: lockOverride,
  };
  // People outside the Slack group may request a move, but others must approve it.
  const result = await requestOperation(
    context,
    operation,
    { ...input, notCountedReason: groupRefusal?.sentence },
    now_ms,
  );
  if (result.kind === 'started') return null;
  if (result.kind === 'refused') {
    const blockIdByField = {
      region: 'region',
      reason: 'reason',
      choice: methodBlockId,
      override: lockOverride?.blockId,
    };
    return reject(result.refusal, result.field && blockIdByField[result.field]);
  }
  const [now, isTerminal] = [new Date(now_ms).toISOString(), context.terminal !== undefined];
  const view = renderDraftModal(operation, context.config, now, reason, result.locks, isTerminal);
  return { response_action: 'update', view };
}
