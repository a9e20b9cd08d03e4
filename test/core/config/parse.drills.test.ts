import { describe, expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { parseConfig } from '../../../core/config/parse.ts';
import { getRehearsalInterval, getRota } from '../../../core/reminders/round.ts';
import { buildTestConfig, EXAMPLE_YAML } from '../fixture.ts';

/** Keys and fixes of what is wrong with this part of the example. */
function wrong(drills: object): readonly (readonly [string, string])[] {
  const result = parseConfig(stringify({ ...parse(EXAMPLE_YAML), drills }));
  return result.ok ? [] : result.failure.map(({ key, fix }) => [key, fix] as const);
}

test('by default drills are due every 90 days and rotate among the approvers', () => {
  const written = buildTestConfig((raw) => {
    delete raw['drills'];
  });
  expect(written.drills).toEqual({
    every_days: 90,
    remind_days: [14, 3],
    timeZone: 'UTC',
    quietHours: { from: '18:00', to: '09:00' },
  });
  expect(getRota(written, 'shop')).toEqual(['ana', 'bo', 'chen']);
});

test('drills rotate among an application’s own approvers unless `rota` is set', () => {
  const listRota = (drills: object) =>
    getRota(
      buildTestConfig((raw) => {
        raw['drills'] = drills;
        raw.applications.shop['approvers'] = ['ana', 'chen'];
      }),
      'shop',
    );
  expect([listRota({}), listRota({ rota: ['dee'] })]).toEqual([['ana', 'chen'], ['dee']]);
});

test('an application can override the drill interval', () => {
  const written = buildTestConfig((raw) => {
    raw.applications.shop['rehearseEvery_days'] = 30;
  });
  expect(getRehearsalInterval(written, 'shop').every_days).toBe(30);
  expect(getRehearsalInterval(written, 'blog').every_days).toBe(90);
});

describe('invalid drill settings', () => {
  test.each([
    ['an unknown time zone', { timeZone: 'Mars/Olympus' }, 'drills.timeZone', /IANA/],
    ['an offset, which has no summer time', { timeZone: '+02:00' }, 'drills.timeZone', /Europe\/Lisbon/],
    ['an impossible time', { quietHours: { from: '24:00' } }, 'drills.quietHours.from', /'09:00'/],
    ['a day without an hour for reminders', { quietHours: { from: '10:00', to: '09:00' } }, 'drills.quietHours', /two/],
    ['a person who has left', { rota: ['ana', 'eve'] }, 'drills.rota.1', /people/],
    ['a name that every object inherits', { rota: ['constructor'] }, 'drills.rota.0', /people/],
    ['a person who is listed twice', { rota: ['ana', 'bo', 'ana'] }, 'drills.rota.2', /twice/],
  ])('rejects drill settings with %s', (_, drills, key, fix) => {
    expect(wrong(drills)).toEqual([[key, expect.stringMatching(fix)]]);
  });
});
