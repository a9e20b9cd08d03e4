import { expect, test } from 'vitest';
import { fuzz } from './fuzz.ts';

/** `npm run test:fuzz` makes 100 worlds with a seed of its own; a world takes some 900 calls. */
const WORLDS = Number(process.env['RUNS'] ?? 2);
const SEED = process.env['SEED'] ?? '20261120';

test(`the simulated AWS operations handle fuzzed input without crashing (seed ${SEED})`, async () => {
  const { operations, taken, defects } = await fuzz(SEED, WORLDS);
  expect(defects).toEqual([]);
  // If the services refuse most inputs, the test covers little more than their validation.
  expect(taken).toBeGreaterThan(operations / 2);
});
