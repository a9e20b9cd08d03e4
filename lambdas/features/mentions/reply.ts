import type { Block } from '../../../core/engine/format/block-kit.ts';
import type { MessageEvent } from '../../../core/slack/events.ts';
import { renderAnswerBlocks } from '../../../core/slack/query-result.ts';
import type { RequestContext } from '../../slack/context.ts';
import type { SlackResult } from '../../slack/slack.ts';

/**
 * Returns a context whose private answers reply to a person's message, because an event has no response URL. In a
 * channel only that person sees them: guests may read along. `notice` comes before the text.
 */
export function withReplyTo(context: RequestContext, event: MessageEvent, notice: string | undefined): RequestContext {
  const { slack } = context;
  const { channel, threadTs, user } = event;
  let replyCount = 0;
  const respond = async (_: string, answer: string, blocks: readonly Block[] = []): Promise<SlackResult<null>> => {
    const text = notice === undefined ? answer : `${notice}\n${answer}`;
    if (event.kind === 'mention') return slack.postEphemeral(channel, user, text, { blocks, threadTs });
    replyCount += 1;
    const message = { text, blocks: blocks.length > 0 ? blocks : renderAnswerBlocks(text, []) };
    const result = await slack.postMessage(channel, message, { threadTs, dedupeKey: `${event.id}/${replyCount}` });
    return result.ok ? { ok: true, value: null } : result;
  };
  return { ...context, slack: { ...slack, respond } };
}

/** Slack repeats an event within minutes, so the newest are enough. */
const MAX_REMEMBERED_EVENTS = 200;
const answeredEventIds = new Set<string>();

/**
 * Answers an event unless this execution environment has done so. Another environment may answer a mention a second
 * time, which only repeats a private answer. A direct message has one answer in any case.
 */
export async function answerOnce({ id }: MessageEvent, answer: () => Promise<void>): Promise<void> {
  if (answeredEventIds.has(id)) return;
  await answer();
  const [oldestId = ''] = answeredEventIds;
  if (answeredEventIds.size >= MAX_REMEMBERED_EVENTS) answeredEventIds.delete(oldestId);
  answeredEventIds.add(id);
}
