import { describe, expect, test } from 'vitest';
import type { RotaTurn } from '../../../core/reminders/fold.ts';
import { pickNextPerson, pickSuccessor, resolveTurn, type TurnWithStatus } from '../../../core/reminders/turns.ts';
import { seeded } from '../../../simulator/random.ts';
import { buildTestConfig } from '../fixture.ts';
import { Play } from './play.ts';

const ROTA = ['ana', 'bo', 'chen'];
const NO_ONE: ReadonlySet<string> = new Set();
const turn = (
  person: string | null,
  since: string,
  isOpen = false,
  passedOnBy: readonly string[] = [],
): TurnWithStatus => ({
  lastPassedDrillId: null,
  person,
  startedAt: since,
  isOpen,
  passedOnBy,
});

describe('the next turn to run a drill', () => {
  test('the next drill goes to the person with the fewest open assignments, then the longest wait', () => {
    expect(pickNextPerson(ROTA, [])).toBe('ana');
    expect(pickNextPerson(ROTA, [turn('ana', '2'), turn('bo', '1'), turn('chen', '3')])).toBe('bo');
    expect(pickNextPerson(ROTA, [turn('ana', '2'), turn('bo', '1', true), turn('chen', '3')])).toBe('ana');
    expect(pickNextPerson([], [])).toBeUndefined();
  });

  test('a handed-off drill goes preferably to someone who has not already handed it off', () => {
    const now = turn('chen', '3', true, ['bo', 'ana']);
    expect(pickSuccessor(ROTA, turn('bo', '2', true, ['ana']), [])).toBe('chen');
    expect(pickSuccessor(ROTA, now, [now])).toBe('bo');
    expect(pickSuccessor(['chen'], now, [now])).toBeUndefined();
  });

  test('once everyone has had the turn, it does not go back to the person who has just left it unanswered', () => {
    const now = turn('bo', '5', true, ['ana', 'bo', 'chen', 'ana']);
    expect(pickSuccessor(ROTA, now, [now])).toBe('chen');
  });
});

describe('the person who is reminded', () => {
  test('a drill reminder goes to the current assignee', () => {
    expect(resolveTurn(ROTA, NO_ONE, turn('bo', '1'), [])).toEqual({ person: 'bo', passedOver: [] });
  });

  test('a drill is reassigned when its assignee has left the rotation or Slack', () => {
    expect(resolveTurn(ROTA, NO_ONE, turn('dee', '1'), [])).toEqual({
      person: 'ana',
      passedOver: [{ person: 'dee', why: 'left the rota' }],
    });
    expect(resolveTurn(ROTA, new Set(['ana', 'bo']), turn('bo', '1'), [])).toEqual({
      person: 'chen',
      passedOver: [
        { person: 'bo', why: 'left Slack' },
        { person: 'ana', why: 'left Slack' },
      ],
    });
  });

  test('a drill returns to someone who handed it off when everyone else has left', () => {
    expect(resolveTurn(ROTA, new Set(ROTA), undefined, [])).toMatchObject({ person: null });
    const passed: RotaTurn = { lastPassedDrillId: null, person: 'chen', startedAt: '1', passedOnBy: ['ana', 'bo'] };
    expect(resolveTurn(ROTA, new Set(['chen']), passed, [])).toMatchObject({ person: 'ana' });
  });
});

/** How many rehearsals fell to each person. A reminder that brings no passed drill brings a failed one, or is ignored. */
function share(applications: number, days: number, isIgnored = false): ReadonlyMap<string, number> {
  const random = seeded(`${applications}`);
  const names = Array.from({ length: applications }, (_, index) => `app-${index}`);
  const rota = buildTestConfig((raw) => {
    raw['drills'] = { rota: ROTA, every_days: 30 };
  });
  const play = new Play(rota, names, Date.parse('2026-12-18T12:00:00Z'));
  const held = new Map(ROTA.map((person) => [person, 0]));
  for (let day = 0; day < days; day += 1, play.now_ms += 86_400_000) {
    const before = play.got.length;
    play.run();
    for (const { application: name, person } of play.got.slice(before)) {
      const application = play.applications.find((one) => one.name === name);
      if (application === undefined) continue;
      if (random.next() < 0.4) {
        held.set(person ?? '', (held.get(person ?? '') ?? 0) + 1);
        play.act(application, 'rehearse', random);
      } else if (!isIgnored) application.lastDrillRequestedAt = new Date(play.now_ms).toISOString();
    }
  }
  return held;
}

describe('fairness of the drill rotation', () => {
  test.each([
    [1, 2_000, 1],
    [2, 2_000, 2],
    [30, 400, 13],
  ])('drills for %i applications are spread evenly among three people', (applications, days, most) => {
    const counts = [...share(applications, days).values()];
    expect(Math.min(...counts)).toBeGreaterThan(10);
    expect(Math.max(...counts) - Math.min(...counts)).toBeLessThanOrEqual(most);
  });

  test('the shares stay within a tenth of each other if ignored turns pass on', () => {
    const counts = [...share(2, 2_000, true).values()];
    expect(Math.min(...counts) / Math.max(...counts)).toBeGreaterThan(0.9);
  });
});

describe('a drill reminder that gets no answer', () => {
  /** The drill is due on 1 January. `each` runs after each day's reminders. Returns the people reminded from then on. */
  function remind(rota: readonly string[], each = (_: Play): void => undefined, run = (play: Play) => play.run()) {
    const config = buildTestConfig((raw) => {
      raw['drills'] = { rota };
    });
    const play = new Play(config, ['shop'], Date.parse('2026-12-18T12:00:00Z'));
    for (; play.today < '2027-04-17'; play.now_ms += 86_400_000) {
      run(play);
      each(play);
    }
    return play.got.flatMap(({ on, person }) => (on >= '2027-01-01' ? [person] : [])).join(' ');
  }
  const actOn = (day: string, what: Parameters<Play['act']>[1]) => (play: Play) => {
    if (play.today === day) play.act(play.applications[0] ?? expect.unreachable(), what, seeded('1'));
  };

  test('the turn passes on after two reminders from the due date on, and goes round the whole rota', () => {
    expect(remind(ROTA)).toBe('ana ana bo bo chen chen ana ana bo bo chen chen ana ana bo bo');
  });

  test.each(['snooze', 'plan'] as const)('an answer starts the count again: %s', (what) => {
    expect(remind(ROTA, actOn('2027-01-08', what))).toMatch(/^ana ana ana ana bo bo chen/);
  });

  test('a drill that did not pass is an answer too', () => {
    const startDrill = ({ today, now_ms, applications: [shop] }: Play): void => {
      if (today === '2027-01-09' && shop) shop.lastDrillRequestedAt = new Date(now_ms).toISOString();
    };
    expect(remind(ROTA, startDrill)).toMatch(/^ana ana ana ana bo bo chen/);
  });

  test('a person who is handed the turn gets two reminders of their own', () => {
    expect(remind(ROTA, actOn('2027-01-08', 'pass'))).toMatch(/^ana ana bo bo chen/);
  });

  test('a reminder that may not have arrived does not count', () => {
    const run = (play: Play): void => play.run(() => (play.today === '2027-01-08' ? 'unsaid' : 'posted'));
    expect(remind(ROTA, undefined, run)).toMatch(/^ana ana ana bo bo chen/);
  });

  test('the turn stays, without a remark, if no one else can take it', () => {
    const stays = { person: 'ana', passedOver: [] };
    expect(resolveTurn(['ana'], NO_ONE, turn('ana', '1'), [], true)).toEqual(stays);
    expect(resolveTurn(ROTA, new Set(['bo', 'chen']), turn('ana', '1'), [], true)).toEqual(stays);
  });

  test('the reminder names each person whom the turn has passed', () => {
    expect(resolveTurn(ROTA, new Set(['bo']), turn('ana', '1'), [], true)).toEqual({
      person: 'chen',
      passedOver: [
        { person: 'ana', why: 'did not answer twice' },
        { person: 'bo', why: 'left Slack' },
      ],
    });
  });
});
