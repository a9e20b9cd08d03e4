import type { Day } from '../../core/base/calendar.ts';
import type { Config } from '../../core/base/config/schema.ts';
import { type NewEvent, toEvents } from '../../core/events/events.ts';
import { foldReminders } from '../../core/reminders/fold.ts';
import { type ReminderContent, renderReminderMessage } from '../../core/reminders/reminder-message.ts';
import { findDueReminder, listDueTopicIds } from '../../core/reminders/round.ts';
import { toFallbackMessage } from '../../core/wording/block-kit.ts';
import type { Ledger } from '../ledger/ledger.ts';
import { SlackCallError } from '../slack/notify/call-errors.ts';
import type { MessageRef, Slack, SlackFailure, SlackResult } from '../slack/slack.ts';
import type { RehearsalHistory } from './rehearsal-history.ts';

export interface ReminderDependencies {
  readonly config: Config;
  readonly ledger: Ledger;
  readonly slack: Slack;
  readonly today: Day;
}

/** A reminder that this run has reserved by writing `reminder-begun` to the ledger. */
export interface ReservedReminder {
  readonly content: ReminderContent;
  readonly id: string;
}

/**
 * Reserves a reminder for this run. The ledger event is written before the message is sent, so that neither a parallel
 * run nor a retry after a crash sends a duplicate. Returns undefined if another run reserved it first.
 */
export async function reserveReminder(
  { config, ledger, today }: ReminderDependencies,
  history: RehearsalHistory,
  content: ReminderContent,
): Promise<ReservedReminder | undefined> {
  const topicIds = listDueTopicIds(content);
  const { application, person, passedOver, rehearsal } = content;
  const { appended } = await ledger.append(ledger.drill(application), (records): NewEvent | undefined => {
    const reminders = foldReminders(toEvents(records));
    const dueReminder = findDueReminder(config, { ...history, reminders }, today);
    if (dueReminder === undefined || listDueTopicIds(dueReminder).join() !== topicIds.join()) return undefined;
    const data = { after: rehearsal.lastPassedDrillId, on: today, about: topicIds, person, passedOver };
    return { type: 'reminder-begun', by: 'muster', data };
  });
  return appended === undefined ? undefined : { content, id: appended.event.id };
}

/**
 * Posts all reminders in one message, and records the result. If Slack rejects the content, splits the batch in half
 * recursively, so that only the offending reminder is left out. Throws if any reminder was not posted.
 */
export async function sendReminders(
  deps: ReminderDependencies,
  reminders: readonly ReservedReminder[],
  deferredCount: number,
): Promise<void> {
  const { config, slack, today } = deps;
  const message = renderReminderMessage(
    config,
    reminders.map(({ content }) => content),
    deferredCount,
    today,
  );
  const firstResult = await slack.postMessage(config.slack.channel, message);
  const postResult = isContentError(firstResult)
    ? await slack.postMessage(config.slack.channel, toFallbackMessage(message))
    : firstResult;
  if (isContentError(postResult) && reminders.length > 1) {
    const half = Math.ceil(reminders.length / 2);
    const pendingSends = [
      sendReminders(deps, reminders.slice(0, half), 0),
      sendReminders(deps, reminders.slice(half), deferredCount),
    ];
    const firstRejection = (await Promise.allSettled(pendingSends)).find((result) => result.status === 'rejected');
    if (firstRejection !== undefined) throw firstRejection.reason;
    return;
  }
  if (postResult.ok || hadNoEffect(postResult.failure)) await recordDelivery(deps.ledger, reminders, postResult);
  if (!postResult.ok) throw new SlackCallError('take the reminders', postResult.failure);
}

/** The errors that reject a message's content (https://docs.slack.dev/reference/methods/chat.postMessage#errors). */
const CONTENT_ERRORS = ['invalid_blocks', 'invalid_blocks_format', 'msg_too_long', 'msg_blocks_too_long', 'no_text'];
const isContentError = (result: SlackResult<MessageRef>): boolean =>
  !result.ok && result.failure.kind === 'rejected' && CONTENT_ERRORS.includes(result.failure.code);

/**
 * Returns whether the message was certainly not posted. If Slack did not respond, it may have been, so Muster waits a
 * day before it reminds again.
 */
const hadNoEffect = (failure: SlackFailure): boolean => failure.kind !== 'slack-down' || failure.hadNoEffect === true;

async function recordDelivery(
  ledger: Ledger,
  reminders: readonly ReservedReminder[],
  postResult: SlackResult<MessageRef>,
): Promise<void> {
  const appends = reminders.map(({ content, id: reminderId }) =>
    ledger.append(ledger.drill(content.application), () =>
      postResult.ok
        ? { type: 'reminder-posted', by: 'muster', data: { reminder: reminderId, ...postResult.value } }
        : { type: 'reminder-refused', by: 'muster', data: { reminder: reminderId, why: postResult.failure.kind } },
    ),
  );
  const firstRejection = (await Promise.allSettled(appends)).find((result) => result.status === 'rejected');
  if (firstRejection !== undefined) throw firstRejection.reason;
}
