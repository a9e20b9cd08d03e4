import { hasQuorum } from '../../../core/approvals/gate.ts';
import type { EventData } from '../../../core/events/events.ts';
import { SELF_TEST_TIMEOUT_S } from '../../../core/operation/self-test.ts';
import type { StepInput, StepResult } from '../../../core/runner/protocol.ts';
import type { StepDependencies } from '../../runner/dependencies.ts';
import { endOperation, requireOperation } from '../../runner/step-events.ts';

const POLL_INTERVAL_S = 5;

/** The self-test's last step. It succeeds only when Slack has taken its message, and an edit of it. */
export async function confirm(input: StepInput, deps: StepDependencies): Promise<StepResult> {
  const operation = await requireOperation(deps, input.operation);
  if (operation.ended !== undefined) return { status: 'done', wait_s: 1 };
  if (!hasQuorum(deps.config, operation)) return { status: 'stop', wait_s: 1 };
  const viewRecords = await deps.ledger.read(deps.ledger.view(operation.id));
  const isPosted = viewRecords.some((record) => record.event.type === 'message-posted');
  // In a self-test, `notify` records `thread-told` only after it has edited the message.
  const isEdited = viewRecords.some((record) => record.event.type === 'thread-told');
  const approvedAt = operation.rounds.at(-1)?.decision?.at ?? operation.request.draftedAt;
  const waited_s = (deps.getNow_ms() - Date.parse(approvedAt)) / 1000;
  if (!isEdited && waited_s < SELF_TEST_TIMEOUT_S) return { status: 'again', wait_s: POLL_INTERVAL_S };
  const endData: EventData['operation-ended'] = isEdited
    ? { outcome: 'succeeded', why: 'request, ledger, state machine, approval and message: all of them work' }
    : {
        outcome: 'failed',
        why: isPosted
          ? `no edit of its message in Slack after ${Math.round(waited_s)} s, so a request would get no Approve button: the log of notify says why`
          : `no message in Slack after ${Math.round(waited_s)} s: notify does not run, or Slack does not take it`,
      };
  await endOperation(deps, operation.id, 'confirm', endData);
  return { status: 'done', wait_s: 1 };
}
