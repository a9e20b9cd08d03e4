import { expect, test } from 'vitest';
import { measureOngoingOutage_s } from '../../../sandbox/browser/users.ts';

const SAMPLES = [0, 20, 8, 9, 0, 0, 20, 0].map((served, index) => ({
  at_ms: index * 1000,
  served,
  sent: {},
  servedIn: {},
}));

test('measureOngoingOutage_s measures only the outage in progress, from its start', () => {
  expect(measureOngoingOutage_s(SAMPLES, 3000, 6000)).toBe(4);
  expect(measureOngoingOutage_s(SAMPLES, 1000, 6000)).toBeUndefined();
});
