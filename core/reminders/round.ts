import { type Day, isWeekend } from '../base/calendar.ts';
import type { Config } from '../base/config/schema.ts';
import { mayDrill } from '../base/mode.ts';
import { compareStrings } from '../base/order.ts';
import { listApprovers } from '../base/people.ts';
import {
  filterDueTopics,
  findScheduledRehearsal,
  getNextRehearsal,
  getNextReminderDay,
  type NextRehearsal,
  type PassedDrill,
  type RehearsalInterval,
  type ReminderTopic,
} from './due.ts';
import type { PassedOverPerson } from './events.ts';
import type { ReminderState } from './fold.ts';
import { findCurrentTurn, isTurnIgnored, listTurns, resolveTurn, type TurnWithStatus } from './turns.ts';

/** A reminder topic other than a due drill, such as a lock, a finding, or an application that has not failed back. */
export interface OpenIssue extends ReminderTopic {
  /** One line, in Slack's mrkdwn. */
  readonly text: string;
  /** Set in the reminder to fail one application back. */
  readonly stay?: Stay;
  /** Set in the reminder to fail a group back. */
  readonly group?: string;
}

/** An application's stay in its standby region. */
export interface Stay {
  readonly home: string;
  readonly standby: string;
  readonly since: Day;
  readonly hasNoStandby: boolean;
}

/** The ledger data from which one application's reminders are computed. */
export interface ApplicationReminders {
  readonly application: string;
  readonly lastPassedDrill: PassedDrill | undefined;
  /** When a person last started a drill, whatever its result (UTC, ISO 8601). */
  readonly lastDrillRequestedAt?: string | undefined;
  /** The day of the newest move's end, or of its request while it runs. */
  readonly lastMoveDay?: Day | undefined;
  readonly reminders: ReminderState;
  readonly openIssues: readonly OpenIssue[];
  /** True if no drill can run now, for example during an operation. Muster then sends no drill reminder. */
  readonly isRehearsalOnHold: boolean;
}

export interface DueReminder {
  readonly application: string;
  readonly rehearsal: NextRehearsal;
  /** True if the reminder is about a due drill. False if it is only about `openIssues`. */
  readonly isRehearsalDue: boolean;
  readonly openIssues: readonly OpenIssue[];
  readonly reminders: ReminderState;
}

export interface AssignedReminder extends DueReminder {
  readonly person: string | null;
  readonly passedOver: readonly PassedOverPerson[];
}

/** Returns how often an application must run a drill. An `every_days` of 0 means never. */
export const getRehearsalInterval = ({ drills, applications }: Config, application: string): RehearsalInterval => ({
  every_days: mayDrill(applications[application])
    ? (applications[application]?.rehearseEvery_days ?? drills.every_days)
    : 0,
  remind_days: drills.remind_days,
});

export const getRota = (config: Config, application: string): readonly string[] =>
  config.drills.rota ?? listApprovers(config, application).map(({ id }) => id);

/** Returns today's reminder for one application, or undefined if there is none. */
export function findDueReminder(config: Config, state: ApplicationReminders, today: Day): DueReminder | undefined {
  const { application, lastPassedDrill, reminders, isRehearsalOnHold } = state;
  const interval = getRehearsalInterval(config, application);
  const rehearsal = getNextRehearsal(interval, lastPassedDrill, reminders, today);
  const isRehearsalDue =
    interval.every_days > 0 && !isRehearsalOnHold && getNextReminderDay(rehearsal, reminders) <= today;
  const openIssues = filterDueTopics(state.openIssues, reminders, today);
  return isRehearsalDue || openIssues.length > 0
    ? { application, rehearsal, isRehearsalDue, openIssues, reminders }
    : undefined;
}

/** Returns false on weekends, unless a person has scheduled the drill for that day. */
export const mayRemindOn = ({ rehearsal, reminders }: DueReminder, today: Day): boolean =>
  !isWeekend(today) || findScheduledRehearsal(rehearsal, reminders, today)?.remindOn === today;

export const listDueTopicIds = ({ rehearsal, isRehearsalDue, openIssues }: DueReminder): readonly string[] => [
  ...(isRehearsalDue ? [rehearsal.id] : []),
  ...openIssues.map(({ id }) => id),
];

/** Returns up to `maxCount` reminders, earliest drill due date first. The rest stay due for the next run. */
export const takeMostUrgentReminders = (reminders: readonly DueReminder[], maxCount: number): readonly DueReminder[] =>
  reminders.toSorted((a, b) => compareStrings(a.rehearsal.dueOn, b.rehearsal.dueOn)).slice(0, maxCount);

/** Assigns each reminder to a person, in order. The turns in `allApplications` are used to spread the work evenly. */
export function assignReminders(
  dueReminders: readonly DueReminder[],
  allApplications: readonly ApplicationReminders[],
  config: Config,
  deactivatedPeople: ReadonlySet<string>,
  now: string,
): readonly AssignedReminder[] {
  const turns: TurnWithStatus[] = allApplications.flatMap(({ reminders, lastPassedDrill }) =>
    listTurns(reminders, lastPassedDrill?.id ?? null),
  );
  return dueReminders.map((entry) => {
    const { lastPassedDrillId } = entry.rehearsal;
    const currentTurn = findCurrentTurn(entry.reminders, lastPassedDrillId);
    const rota = getRota(config, entry.application);
    const history = allApplications.find(({ application }) => application === entry.application);
    const isIgnored =
      entry.isRehearsalDue && isTurnIgnored(entry.rehearsal, entry.reminders, history?.lastDrillRequestedAt);
    const { person, passedOver } = resolveTurn(rota, deactivatedPeople, currentTurn, turns, isIgnored);
    if (person !== currentTurn?.person)
      turns.push({ lastPassedDrillId, person, startedAt: now, passedOnBy: [], isOpen: true });
    return { ...entry, person, passedOver };
  });
}
