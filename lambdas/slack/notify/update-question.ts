import type { LedgerRecord } from '../../../core/events/events.ts';
import { renderPauseReply } from '../../../core/slack/messages/pause-reply.ts';
import { renderRoundReply } from '../../../core/slack/messages/question.ts';
import { logError } from '../../base/log.ts';
import { SlackCallError } from './call-errors.ts';
import type { OpenQuestion, OperationSnapshot, PublishDependencies } from './publish-context.ts';
import { sendWithSimplerFallback } from './send-simplified.ts';

export function listOpenQuestions(viewRecords: readonly LedgerRecord[]): readonly OpenQuestion[] {
  const closedTs = viewRecords.flatMap(({ event }) => (event.type === 'question-closed' ? [event.data.ts] : []));
  return viewRecords.flatMap(({ event }) =>
    event.type === 'question-posted' && !closedTs.includes(event.data.ts) ? [event.data] : [],
  );
}

export async function recordQuestion(
  { ledger }: PublishDependencies,
  id: string,
  question: OpenQuestion,
): Promise<void> {
  await ledger.append(ledger.view(id), (records) =>
    records.some(({ event }) => event.type === 'question-posted' && event.data.ts === question.ts)
      ? undefined
      : { type: 'question-posted', by: 'muster', data: question },
  );
}

/**
 * Updates the thread replies that hold open questions of one kind. An approval reply shows buttons while its round is
 * open, and the decision afterwards.
 */
export async function updateQuestions(
  deps: PublishDependencies,
  { operation, openQuestions }: OperationSnapshot,
  kind: 'approval' | 'pause',
): Promise<void> {
  const { ledger, slack, config } = deps;
  for (const { round, pause, ...messageRef } of openQuestions) {
    if ((pause !== undefined) !== (kind === 'pause')) continue;
    const now = new Date(deps.getNow_ms()).toISOString();
    const { message, isOpen } =
      pause === undefined
        ? renderRoundReply(operation, round, config, now)
        : renderPauseReply(operation, pause, config, now);
    if (message === undefined) continue;
    const result = await sendWithSimplerFallback(message, (version) => slack.updateMessage(messageRef, version));
    if (!result.ok) {
      if (result.failure.kind !== 'rejected') throw new SlackCallError('update a question', result.failure);
      // The rejection is permanent, so only log it. The root message has the same buttons.
      logError(`a question of ${operation.id} is out of date: ${result.failure.why}`);
    }
    if (isOpen && result.ok) continue;
    await ledger.append(ledger.view(operation.id), (records) =>
      listOpenQuestions(records).some(({ ts }) => ts === messageRef.ts)
        ? { type: 'question-closed', by: 'muster', data: { ts: messageRef.ts } }
        : undefined,
    );
  }
}
