import { describe, expect, test } from 'vitest';
import { addDays, type Day, isInQuietHours, toLocalTime } from '../../../core/base/calendar.ts';
import type { DrillRemindersConfig } from '../../../core/base/config/schema.ts';
import { seeded } from '../../../simulator/random.ts';
import { buildTestConfig } from '../fixture.ts';
import { type Fate, type Got, Play } from './play.ts';

const HOUR_MS = 3_600_000;
const START_MS = Date.parse('2026-12-18T00:20:00Z');
const ROTA = ['ana', 'bo', 'chen'];

const playOf = (drills: Partial<DrillRemindersConfig> = {}, names = ['shop'], start_ms = START_MS): Play =>
  new Play(
    buildTestConfig((raw) => {
      raw['drills'] = { rota: ROTA, ...drills };
    }),
    names,
    start_ms,
  );

/** Every hour up to a day, which is left out. */
function runUntil(play: Play, day: Day, each: (play: Play) => void = (one) => one.run()): void {
  for (; play.today < day; play.now_ms += HOUR_MS) each(play);
}

const days = ({ got }: Play): readonly Day[] => got.map(({ on }) => on);

describe('an application’s drill reminders', () => {
  test('drill reminders are sent immediately, 3 days before the due date, on it, and then weekly', () => {
    const play = playOf();
    runUntil(play, '2027-01-20');
    expect(days(play)).toEqual(['2026-12-18', '2026-12-29', '2027-01-01', '2027-01-08', '2027-01-15']);
  });

  test('after a passed drill, reminders stop until 14 days before the next due date', () => {
    const play = playOf();
    play.run();
    play.act(play.applications[0] as Play['applications'][number], 'rehearse', seeded('x'));
    runUntil(play, '2027-03-31');
    // 90 days after 18 December is 18 March.
    expect(days(play)).toEqual(['2027-03-04', '2027-03-15', '2027-03-18', '2027-03-25']);
  });

  test('only one reminder is sent after Muster was down for a month', () => {
    const play = playOf();
    runUntil(play, '2026-12-20');
    play.now_ms += 31 * 24 * HOUR_MS;
    const before = play.got.length;
    runUntil(play, '2027-01-26');
    expect(days(play).slice(before)).toEqual(['2027-01-20']);
  });
});

describe('a reminder message', () => {
  const fates = (...list: readonly Fate[]) => {
    const left = [...list];
    return () => left.shift() ?? 'posted';
  };

  test('a reminder that Slack rejected is retried by the next run', () => {
    const play = playOf();
    const fate = fates('refused', 'refused');
    runUntil(play, '2026-12-20', (one) => one.run(fate));
    expect(play.got.map(({ at_ms }) => new Date(at_ms).toISOString().slice(0, 13))).toEqual(['2026-12-18T11']);
  });

  test.each(['lost', 'unsaid'] as const)(
    'a reminder with unconfirmed delivery (%s) is sent again the next day',
    (became) => {
      const play = playOf();
      const fate = fates(became);
      runUntil(play, '2026-12-25', (one) => one.run(fate));
      expect(days(play)).toEqual(became === 'lost' ? ['2026-12-19'] : ['2026-12-18', '2026-12-19']);
    },
  );
});

const ZONES = [
  'UTC',
  'Europe/Berlin',
  'America/New_York',
  'Asia/Kathmandu',
  'Australia/Lord_Howe',
  'Africa/Cairo',
  'Pacific/Kiritimati',
  'America/Santiago',
];

/** Quiet hours that end within an hour that a change of the clock skips, somewhere. */
const QUIET = [
  { from: '18:00', to: '09:00' },
  { from: '05:00', to: '02:30' },
  { from: '02:15', to: '00:15' },
  { from: '12:00', to: '12:00' },
];

const LEADS = [14, 3, 0];

describe.each(ZONES)('200 days of reminders in %s with missed runs and Slack failures', (timeZone) => {
  const seeds = Array.from({ length: 5 }, (_, seed) => seed);
  const ignored = seeds.map((seed) => playedOut(timeZone, seed, ['rehearse']));
  const answered = seeds.map((seed) => playedOut(timeZone, seed, ['rehearse', 'snooze', 'plan', 'pass']));

  test('no reminder is sent during quiet hours', () => {
    for (const { got, quietHours } of [...ignored, ...answered]) {
      const times = got.map(({ at_ms }) => toLocalTime(at_ms, timeZone).time);
      expect(times.filter((time) => isInQuietHours(quietHours, time))).toEqual([]);
    }
  });

  test('no reminder is sent twice on one day or repeated without a new reason', () => {
    for (const { got, wishes } of [...ignored, ...answered]) {
      expect(got.length).toBeGreaterThan(5);
      for (const [before, next] of pairs(got)) {
        const since = (day: Day): boolean => before.on < day && day <= next.on;
        const isReason =
          next.after !== before.after ||
          before.isDoubtful ||
          since(addDays(before.on, 7)) ||
          LEADS.some((lead) => since(addDays(dueAfter(next, timeZone), -lead))) ||
          wishes.some(({ application, on }) => application === next.application && since(on));
        expect(isReason && next.on > before.on, JSON.stringify([before, next])).toBe(true);
      }
    }
  });

  test('every due reminder is sent on the first day that delivery is possible', () => {
    for (const { got, reached, rounds } of ignored) {
      for (const { application, after, from, to } of rounds) {
        const due = dueAfter({ after }, timeZone);
        const own = got.filter((one) => one.application === application && one.after === after).map(({ on }) => on);
        const weeks = own.filter((on) => on >= due).map((on) => [on, addDays(on, 7)] as const);
        // One that was in doubt was followed by another.
        const overdue = weeks.filter(([on, next]) => !own.some((other) => on < other && other < next));
        for (const wanted of [...LEADS.map((lead) => addDays(due, -lead)), ...overdue.map(([, next]) => next)]) {
          const first = reached.find((day) => day >= wanted && day > from);
          if (first === undefined || first >= to) continue;
          expect(
            own.some((on) => wanted <= on && on <= first),
            `${application}: ${wanted}, by ${first}`,
          ).toBe(true);
        }
      }
    }
  });
});

interface Sent extends Got {
  readonly isDoubtful: boolean;
}

/** Each message of an application with the one before it. */
function pairs(got: readonly Sent[]): readonly (readonly [Sent, Sent])[] {
  return got.flatMap((next, index) => {
    const before = got.slice(0, index).findLast(({ application }) => application === next.application);
    return before === undefined ? [] : [[before, next] as const];
  });
}

/** 90 days after the rehearsal, whose id ends with its instant. */
const dueAfter = ({ after }: Pick<Got, 'after'>, timeZone: string): Day =>
  addDays(toLocalTime(Number(after?.split('-').at(-1)), timeZone).day, 90);

type Act = Parameters<Play['act']>[1];

function playedOut(timeZone: string, seed: number, acts: readonly Act[]) {
  const random = seeded(`${timeZone}/${seed}/${acts.length}`);
  const quietHours = QUIET[seed % QUIET.length] ?? { from: '18:00', to: '09:00' };
  const start_ms = START_MS + Math.floor(random.next() * HOUR_MS);
  const play = playOf({ timeZone, quietHours }, ['shop', 'blog', 'till'], start_ms);
  const wishes: { readonly application: string; readonly on: Day }[] = [];
  const doubtful = new Set<number>();
  const reached = new Set<Day>();
  /** Days on which a message may have arrived, for all that Muster knows, and did not. */
  const lost = new Set<Day>();
  const rounds: { application: string; after: string | null; from: Day; to: Day }[] = [];
  const act = (application: Play['applications'][number], what: Act): void => {
    const { name, events } = application;
    const length = events.length;
    play.act(application, what, random);
    const event = events[length];
    if (event?.type === 'reminder-snoozed') wishes.push({ application: name, on: event.data.until });
    if (event?.type === 'rehearsal-planned') wishes.push({ application: name, on: event.data.on });
    if (what !== 'rehearse') return;
    const last = rounds.findLast((round) => round.application === name);
    if (last !== undefined) last.to = play.today;
    rounds.push({
      application: name,
      after: application.lastPassedDrill?.id ?? null,
      from: play.today,
      to: '9999-12-31',
    });
  };
  for (const application of play.applications) {
    act(application, 'rehearse');
    play.now_ms += Math.floor(random.next() * 20) * 24 * HOUR_MS;
  }
  for (const end_ms = play.now_ms + 200 * 24 * HOUR_MS; play.now_ms < end_ms; play.now_ms += HOUR_MS) {
    // Now and then nothing runs for up to two weeks.
    if (random.next() < 0.001) play.now_ms += Math.floor(random.next() * 14 * 24) * HOUR_MS;
    if (random.next() < 0.2) continue;
    const drawn = random.next();
    const fate: Fate = drawn < 0.8 ? 'posted' : drawn < 0.9 ? 'refused' : drawn < 0.95 ? 'lost' : 'unsaid';
    const before = play.got.length;
    play.run(() => {
      if (fate === 'unsaid') doubtful.add(play.got.length);
      if (fate === 'lost') lost.add(play.today);
      return fate;
    });
    const isOpen = !isInQuietHours(quietHours, toLocalTime(play.now_ms, timeZone).time);
    if (isOpen && fate === 'posted') reached.add(play.today);
    for (const { application: name } of play.got.slice(before)) {
      const application = play.applications.find((one) => one.name === name);
      const what = acts[Math.floor(random.next() * 2 * acts.length)];
      if (application !== undefined && what !== undefined && random.next() < 0.5) act(application, what);
    }
  }
  const got = play.got.map((one, index): Sent => ({ ...one, isDoubtful: doubtful.has(index) }));
  return { got, wishes, rounds, reached: [...reached].filter((day) => !lost.has(day)), quietHours };
}
