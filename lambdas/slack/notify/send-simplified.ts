import { type Message, toFallbackMessage } from '../../../core/wording/block-kit.ts';
import { logError } from '../../base/log.ts';
import type { SlackResult } from '../slack.ts';

const BLOCK_ERROR_CODES = [
  'invalid_blocks',
  'invalid_blocks_format',
  'msg_blocks_too_long',
  'msg_too_long',
  'too_many_blocks',
];

/** Simplifies a message until Slack accepts it: first with plain sections, and then as text alone. */
export async function sendWithSimplerFallback<T>(
  message: Message,
  send: (message: Message) => Promise<SlackResult<T>>,
): Promise<SlackResult<T>> {
  const versions = [message, toFallbackMessage(message), { text: message.text.slice(0, 3_000), blocks: [] }];
  let result: SlackResult<T> | undefined;
  for (const version of versions) {
    result = await send(version);
    if (result.ok || result.failure.kind !== 'rejected' || !BLOCK_ERROR_CODES.includes(result.failure.code))
      return result;
    logError(`Slack refused the blocks: ${result.failure.code} ${result.failure.why}`);
  }
  return result ?? (await send(message));
}
