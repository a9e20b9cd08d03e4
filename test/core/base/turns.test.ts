import { expect, test } from 'vitest';
import { isApplicationDue } from '../../../core/base/turns.ts';

test.each([
  [3, [0, 0, 0, 0, 3]],
  [12, [5, 2, 0, 0, 5]],
  [100, [20, 20, 20, 20, 20]],
])('each of %i applications is scheduled exactly once in a cycle', (count, countsByMinute) => {
  const names = Array.from({ length: count }, (_, nth) => `app${nth}`);
  const config = { applications: Object.fromEntries(names.map((name) => [name, {}])) };
  const turns = [0, 1, 2, 3, 4].map((minute) =>
    names.filter((name) => isApplicationDue(config, name, { every_minutes: 5, firstMinute: 4 }, minute * 60_000)),
  );
  expect(turns.map(({ length }) => length)).toEqual(countsByMinute);
  expect(turns.flat().sort()).toEqual(names.sort());
});
