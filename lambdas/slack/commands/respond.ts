import { findIdentity } from '../../../core/base/people.ts';
import { formatRefusal, type Refusal } from '../../../core/base/refusals.ts';
import { renderRefusalModal } from '../../../core/slack/messages/view.ts';
import type { QueryResult } from '../../../core/slack/query-result.ts';
import { type Block, escapeProse, type Message } from '../../../core/wording/block-kit.ts';
import { logError } from '../../base/log.ts';
import type { RequestContext } from '../context.ts';
import { isViewShown } from '../slack.ts';
import type { CommandRequest } from './handler.ts';

/** Answers only the person who asked. `text` is mrkdwn, so typed words must be escaped in it. */
export async function respondPrivately(
  context: RequestContext,
  request: CommandRequest,
  text: string,
  blocks: readonly Block[] = [],
): Promise<void> {
  const { config, slack } = context;
  const { channel, responseUrl, user } = request.payload;
  // Make no Web API call for an unlisted user, so that outsiders cannot use up Slack's rate limits.
  if ((await slack.respond(responseUrl, text, blocks)).ok || findIdentity(config, user) === undefined) return;
  // Fall back to plain text, in case Slack rejected the blocks. A Home tab button has no channel, so use Muster's.
  const result = await slack.postEphemeral(channel || config.slack.channel, user, text);
  if (!result.ok) logError(`Slack took no answer for ${user}: ${JSON.stringify(result.failure)}`);
}

/** Answers like `respondPrivately`. The command line also gets the data, for `--json`. */
export async function respondWithData(
  context: RequestContext,
  request: CommandRequest,
  result: QueryResult,
): Promise<void> {
  if (context.terminal === undefined) await respondPrivately(context, request, result.text);
  else context.terminal.setResult(result);
}

/** Posts to the channel. Returns '' if Slack took the message, and otherwise a warning for the person who asked. */
export async function postToChannelOrWarn({ config, slack }: RequestContext, message: Message): Promise<string> {
  const postResult = await slack.postMessage(config.slack.channel, message);
  return postResult.ok ? '' : '*Slack did not take the message for the channel: tell the others yourself.* ';
}

/** Shows a refusal in the dialog that the receiver opened, or else only to the person who asked. */
export async function showRefusal(context: RequestContext, request: CommandRequest, refusal: Refusal): Promise<void> {
  const { viewId } = request;
  if (viewId !== undefined && isViewShown(await context.slack.updateView(viewId, renderRefusalModal(refusal)))) return;
  await respondPrivately(context, request, escapeProse(formatRefusal(refusal)));
}
