import { addDays, countDaysBetween, type Day } from '../../base/calendar.ts';
import { formatCount } from '../../base/units.ts';
import type { Postponement, ReminderState } from './fold.ts';

/** A matter that people are reminded of: on these days, in order, and then weekly until it is settled. */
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
}

const DAYS_PER_WEEK = 7;
/** The first rehearsal is due so long after the first reminder of it, where no lead time is longer. */
const FIRST_REHEARSAL_LEAD_DAYS = 14;

const getRehearsalTopicId = (lastPassedDrillId: string | null): string => `rehearsal:${lastPassedDrillId ?? 'first'}`;

/**
 * Due is what the interval makes of the last one that passed. An application that was never rehearsed is reminded of at
 * once, and due when the longest lead time has passed since.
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
 * Returns the day of the next reminder of a matter. It depends on the reminders that people got, and not on when Muster
 * checked. So several days without a check bring one reminder, and not one each.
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
  // Do not remind on the same day again, because people may have the message. Do not wait a week either, because they
  // may not have it.
  if (lastSent.isDeliveryUnknown) return addDays(lastSent.sentOn, 1);
  return topic.reminderDays.find((day) => day > lastSent.sentOn) ?? addDays(lastSent.sentOn, DAYS_PER_WEEK);
}

/** A snooze applies to all reminders of an application. A date applies only to the rehearsal that it was set for. */
const isTopicPostponedBy = (postponement: Postponement, topic: ReminderTopic): boolean =>
  postponement.kind === 'snoozed' || topic.id === getRehearsalTopicId(postponement.lastPassedDrillId);

export const filterDueTopics = <Topic extends ReminderTopic>(
  topics: readonly Topic[],
  reminders: ReminderState,
  today: Day,
): readonly Topic[] => topics.filter((topic) => getNextReminderDay(topic, reminders) <= today);

/** The date that was set for this rehearsal, if it still holds. */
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

/** `in 14 days`, `today`, `3 days overdue`. */
export function formatDueIn(dueOn: Day, today: Day): string {
  const days = countDaysBetween(today, dueOn);
  const daysText = formatCount(Math.abs(days), 'day');
  if (days === 0) return 'today';
  return days > 0 ? `in ${daysText}` : `${daysText} overdue`;
}
