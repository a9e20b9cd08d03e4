import { withManualAdvice } from '../../core/base/manual-advice.ts';
import { listApprovers } from '../../core/base/people.ts';
import { formatMention } from '../../core/reminders/reminder-message.ts';
import { withPageFailure } from '../../core/slack/messages/page-failure.ts';
import { formatOnCallMention } from '../../core/slack/messages/state.ts';
import { escapeEntities, formatBold, type Message, section, stripBold } from '../../core/wording/block-kit.ts';
import { findPageFailure, publishPagerMessage } from '../aws/pager.ts';
import { logError } from '../base/log.ts';
import { connectSlack } from '../slack/connect.ts';
import type { MessageRef } from '../slack/slack.ts';
import { postToChannelOrApprovers } from './notify.ts';
import type { WatchTarget } from './watch-target.ts';

export interface AlertProgress {
  readonly since: string;
  readonly isPosted: boolean;
  readonly isPaged: boolean;
  /** The alert's message, if its page has failed. It is edited until SNS accepts the page. */
  readonly messageRef?: MessageRef;
}

export interface AlertText {
  /** Names the alert's stream and its incident. */
  readonly name: string;
  readonly headline: string;
  readonly body: string;
}

/** Posts an alert and sends its page, skipping whichever an earlier run already did. Then records which succeeded. */
export async function raiseAlert<Progress extends AlertProgress>(
  target: WatchTarget,
  alertText: AlertText,
  progress: Progress,
  record: (progress: Progress) => Promise<unknown>,
): Promise<void> {
  const { app, config, ledger, name } = target;
  const alert = withManualAdvice(alertText, name, app);
  const mentions = listApprovers(config, name).map(({ id }) => formatMention(config, id));
  const text = `${formatOnCallMention(config)}${mentions.join(' ')} ${formatBold(`${alert.headline}.`)} ${escapeEntities(alert.body)}`;
  const [post, page] = await Promise.allSettled([
    progress.isPosted
      ? progress.messageRef
      : postText(target, text, `${ledger.watch(`${name}/${alert.name}`)}/${progress.since}`),
    progress.isPaged || sendPage(target, alert, progress.since),
  ]);
  const messageRef = post.status === 'fulfilled' ? post.value : undefined;
  const pageFailure = page.status === 'rejected' ? findPageFailure(page.reason) : undefined;
  await record({
    ...progress,
    isPosted: progress.isPosted || messageRef !== undefined,
    isPaged: page.status === 'fulfilled',
    ...(messageRef && pageFailure !== undefined && { messageRef }),
  });
  if (messageRef && (pageFailure !== undefined || progress.isPosted))
    await editPageFailure(target, messageRef, renderText(text), pageFailure);
  for (const result of [post, page]) if (result.status === 'rejected') throw result.reason;
}

/** Edits a posted alert so that it names the failure of its page, or none if `pageFailure` is undefined. */
export async function editPageFailure(
  { config, environment }: Pick<WatchTarget, 'config' | 'environment'>,
  messageRef: MessageRef,
  alert: Message,
  pageFailure: string | undefined,
): Promise<void> {
  const slack = await connectSlack(environment, config, { retries: 0 });
  const result = await slack.updateMessage(messageRef, withPageFailure(alert, pageFailure));
  if (!result.ok) logError('Slack did not update the alert', { failure: result.failure });
}

const renderText = (text: string): Message => ({ text: stripBold(text), blocks: [section(text)] });

/** `name` has the applications whose approvers get the message if the channel is unusable. */
type Audience = Pick<WatchTarget, 'config' | 'environment'> & { readonly name: string | readonly string[] };

export const tryPost = async (target: Audience, text: string, dedupeKey: string): Promise<boolean> =>
  (await postText(target, text, dedupeKey)) !== undefined;

async function postText(target: Audience, text: string, dedupeKey: string): Promise<MessageRef | undefined> {
  const { config, environment, name } = target;
  const slack = await connectSlack(environment, config, { retries: 0 });
  const result = await postToChannelOrApprovers(target, slack, renderText(text), dedupeKey);
  if (!result.ok) logError('Slack did not take the alert', { application: name, failure: result.failure });
  return result.ok ? result.value : undefined;
}

async function sendPage({ config, name }: WatchTarget, alert: AlertText, since: string): Promise<void> {
  await publishPagerMessage(config, {
    incidentName: `${alert.name}-${name}-${since}`,
    subject: `Muster: ${alert.headline}`,
    text: `${alert.headline}. ${alert.body}\nIn a terminal: npx --no-install muster status ${name}`,
  });
}
