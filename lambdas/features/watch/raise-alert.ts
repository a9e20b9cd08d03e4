import { withManualAdvice } from '../../../core/base/manual-advice.ts';
import { listApprovers } from '../../../core/base/people.ts';
import { withSlashCommand } from '../../../core/base/slash-command.ts';
import { escapeEntities, type Message, section } from '../../../core/engine/format/block-kit.ts';
import { formatMention } from '../../../core/features/reminders/reminder-message.ts';
import { formatOnCallMention } from '../../../core/slack/messages/state.ts';
import { publishPagerMessage } from '../../aws/pager.ts';
import { logError } from '../../base/log.ts';
import { connectSlack } from '../../slack/connect.ts';
import { postToChannelOrApprovers } from './notify.ts';
import type { WatchTarget } from './watch-target.ts';

export interface AlertProgress {
  readonly since: string;
  readonly isPosted: boolean;
  readonly isPaged: boolean;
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
  const text = `${formatOnCallMention(config)}${mentions.join(' ')} *${alert.headline}.* ${escapeEntities(alert.body)}`;
  const [post, page] = await Promise.allSettled([
    progress.isPosted || tryPost(target, text, `${ledger.watch(`${name}/${alert.name}`)}/${progress.since}`),
    progress.isPaged || sendPage(target, alert, progress.since),
  ]);
  await record({
    ...progress,
    isPosted: post.status === 'fulfilled' && post.value,
    isPaged: page.status === 'fulfilled',
  });
  for (const result of [post, page]) if (result.status === 'rejected') throw result.reason;
}

export async function tryPost(target: WatchTarget, text: string, dedupeKey: string): Promise<boolean> {
  const { config, environment, name } = target;
  const slack = await connectSlack(environment, config.slack.command, { retries: 0 });
  const message: Message = { text: text.replaceAll('*', ''), blocks: [section(text)] };
  const result = await postToChannelOrApprovers(target, slack, message, dedupeKey);
  if (!result.ok) logError('Slack did not take the alert', { application: name, failure: result.failure });
  return result.ok;
}

async function sendPage({ config, name }: WatchTarget, alert: AlertText, since: string): Promise<void> {
  if (config.paging === undefined) return;
  await publishPagerMessage(config.paging.topicArn, {
    incidentName: `${alert.name}-${name}-${since}`,
    subject: `Muster: ${alert.headline}`,
    text: withSlashCommand(
      `${alert.headline}. ${alert.body}\nIn a terminal: npx muster status ${name}`,
      config.slack.command,
    ),
  });
}
