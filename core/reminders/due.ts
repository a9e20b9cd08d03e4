import { addDays, countDaysBetween, type Day } from '../base/calendar.ts';
import { formatCount } from '../base/units.ts';
import type { Postponement, ReminderState } from './fold.ts';

/** A subject of reminders. Reminders are sent on `reminderDays`, in order, and then weekly until it is resolved. */
export interface ReminderTopic {
  readonly id: string;
  readonly reminderDays: readonly [Day, ...Day[]];
}

export interface NextRehearsal extends ReminderTopic {
  readonly lastPassedDrillId: string | null;
  readonly dueOn: Day;
}

export interface RehearsalInterval {
  readonly every_days: number;
  /** Days before the due date on which people are reminded. They are also reminded on the day itself. */
  readonly remind_days: readonly number[];
}

export interface PassedDrill {
  readonly id: string;
  readonly day: Day;
  /** Set for a drill that passed without starting a new task. */
  readonly hasStartedNothing?: true;
}

const DAYS_PER_WEEK = 7;
/** The minimum number of days from an application's first reminder to the due date of its first drill. */
const FIRST_REHEARSAL_LEAD_DAYS = 14;

const getRehearsalTopicId = (lastPassedDrillId: string | null): string => `rehearsal:${lastPassedDrillId ?? 'first'}`;

/**
 * Returns the next drill's due date and reminder days. It is due `every_days` after the last passed drill. An
 * application without a passed drill gets a reminder at once, and is due after the longest lead time.
 */
export function getNextRehearsal(
  { every_days, remind_days }: RehearsalInterval,
  lastPassedDrill: PassedDrill | undefined,
  reminders: ReminderState,
  today: Day,
): NextRehearsal {
  const lastPassedDrillId = lastPassedDrill?.id ?? null;
  const id = getRehearsalTopicId(lastPassedDrillId);
  const firstSentOn = reminders.sentReminders.find(({ topicIds }) => topicIds.includes(id))?.sentOn ?? today;
  const dueOn =
    lastPassedDrill === undefined
      ? addDays(firstSentOn, Math.max(FIRST_REHEARSAL_LEAD_DAYS, ...remind_days))
      : addDays(lastPassedDrill.day, every_days);
  const advanceDays = remind_days
    .map((days) => addDays(dueOn, -days))
    .filter((day) => day > (lastPassedDrill?.day ?? ''))
    .sort();
  const [earliestDay = dueOn, ...laterDays] =
    lastPassedDrill === undefined ? [firstSentOn, ...advanceDays] : advanceDays;
  return { id, lastPassedDrillId, dueOn, reminderDays: [earliestDay, ...laterDays, dueOn] };
}

/**
 * Returns the day of a topic's next reminder. It depends on the reminders already sent, not on when Muster last ran.
 * After several days without a run, people therefore get one reminder instead of a backlog.
 */
export function getNextReminderDay(topic: ReminderTopic, { sentReminders, postponement }: ReminderState): Day {
  const lastSent = sentReminders.findLast(({ topicIds }) => topicIds.includes(topic.id));
  if (
    postponement !== undefined &&
    postponement.seq > (lastSent?.seq ?? 0) &&
    isTopicPostponedBy(postponement, topic)
  ) {
    return lastSent === undefined && postponement.remindOn < topic.reminderDays[0]
      ? topic.reminderDays[0]
      : postponement.remindOn;
  }
  if (lastSent === undefined) return topic.reminderDays[0];
  // If delivery is unknown, remind again the next day. The same day could be a duplicate, and a week is too long if the
  // message was lost.
  if (lastSent.isDeliveryUnknown) return addDays(lastSent.sentOn, 1);
  return topic.reminderDays.find((day) => day > lastSent.sentOn) ?? addDays(lastSent.sentOn, DAYS_PER_WEEK);
}

/**
 * Returns whether a postponement covers the topic. A snooze covers all of an application's reminders, and a scheduled
 * date only the drill that it was set for.
 */
const isTopicPostponedBy = (postponement: Postponement, topic: ReminderTopic): boolean =>
  postponement.kind === 'snoozed' || topic.id === getRehearsalTopicId(postponement.lastPassedDrillId);

export const filterDueTopics = <Topic extends ReminderTopic>(
  topics: readonly Topic[],
  reminders: ReminderState,
  today: Day,
): readonly Topic[] => topics.filter((topic) => getNextReminderDay(topic, reminders) <= today);

/** Returns the date that a person scheduled for this drill, or undefined if there is none or it has passed. */
export const findScheduledRehearsal = (
  { lastPassedDrillId }: Pick<NextRehearsal, 'lastPassedDrillId'>,
  { postponement }: ReminderState,
  today: Day,
): Postponement | undefined =>
  postponement?.kind === 'planned' &&
  postponement.lastPassedDrillId === lastPassedDrillId &&
  postponement.remindOn >= today
    ? postponement
    : undefined;

/** Formats a due date relative to today, such as `in 14 days`, `today` or `3 days overdue`. */
export function formatDueIn(dueOn: Day, today: Day): string {
  const days = countDaysBetween(today, dueOn);
  const daysText = formatCount(Math.abs(days), 'day');
  if (days === 0) return 'today';
  return days > 0 ? `in ${daysText}` : `${daysText} overdue`;
}
