import { truncateText } from '../../base/shorten.ts';
import {
  escapeInline,
  type Message,
  quoteText,
  SLACK_LIMITS,
  section,
  truncateMrkdwn,
} from '../../wording/block-kit.ts';
import { formatSlackDateTime } from '../../wording/text.ts';

/** A command or click whose asynchronous Lambda invocation failed for good, as received by the on-failure destination. */
export interface UndeliveredRequest {
  readonly slackUser: string;
  /** The typed command (`/dr promote shop`), or the button that was pressed. */
  readonly description: string;
  /** UTC, ISO 8601: when Slack sent it. */
  readonly at: string;
  readonly operation: string | undefined;
  /** False if no invocation ever began, so that the request certainly had no effect. */
  readonly wasHandlerStarted: boolean;
  /** The function's error message. Empty if it never ran. */
  readonly error: string;
}

/** Tells the channel about a request that had no answer: who sent what and when, what it means, and what to do. */
export function renderUndeliveredMessage(request: UndeliveredRequest): Message {
  const sender = /^[UW][A-Z0-9]{1,20}$/.test(request.slackUser) ? `<@${request.slackUser}>` : 'a person';
  const text = [
    `*NOT CARRIED OUT:* ${sender} sent ${escapeInline(truncateText(request.description, 200))} at ${formatSlackDateTime(request.at)}${request.operation === undefined ? '' : ` for \`${quoteText(request.operation, 120)}\``}.`,
    request.wasHandlerStarted
      ? `Muster failed while it handled this (${quoteText(request.error, 300) || 'no reason given'}). It may have had an effect.`
      : 'Muster never started on it. Nothing was changed.',
    '*Next:* check `/dr status`, then send it again. Sent twice, it takes effect once. If that fails, use a terminal (`npx --no-install muster status`), or work by hand: docs/on-call/no-muster.md, section "Muster itself is dead".',
  ].join(' ');
  return { text: truncateMrkdwn(text, SLACK_LIMITS.text), blocks: [section(text)] };
}
