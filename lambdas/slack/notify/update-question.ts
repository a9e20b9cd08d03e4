import type { LedgerRecord } from '../../../core/engine/ledger.ts';
import { renderApprovalRequest } from '../../../core/slack/messages/question.ts';
import { logError } from '../../base/log.ts';
import type { OpenQuestion, OperationSnapshot, PublishDependencies } from './publish-context.ts';
import { SlackRefusal } from './refusal.ts';
import { sendWithFallback } from './send-simplified.ts';

export function listOpenQuestions(view: readonly LedgerRecord[]): readonly OpenQuestion[] {
  const closed = view.flatMap(({ event }) => (event.type === 'question-closed' ? [event.data.ts] : []));
  return view.flatMap(({ event }) =>
    event.type === 'question-posted' && !closed.includes(event.data.ts) ? [event.data] : [],
  );
}

export async function recordQuestion({ ledger }: PublishDependencies, id: string, data: OpenQuestion): Promise<void> {
  await ledger.append(ledger.view(id), (view) =>
    view.some(({ event }) => event.type === 'question-posted' && event.data.ts === data.ts)
      ? undefined
      : { type: 'question-posted', by: 'muster', data },
  );
}

/** Draws each open question again: with its buttons while people are asked, and then once with the decision. */
export async function updateQuestions(
  deps: PublishDependencies,
  { operation, questions }: OperationSnapshot,
): Promise<void> {
  const { ledger, slack, config } = deps;
  for (const { round, ...messageRef } of questions) {
    const { message, isOpen } = renderApprovalRequest(operation, round, config, new Date(deps.now()).toISOString());
    const updated = await sendWithFallback(message, (simplified) => slack.update(messageRef, simplified));
    if (!updated.ok) {
      if (updated.failure.kind !== 'rejected') throw new SlackRefusal('update a question', updated.failure);
      // Slack will not accept it later either, and the root message has the same buttons.
      logError(`a question of ${operation.id} is out of date: ${updated.failure.why}`);
    }
    if (isOpen && updated.ok) continue;
    await ledger.append(ledger.view(operation.id), (view) =>
      listOpenQuestions(view).some(({ ts }) => ts === messageRef.ts)
        ? { type: 'question-closed', by: 'muster', data: { ts: messageRef.ts } }
        : undefined,
    );
  }
}
