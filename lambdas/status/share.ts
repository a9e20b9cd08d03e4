import { checkRole, findIdentity } from '../../core/base/people.ts';
import { formatRefusal } from '../../core/base/refusals.ts';
import { findWaves } from '../../core/config/groups.ts';
import { formatPersonName } from '../../core/slack/messages/state.ts';
import { type QueryResult, renderAnswerBlocks } from '../../core/slack/query-result.ts';
import { SHARE_STATUS_ACTION } from '../../core/status/buttons.ts';
import type { StatusData } from '../../core/status/data.ts';
import { isAwaitingVerdict } from '../../core/status/headline.ts';
import { context as contextBlock, escapeProse } from '../../core/wording/block-kit.ts';
import { formatSlackTime, replaceSlackDatesWithUtc } from '../../core/wording/text.ts';
import type { RequestContext } from '../slack/context.ts';
import type { ActionPayload } from '../slack/slack-payloads.ts';
import { queryStatus } from './status.ts';

/**
 * Posts the status publicly in the channel where the button was pressed. From a direct message, posts it in Muster's
 * channel. Reads the status again, because the button may be hours old.
 */
export async function shareStatus(context: RequestContext, action: ActionPayload): Promise<void> {
  const { config, slack } = context;
  const { application, responseUrl = '' } = action;
  const tell = async (text: string): Promise<void> => void (await slack.respond(responseUrl, text));
  const person = checkRole(config, 'listed', findIdentity(config, action.user));
  if (!person.ok) return tell(escapeProse(formatRefusal(person.failure)));
  if (application !== undefined && !Object.hasOwn(config.applications, application) && !findWaves(config, application))
    return tell(`Nothing was shared: muster.yaml no longer has ${application}. Type \`/dr status\`.`);
  const { blocks, buttons = [], data, slackText, text } = await readConfirmedStatus(context, application);
  const shownText = slackText ?? text;
  // A board's own blocks end with the time of its check.
  const footer = `Shared by ${formatPersonName(config, person.value.id)}.${blocks ? '' : ` Checked at ${formatSlackTime(data.at)}.`}`;
  const otherButtons = buttons.filter(({ action_id }) => action_id !== SHARE_STATUS_ACTION);
  const message = {
    text: replaceSlackDatesWithUtc(shownText),
    blocks: [...renderAnswerBlocks(shownText, otherButtons, blocks), contextBlock(footer)],
  };
  // The id of a direct conversation begins with D (https://docs.slack.dev/apis/web-api/using-the-conversations-api).
  const isDirect = action.channel === '' || action.channel.startsWith('D');
  const channel = isDirect ? config.slack.channel : action.channel;
  const result = await slack.postMessage(channel, message, { dedupeKey: action.clickDedupeKey });
  if (result.ok) return isDirect ? tell(`Shared in <#${channel}>.`) : undefined;
  return tell(
    result.failure.kind === 'rejected'
      ? `Nothing was shared: Slack does not let Muster post there (${escapeProse(result.failure.code)}). Invite it with \`/invite @Muster\`, and press the button again.`
      : 'Slack did not confirm the message. If the channel does not show it, press the button again.',
  );
}

/** Returns the first confirmed status. A shared status is posted only once, so it must not rest on a single timeout. */
async function readConfirmedStatus(
  context: RequestContext,
  application: string | undefined,
): Promise<QueryResult<StatusData>> {
  let newest: QueryResult<StatusData> | undefined;
  for await (const result of queryStatus(context, { name: 'status', application })) {
    newest = result;
    if (!result.data.applications.some(isAwaitingVerdict)) break;
  }
  if (newest === undefined) throw new Error('the status query gave no answer');
  return newest;
}
