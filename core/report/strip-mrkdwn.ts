import { BOLD_PATTERN, unescapeMrkdwn } from '../wording/block-kit.ts';

/** Converts Slack's mrkdwn to plain text. People read a report outside Slack, so dates are in UTC. */
export const stripMrkdwn = (mrkdwn: string): string =>
  unescapeMrkdwn(
    mrkdwn
      .replace(/<!date\^[^|>]*\|([^>]*)>/g, '$1')
      .replace(BOLD_PATTERN, '$1')
      .replaceAll('`', ''),
  )
    .replace(/\s+/g, ' ')
    .trim();
