import type { EventData, LedgerEvent } from '../../core/events/events.ts';
import type { Message } from '../../core/wording/block-kit.ts';
import { toMessage } from '../../core/wording/message.ts';
import { SlackCallError } from '../slack/notify/call-errors.ts';
import type { PublishDependencies } from '../slack/notify/publish-context.ts';
import { POST_INTERVAL_MS } from '../slack/notify/update-thread.ts';
import type { MessageRef } from '../slack/slack.ts';

export type GroupQuestion = NonNullable<EventData['group-notified']['question']>;

/**
 * Posts a question with its buttons as a broadcast reply, so that Slack sends notifications. `closedText` replaces it
 * once the question is closed. Returns undefined if Slack rejects the post permanently.
 */
export async function askInThread(
  { slack, sleep }: PublishDependencies,
  root: MessageRef,
  blocks: Message['blocks'],
  closedText: string,
  dedupeKey: string,
): Promise<GroupQuestion | undefined> {
  await sleep(POST_INTERVAL_MS);
  const result = await slack.postMessage(root.channel, toMessage(blocks), {
    threadTs: root.ts,
    isBroadcast: true,
    dedupeKey,
  });
  if (result.ok) return { ...result.value, text: closedText };
  if (result.failure.kind !== 'rejected') throw new SlackCallError('write in the thread', result.failure);
  return undefined;
}

/**
 * Closes the questions that have none of the `openKeys`, which removes their buttons. Updates open questions to
 * `newBlocks`, which is set if the group's message has changed. `id` is the operation id of the group's first member.
 */
export async function updateGroupQuestions(
  { slack, ledger }: PublishDependencies,
  id: string,
  viewEvents: readonly LedgerEvent[],
  openKeys: readonly string[],
  newBlocks: Message['blocks'] | undefined,
): Promise<void> {
  const closedTs = viewEvents.flatMap(({ type, data }) => (type === 'question-closed' ? [data.ts] : []));
  for (const { type, data } of viewEvents) {
    if (type !== 'group-notified' || data.question === undefined || closedTs.includes(data.question.ts)) continue;
    const { text, ...messageRef } = data.question;
    const isOpen = data.keys.some((key) => openKeys.includes(key));
    const message = isOpen
      ? newBlocks && toMessage(newBlocks)
      : { text: `*This question is closed.* ${text}`, blocks: [] };
    if (message === undefined) continue;
    const result = await slack.updateMessage(messageRef, message);
    if (!result.ok && result.failure.kind !== 'rejected') throw new SlackCallError('update a question', result.failure);
    if (isOpen) continue;
    await ledger.append(ledger.view(id), () => ({
      type: 'question-closed',
      by: 'muster',
      data: { ts: messageRef.ts },
    }));
  }
}
