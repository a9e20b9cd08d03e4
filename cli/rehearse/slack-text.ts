import { removeControlCharacters } from '../../client/layout.ts';
import type { Config } from '../../core/base/config/schema.ts';
import { stripBold, unescapeMrkdwn } from '../../core/wording/block-kit.ts';
import { replaceSlackDatesWithUtc } from '../../core/wording/text.ts';

/** Returns the name that muster.yaml has for a Slack user, or the id if it has none. */
export const getPersonName = (slackId: string, people: Config['people']): string =>
  Object.values(people).find(({ slack }) => slack.includes(slackId))?.name ?? slackId;

/**
 * Quotes a simulated Slack message without its markup. Unlike `toTerminalText`, it keeps slash commands, because their
 * form for a terminal would act on the real deployment.
 */
export function quoteSlackText(mrkdwn: string, people: Config['people']): string {
  const text = replaceSlackDatesWithUtc(mrkdwn)
    .replace(/<@(\w+)>/g, (_, slackId: string) => `@${getPersonName(slackId, people)}`)
    .replace(/<[!#][^>]*> ?/g, '')
    .replace(/<https?:[^|>]*\|([^>]*)>/g, '$1');
  return removeControlCharacters(unescapeMrkdwn(stripBold(text)));
}
