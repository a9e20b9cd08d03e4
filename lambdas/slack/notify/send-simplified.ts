import { type Message, toPlainMessage } from '../../../core/engine/format/block-kit.ts';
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
  const versions = [message, toPlainMessage(message), { text: message.text.slice(0, 3_000), blocks: [] }];
  let lastResult: SlackResult<T> | undefined;
  for (const version of versions) {
    lastResult = await send(version);
    if (lastResult.ok || lastResult.failure.kind !== 'rejected' || !BLOCK_ERROR_CODES.includes(lastResult.failure.code))
      return lastResult;
    logError(`Slack refused the blocks: ${lastResult.failure.code} ${lastResult.failure.why}`);
  }
  return lastResult ?? (await send(message));
}
