import type { Day } from '../base/calendar.ts';
import type { LedgerEvent } from '../events/events.ts';

/** A reminder that people got, or may have got. */
interface SentReminder {
  readonly id: string;
  readonly seq: number;
  /** UTC, ISO 8601. */
  readonly sentAt: string;
  readonly sentOn: Day;
  readonly topicIds: readonly string[];
  /** Muster does not know whether Slack took the message, because no answer came or the function died. */
  readonly isDeliveryUnknown: boolean;
  /** The Slack message of the reminder. Undefined while its delivery is unknown. */
  readonly message: { readonly channel: string; readonly ts: string } | undefined;
}

/** A snooze or a scheduled drill date, which sets the day of the next reminder. Only the newest postponement applies. */
export interface Postponement {
  readonly kind: 'snoozed' | 'planned';
  readonly lastPassedDrillId: string | null;
  readonly seq: number;
  readonly remindOn: Day;
  readonly by: string;
  readonly reason: string;
}

/** A person's turn to run the drill that follows `lastPassedDrillId`. */
export interface RotaTurn {
  readonly lastPassedDrillId: string | null;
  readonly person: string | null;
  /** When the turn began (UTC, ISO 8601). */
  readonly startedAt: string;
  /** The people who have handed this drill on, or have not answered its reminders, oldest first. */
  readonly passedOnBy: readonly string[];
}

export interface ReminderState {
  /** The reminders in the order of sending, without those that Slack rejected. */
  readonly sentReminders: readonly SentReminder[];
  readonly postponement: Postponement | undefined;
  /** One turn for each round of reminders, newest last. A passed drill starts a new round. */
  readonly turns: readonly RotaTurn[];
  /** The `seq` of the event with which the newest turn began. */
  readonly turnStartSeq: number;
}

/** Builds the reminder state from one application's drill# stream. Ignores events that are not about reminders. */
export function foldReminders(events: readonly LedgerEvent[]): ReminderState {
  const sentById = new Map<string, SentReminder>();
  const turnsByDrillId = new Map<string | null, RotaTurn>();
  let postponement: Postponement | undefined;
  let turnStartSeq = 0;
  for (const { type, data, id, seq, at, by } of events) {
    switch (type) {
      case 'reminder-begun': {
        sentById.set(id, {
          id,
          seq,
          sentAt: at,
          sentOn: data.on,
          topicIds: data.about,
          isDeliveryUnknown: true,
          message: undefined,
        });
        const turn = turnsByDrillId.get(data.after);
        if (turn?.person !== data.person) {
          const absentPeople = data.passedOver.flatMap(({ person, why }) =>
            why === 'did not answer twice' ? person : [],
          );
          turnStartSeq = seq;
          turnsByDrillId.set(data.after, {
            passedOnBy: [...(turn?.passedOnBy ?? []), ...absentPeople],
            lastPassedDrillId: data.after,
            person: data.person,
            startedAt: at,
          });
        }
        break;
      }
      case 'reminder-posted': {
        const reminder = sentById.get(data.reminder);
        const message = { channel: data.channel, ts: data.ts };
        if (reminder !== undefined) sentById.set(reminder.id, { ...reminder, isDeliveryUnknown: false, message });
        break;
      }
      case 'reminder-refused':
        sentById.delete(data.reminder);
        break;
      case 'reminder-snoozed':
        postponement = {
          kind: 'snoozed',
          lastPassedDrillId: data.after,
          seq,
          remindOn: data.until,
          by,
          reason: data.reason,
        };
        break;
      case 'rehearsal-planned':
        postponement = { kind: 'planned', lastPassedDrillId: data.after, seq, remindOn: data.on, by, reason: '' };
        break;
      case 'turn-passed': {
        const { after, from, to } = data;
        const passedOnBy = [...(turnsByDrillId.get(after)?.passedOnBy ?? []), ...(from === null ? [] : [from])];
        turnStartSeq = seq;
        turnsByDrillId.set(after, { lastPassedDrillId: after, person: to, startedAt: at, passedOnBy });
        break;
      }
    }
  }
  return { sentReminders: [...sentById.values()], postponement, turns: [...turnsByDrillId.values()], turnStartSeq };
}
