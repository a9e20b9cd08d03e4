import { countDaysBetween, type Day, formatDay } from '../base/calendar.ts';
import type { Config } from '../base/config/schema.ts';
import { formatCount } from '../base/units.ts';
import { NOTHING_STARTED_CLAUSE } from '../operation/drill-growth.ts';
import type { ReminderIds } from '../slack/inbound.ts';
import {
  actions,
  type Block,
  type Button,
  context,
  type Message,
  plainText,
  quoteText,
  section,
} from '../wording/block-kit.ts';
import { toMessage } from '../wording/message.ts';
import { findScheduledRehearsal, formatDueIn, type PassedDrill } from './due.ts';
import type { PassedOverPerson } from './events.ts';
import type { ReminderAction } from './ids.ts';
import type { AssignedReminder } from './round.ts';

export interface ReminderContent extends AssignedReminder {
  readonly lastPassedDrill: PassedDrill | undefined;
  /** A sentence on how long the last recovery took. Undefined if none was measured. */
  readonly lastRecoveryText: string | undefined;
  readonly openFindingCount: number;
}

/** The most reminders that fit into one message. Each takes two of its 50 blocks. */
export const MAX_REMINDERS_PER_MESSAGE = 20;

/**
 * Returns one message for all present reminders. `remainingCount` is the number of further due ones, which come with
 * the next message.
 */
export function renderReminderMessage(
  config: Config,
  entries: readonly ReminderContent[],
  remainingCount: number,
  today: Day,
): Message {
  const intro = entries.length === 1 ? '' : `${formatSubjectCounts(entries)} need you.`;
  const overflowBlocks =
    remainingCount === 0
      ? []
      : [context(`${remainingCount} more ${remainingCount === 1 ? 'follows' : 'follow'} in an hour.`)];
  return toMessage([
    ...(intro === '' ? [] : [section(`*${intro}*`)]),
    ...entries.flatMap((entry) => renderEntry(config, entry, today)),
    ...overflowBlocks,
  ]);
}

const findGroup = ({ openIssues }: ReminderContent): string | undefined =>
  openIssues.find(({ group }) => group !== undefined)?.group;

function formatSubjectCounts(entries: readonly ReminderContent[]): string {
  const groupCount = entries.filter((entry) => findGroup(entry) !== undefined).length;
  return [
    ...(groupCount === 0 ? [] : [formatCount(groupCount, 'group')]),
    ...(groupCount === entries.length ? [] : [formatCount(entries.length - groupCount, 'application')]),
  ].join(' and ');
}

function renderEntry(config: Config, entry: ReminderContent, today: Day): readonly Block[] {
  const lines = [
    formatHeadline(config, entry, today),
    ...(entry.isRehearsalDue ? [formatLastRehearsal(entry, today)] : []),
    ...entry.openIssues.map(({ text }) => `• ${text}`),
    ...entry.passedOver.map((passedOver) => formatPassedOver(config, passedOver)),
  ];
  return [section(lines.join('\n')), ...actions(renderButtons(entry))];
}

/** Returns the reminder's headline: its subject, and whose turn it is to run the drill. */
function formatHeadline(config: Config, entry: ReminderContent, today: Day): string {
  const { application, rehearsal, isRehearsalDue, reminders, person } = entry;
  const scheduledRehearsal = findScheduledRehearsal(rehearsal, reminders, today);
  const dueText = `${formatDay(rehearsal.dueOn, today)}, ${formatDueIn(rehearsal.dueOn, today)}`;
  const subject = !isRehearsalDue
    ? formatNeedsAttention(entry)
    : scheduledRehearsal?.remindOn === today
      ? `*${application}*: the drill is planned for today.`
      : `*${application}*: a drill ${rehearsal.dueOn < today ? 'was' : 'is'} due ${dueText}.`;
  return `${subject} ${person === null ? EMPTY_ROTA_TEXT : `${formatMention(config, person)}, it is your turn.`}`;
}

/** The member that carries a group's reminder is named only if it has issues of its own. */
function formatNeedsAttention(entry: ReminderContent): string {
  const group = findGroup(entry);
  if (group === undefined) return `*${entry.application}* needs attention.`;
  return entry.openIssues.length === 1
    ? `The group *${group}* needs attention.`
    : `*${entry.application}* and its group *${group}* need attention.`;
}

const EMPTY_ROTA_TEXT = 'No one in the rota can take it. Correct drills.rota in muster.yaml.';

function formatLastRehearsal(
  { lastPassedDrill, lastRecoveryText, openFindingCount }: ReminderContent,
  today: Day,
): string {
  const age_days = lastPassedDrill === undefined ? 0 : countDaysBetween(lastPassedDrill.day, today);
  const passedText =
    lastPassedDrill === undefined
      ? 'It has never passed a drill.'
      : `The last drill passed ${age_days === 1 ? 'yesterday' : `${formatCount(age_days, 'day')} ago`}, on ${formatDay(lastPassedDrill.day, today)}${lastPassedDrill.hasStartedNothing ? NOTHING_STARTED_CLAUSE : ''}.`;
  const findingsText =
    openFindingCount === 0 ? '' : ` ${openFindingCount} finding${openFindingCount === 1 ? ' is' : 's are'} open.`;
  return `${passedText}${lastRecoveryText === undefined ? '' : ` ${lastRecoveryText}`}${findingsText}`;
}

const formatPassedOver = (config: Config, { person, why }: PassedOverPerson): string =>
  `_${quoteText(config.people[person]?.name ?? person, 80)} ${why}, so the turn passed on._`;

/** Returns a mention of the person's first Slack account, or the person's id if they have none. */
export function formatMention({ people }: Config, person: string): string {
  const [account] = people[person]?.slack ?? [];
  return account === undefined ? quoteText(person, 80) : `<@${account}>`;
}

function renderButtons(entry: ReminderContent): readonly Button[] {
  const { application, rehearsal, isRehearsalDue } = entry;
  const ids: ReminderIds = { reminder: application, after: rehearsal.lastPassedDrillId, group: findGroup(entry) };
  const renderButton = (action: ReminderAction, label: string, style?: 'primary'): Button => ({
    type: 'button',
    action_id: `modal:reminder-${action}`,
    text: plainText(label, 75),
    value: JSON.stringify(ids),
    ...(style === undefined ? {} : { style }),
  });
  return [
    ...(isRehearsalDue ? [renderButton('start', 'Start drill', 'primary'), renderButton('schedule', 'Schedule')] : []),
    renderButton('snooze', 'Snooze'),
    renderButton('pass', 'Pass to next'),
  ];
}
