import { expect, test } from 'vitest';
import { formatCount, formatDuration, formatMilliseconds } from '../../../core/base/units.ts';

test.each([
  [0, '0 ms'],
  [116.4, '116 ms'],
  [999.7, '1 s'],
  [1727.338, '1.7 s'],
  [419_368, '6 min 59 s'],
  [Number.NaN, 'unknown'],
])('formats %d ms as %s', (span_ms, text) => expect(formatMilliseconds(span_ms)).toBe(text));

test('formats a count with a singular or plural noun', () =>
  expect([0, 1, 18_354].map((count) => formatCount(count, 'write'))).toEqual(['0 writes', '1 write', '18,354 writes']));

test('a duration just below a second is rounded to the next unit', () => {
  expect([0.9994, 0.9996].map(formatDuration)).toEqual(['999 ms', '1 s']);
});
