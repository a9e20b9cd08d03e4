import { isApprovedByMuster } from '../../operation/armed.ts';
import { getCurrentRound, type Operation } from '../../operation/operation.ts';
import { formatBold, type Message, quoteText, SLACK_LIMITS, section, truncateMrkdwn } from '../../wording/block-kit.ts';
import { toMessage } from '../../wording/message.ts';

export const formatPageFailure = (reason: string): string =>
  formatBold(`No one was paged: ${quoteText(reason, 300).replace(/\.$/, '')}. Phone the approvers.`);

/** Keeps only the error's code, because a request has room for one more row. */
const formatShortPageFailure = (error: string): string =>
  formatPageFailure(`SNS failed (${error.split(':')[0]?.slice(0, 40)})`);

/** Returns the line about an operation's failed page, for as long as people still need that page. */
export function listPageFailureLines(operation: Operation): readonly string[] {
  const { abort, ended, pageFailure, steps } = operation;
  if (pageFailure === undefined || (ended ?? abort) !== undefined) return [];
  const { error, round, step } = pageFailure;
  const isAnswered =
    round !== undefined && getCurrentRound(operation)?.decision !== undefined && !isApprovedByMuster(operation);
  return isAnswered || (step !== undefined && steps.get(step)?.status === 'done')
    ? []
    : [formatShortPageFailure(error)];
}

/** Adds the line about a failed page to an alert. It comes after the buttons, which must stay on a phone's first screen. */
export function withPageFailure(alert: Message, error: string | undefined): Message {
  if (error === undefined) return alert;
  const line = toMessage([section(formatShortPageFailure(error))]);
  const index = alert.blocks.findLastIndex(({ type }) => type !== 'context') + 1;
  return {
    text: `${truncateMrkdwn(alert.text, SLACK_LIMITS.text - line.text.length - 1)} ${line.text}`,
    blocks: alert.blocks.toSpliced(index, 0, ...line.blocks),
  };
}
