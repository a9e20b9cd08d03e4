/**
 * The buttons of a reminder, which the `command` Lambda handles (lambdas/reminders/modals.ts). All except
 * `start` have their own dialog.
 */
const REMINDER_ACTIONS = ['start', 'schedule', 'snooze', 'pass'] as const;
export type ReminderAction = (typeof REMINDER_ACTIONS)[number];

/**
 * Returns the action of a button (`modal:reminder-schedule`) or a dialog (`reminder-schedule`). Undefined if it does
 * not belong to a reminder.
 */
export const parseReminderAction = (id: string): ReminderAction | undefined =>
  REMINDER_ACTIONS.find((action) => id.replace(/^modal:/, '') === `reminder-${action}`);
