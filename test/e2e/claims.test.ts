import { expect, test } from 'vitest';
import { checkDowntime, checkLoss, checkOneWriter, measureDowntime } from './claims.ts';

/** One order a second, each answered within 100 ms: `h` by home, `s` by the standby, `-` by neither. */
const ordersOf = (story: string) =>
  [...story].map((mark, id) => ({
    id,
    sent_ms: id * 1000,
    ended_ms: id * 1000 + 100,
    region: { h: 'home', s: 'standby' }[mark],
  }));

test('measureDowntime returns a lower and an upper bound from the failed orders', () => {
  expect(measureDowntime(ordersOf('h-hh-----ss').toReversed())).toEqual({ shortest_s: 3.9, longest_s: 8.2 });
  expect(measureDowntime(ordersOf('hhh'))).toEqual({ shortest_s: 0, longest_s: 0 });
});

test.each([
  ['Downtime: at least 1 min 5 s.', true],
  ['Downtime: at least 1 min 7 s.', false],
  ['Downtime: at most 1 min 6 s.', true],
  ['Downtime: at most 1 min 5 s.', false],
  ['Downtime: at least 50 s, at most 1 min.', false],
  ['Downtime: 1 to 2 min.', true],
  ['Downtime: 2 to 9 min.', false],
  ['Downtime: 20 s to 1 min 6 s.', true],
  ['Downtime: 20 to 50 s.', false],
  ['Downtime: about 50 s.', true],
  ['Downtime: about 5 min.', false],
  ['Downtime: about 0 s.', false],
  ['Downtime: not measured.\nWrites lost: at most 2 min.', false],
])('for a true downtime of 65.4 to 65.9 s, the claim "%s" is %s', (text, holds) => {
  expect(checkDowntime(text, { shortest_s: 65.4, longest_s: 65.9 })).toHaveLength(holds ? 0 : 1);
});

test.each([
  ['Writes lost: none.', '', true],
  ['Writes lost: none.', 'h', false],
  ['Writes lost: probably about 1 s, at most 3 s.', 'hhhh', true],
  ['Writes lost: probably about 9 s, at most 2 s.', 'hhhh', false],
  ['• Data loss: UNKNOWN.\n• Downtime: at most 9 min.', '', false],
])('the claim "%s", given the lost orders "%s", is %s', (text, missing, holds) => {
  expect(checkLoss(text, ordersOf(missing))).toHaveLength(holds ? 0 : 1);
});

test('checkOneWriter reports an order that home confirms after the standby has taken over', () => {
  expect(checkOneWriter(ordersOf('hh--ss'), 'standby')).toEqual([]);
  expect(checkOneWriter(ordersOf('hh--shs'), 'standby')).toHaveLength(1);
});
