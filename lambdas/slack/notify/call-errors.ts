import { findChannelProblem } from '../channel-access.ts';
import type { SlackFailure } from '../slack.ts';

/** Slack did not do what Muster asked. Thrown so that the stream mapping retries. */
export class SlackCallError extends Error {
  readonly failure: SlackFailure;
  constructor(action: string, failure: SlackFailure) {
    const why = failure.kind === 'rate-limited' ? `try again in ${failure.retry_s} s` : failure.why;
    super(`Slack did not ${action}: ${failure.kind}, ${why}`);
    this.name = 'SlackCallError';
    this.failure = failure;
  }
}

/**
 * Returns whether a message can no longer be updated, so that Muster posts a new one.
 * https://docs.slack.dev/reference/methods/chat.update
 */
export const isMessageUneditable = (failure: SlackFailure): boolean =>
  findChannelProblem(failure) !== undefined || (failure.kind === 'rejected' && failure.code === 'message_not_found');
