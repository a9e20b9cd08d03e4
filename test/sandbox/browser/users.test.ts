import { expect, test } from 'vitest';
import { measureOngoingOutage_s } from '../../../sandbox/browser/users.ts';

const SAMPLES = [0, 20, 8, 9, 0, 0, 20, 0].map((served, index) => ({
  at_ms: index * 1000,
  served,
  sent: {},
  servedIn: {},
}));

test('the debriefing counts a partial outage from its start, and no earlier or later one', () => {
  expect(measureOngoingOutage_s(SAMPLES, 3000, 6000)).toBe(4);
  expect(measureOngoingOutage_s(SAMPLES, 1000, 6000)).toBeUndefined();
});
