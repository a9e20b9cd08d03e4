import type { MessageEvent } from '../../core/slack/events.ts';
import { renderAnswerBlocks } from '../../core/slack/query-result.ts';
import type { Block } from '../../core/wording/block-kit.ts';
import type { RequestContext } from './context.ts';
import type { SlackResult } from './slack.ts';

/**
 * Returns a context whose `slack.respond` replies to the user's message, because a Slack event has no response URL. In
 * a channel the reply is ephemeral, because guests may be present. `notice` is prepended to each reply.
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

/** Slack redelivers an event within minutes, so remembering the newest ids is enough to detect duplicates. */
const MAX_REMEMBERED_EVENTS = 200;
const answeredEventIds = new Set<string>();

/**
 * Answers an event unless this execution environment has already done so. Another environment may answer a mention
 * again, which only repeats an ephemeral reply. Replies to direct messages have their own dedupe key.
 */
export async function answerOnce({ id }: MessageEvent, answer: () => Promise<void>): Promise<void> {
  if (answeredEventIds.has(id)) return;
  await answer();
  const [oldestId = ''] = answeredEventIds;
  if (answeredEventIds.size >= MAX_REMEMBERED_EVENTS) answeredEventIds.delete(oldestId);
  answeredEventIds.add(id);
}
