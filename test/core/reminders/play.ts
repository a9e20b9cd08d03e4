import { addDays, type Day, isInQuietHours, toLocalTime } from '../../../core/base/calendar.ts';
import type { Config } from '../../../core/base/config/schema.ts';
import type { LedgerEvent, LedgerRecord, NewEvent } from '../../../core/events/events.ts';
import { createNextEvent } from '../../../core/ledger/chain.ts';
import type { PassedDrill } from '../../../core/reminders/due.ts';
import { foldReminders } from '../../../core/reminders/fold.ts';
import {
  type ApplicationReminders,
  assignReminders,
  findDueReminder,
  getRota,
  listDueTopicIds,
  type OpenIssue,
} from '../../../core/reminders/round.ts';
import { findCurrentTurn, listTurns, pickSuccessor } from '../../../core/reminders/turns.ts';
import type { Random } from '../../../simulator/random.ts';

/** A message that people have, whatever the ledger knows of it. */
export interface Got {
  readonly application: string;
  readonly at_ms: number;
  readonly on: Day;
  readonly after: string | null;
  readonly about: readonly string[];
  readonly person: string | null;
}

export interface Application {
  readonly name: string;
  lastPassedDrill: PassedDrill | undefined;
  lastDrillRequestedAt?: string;
  readonly events: LedgerEvent[];
  readonly openIssues: OpenIssue[];
}

/** What becomes of a message: after `lost` and `unsaid` no answer came, and only the second arrived. */
export type Fate = 'posted' | 'refused' | 'lost' | 'unsaid';

/** The rules alone, hour by hour, without functions, DynamoDB and Slack. */
export class Play {
  readonly config: Config;
  readonly applications: readonly Application[];
  readonly got: Got[] = [];
  now_ms: number;

  constructor(config: Config, names: readonly string[], start_ms: number) {
    this.config = config;
    this.now_ms = start_ms;
    this.applications = names.map((name) => ({ name, lastPassedDrill: undefined, events: [], openIssues: [] }));
  }

  get today(): Day {
    return toLocalTime(this.now_ms, this.config.drills.timeZone).day;
  }

  /** One run of the schedule. */
  run(fate: () => Fate = () => 'posted', leftSlack: ReadonlySet<string> = new Set()): void {
    const { drills } = this.config;
    const { day, time } = toLocalTime(this.now_ms, drills.timeZone);
    if (isInQuietHours(drills.quietHours, time)) return;
    const all = this.#watched();
    const due = all.flatMap((one) => findDueReminder(this.config, one, day) ?? []);
    const now = new Date(this.now_ms).toISOString();
    for (const entry of assignReminders(due, all, this.config, leftSlack, now)) {
      const { person, passedOver, rehearsal } = entry;
      const said = { after: rehearsal.lastPassedDrillId, on: day, about: listDueTopicIds(entry), person };
      const { id } = this.#append(entry.application, {
        type: 'reminder-begun',
        by: 'muster',
        data: { ...said, passedOver },
      });
      const became = fate();
      if (became === 'posted' || became === 'unsaid') {
        this.got.push({ application: entry.application, at_ms: this.now_ms, ...said });
      }
      if (became === 'posted') {
        const posted = { reminder: id, channel: 'C0INCIDENT', ts: `${this.now_ms / 1000}` };
        this.#append(entry.application, { type: 'reminder-posted', by: 'muster', data: posted });
      }
      if (became === 'refused') {
        this.#append(entry.application, { type: 'reminder-refused', by: 'muster', data: { reminder: id, why: 'no' } });
      }
    }
  }

  /** An action of a person on an application. */
  act(application: Application, what: 'rehearse' | 'snooze' | 'plan' | 'pass', random: Random): void {
    const after = application.lastPassedDrill?.id ?? null;
    const said = { after, slackUser: 'U0ANA', click: `${application.events.length}` };
    switch (what) {
      case 'rehearse':
        application.lastPassedDrill = { id: `drill-${application.name}-${this.now_ms}`, day: this.today };
        return;
      case 'snooze': {
        const until = addDays(this.today, random.next() < 0.5 ? 1 : 7);
        this.#append(application.name, {
          type: 'reminder-snoozed',
          by: 'ana',
          data: { ...said, until, reason: 'busy' },
        });
        return;
      }
      case 'plan': {
        const on = addDays(this.today, Math.floor(random.between(1, 20)));
        this.#append(application.name, { type: 'rehearsal-planned', by: 'ana', data: { ...said, on } });
        return;
      }
      case 'pass': {
        const turn = findCurrentTurn(foldReminders(application.events), after);
        const turns = this.#watched().flatMap((one) => listTurns(one.reminders, one.lastPassedDrill?.id ?? null));
        const to = pickSuccessor(getRota(this.config, application.name), turn, turns);
        if (to === undefined) return;
        const data = { ...said, from: turn?.person ?? null, to };
        this.#append(application.name, { type: 'turn-passed', by: 'ana', data });
      }
    }
  }

  #watched(): readonly ApplicationReminders[] {
    return this.applications.map(({ name, lastPassedDrill, lastDrillRequestedAt, events, openIssues }) => ({
      application: name,
      lastPassedDrill,
      lastDrillRequestedAt,
      reminders: foldReminders(events),
      openIssues,
      isRehearsalOnHold: false,
    }));
  }

  #append(name: string, event: NewEvent): LedgerEvent {
    const events = this.applications.find((one) => one.name === name)?.events;
    if (events === undefined) throw new Error(`there is no application ${name}`);
    const last = events.at(-1);
    const record = last === undefined ? undefined : ({ event: last, body: '', mac: '' } satisfies LedgerRecord);
    const at = new Date(this.now_ms).toISOString();
    const made = createNextEvent(`drill#us-west-2#${name}`, record, event, `${name}-${events.length + 1}`, at);
    events.push(made);
    return made;
  }
}
