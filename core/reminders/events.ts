import type { Day } from '../base/calendar.ts';

/**
 * The reminder events in the drill# stream. `after` is the id of the last passed drill, or null if none has passed.
 * Each passed drill starts a new round of reminders, in which the previous turn and scheduled date no longer apply.
 */
interface ReminderEvents {
  /** Written before the message is posted, so that it is posted only once. The result follows as another event. */
  'reminder-begun': {
    readonly after: string | null;
    /** The date in the time zone of `drills.timeZone`. */
    readonly on: Day;
    /** The ids of the topics that the reminder covers (`ReminderTopic` in due.ts). */
    readonly about: readonly string[];
    /** The person whose turn it is to run the drill. Null if no one in the rota is available. */
    readonly person: string | null;
    /** The people in the rota who were skipped for this drill. */
    readonly passedOver: readonly PassedOverPerson[];
  };
  /** Slack accepted the reminder. `reminder` is the id of its `reminder-begun` event. */
  'reminder-posted': { readonly reminder: string; readonly channel: string; readonly ts: string };
  /** Slack definitely rejected the message, so the next run sends the reminder again. */
  'reminder-refused': { readonly reminder: string; readonly why: string };
  'reminder-snoozed': ModalSubmission & { readonly until: Day; readonly reason: string };
  'rehearsal-planned': ModalSubmission & { readonly on: Day };
  'turn-passed': ModalSubmission & { readonly from: string | null; readonly to: string };
}

/** The common fields of events that a person creates by submitting a dialog. */
interface ModalSubmission {
  readonly after: string | null;
  readonly slackUser: string;
  /** The dialog's own id, so that a dialog that is submitted twice counts once. */
  readonly click: string;
}

export interface PassedOverPerson {
  readonly person: string;
  readonly why: 'left the rota' | 'left Slack' | 'did not answer twice';
}

declare module '../events/events.ts' {
  interface EventData extends ReminderEvents {}
}
