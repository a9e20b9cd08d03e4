import { describe, expect, test } from 'vitest';
import type { RotaTurn } from '../../../../core/features/reminders/fold.ts';
import {
  pickNextPerson,
  pickSuccessor,
  resolveTurn,
  type TurnWithStatus,
} from '../../../../core/features/reminders/turns.ts';
import { seeded } from '../../../../simulator/random.ts';
import { buildTestConfig } from '../../fixture.ts';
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
    expect(pickSuccessor(ROTA, now, [now])).toBe('ana');
    expect(pickSuccessor(['chen'], now, [now])).toBeUndefined();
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

/** How many rehearsals fell to each person. */
function share(applications: number, days: number): ReadonlyMap<string, number> {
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
      }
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
});
