import { describe, expect, test } from 'vitest';
import {
  findInFlightCountToRecord,
  getLedgerCacheTtl_s,
  getMinPollInterval_s,
  getProgressInterval_s,
  getThrottleBackoff_s,
  roundUpToPowerOfTwo,
} from '../../../core/runner/pace.ts';

/** AWS's rates a second, of what looks ask: docs/internals/simulator.md, "Rates". */
const ELB_S = 10;
const ROUTE_53_S = 10;

describe('the polling interval', () => {
  test.each([
    [1, 1, 1],
    [8, 1, 1],
    [10, 1, 1.25],
    [100, 1, 12.5],
    [1, 2, 1],
    [10, 2, 2.5],
    [100, 2, 25],
    [100, 4, 40],
  ])('with %i operations and %i calls per poll, the polling interval is %f s', (inFlight, calls, apart_s) => {
    expect(getMinPollInterval_s(inFlight, calls)).toBe(apart_s);
  });

  test.each([1, 10, 100])('polling by %i concurrent operations stays under one account’s rate limits', (inFlight) => {
    const told = roundUpToPowerOfTwo(inFlight);
    // All of them at the same step: each waits for its database, for its services, or for Route 53.
    for (const services of [1, 2, 3]) {
      expect((inFlight * services) / getMinPollInterval_s(told, services)).toBeLessThanOrEqual(ELB_S);
    }
    expect(inFlight / getMinPollInterval_s(told)).toBeLessThanOrEqual(ROUTE_53_S);
  });

  test('a single operation with up to eight services polls every second', () => {
    for (const services of [1, 3, 8]) expect(getMinPollInterval_s(1, services)).toBe(1);
  });
});

test('throttled calls back off exponentially with jitter, up to 20 s', () => {
  expect([1, 2, 3, 4, 50].map((inARow) => getThrottleBackoff_s(inARow, 0))).toEqual([1.25, 2.5, 5, 10, 10]);
  expect([1, 2, 3, 4, 50].map((inARow) => getThrottleBackoff_s(inARow, 1))).toEqual([2.5, 5, 10, 20, 20]);
  // Users wait for the writer.
  expect([1, 2, 50].map((inARow) => getThrottleBackoff_s(inARow, 1, true))).toEqual([2.5, 5, 5]);
});

test('a ledger read is reused for 2 s while an abort is possible, and longer after the point of no return', () => {
  expect(getLedgerCacheTtl_s({ standingNoReturns: [] })).toBe(2);
  expect(getLedgerCacheTtl_s({ standingNoReturns: [{}] })).toBe(5);
});

test('the count of running operations is reported again only if it rises or falls below half', () => {
  expect([1, 2, 3, 5, 100].map(roundUpToPowerOfTwo)).toEqual([1, 2, 4, 8, 128]);
  expect(findInFlightCountToRecord(1, 1)).toBeUndefined();
  expect(findInFlightCountToRecord(1, 2)).toBe(2);
  expect(findInFlightCountToRecord(4, 3)).toBeUndefined();
  expect(findInFlightCountToRecord(4, 5)).toBe(8);
  expect(findInFlightCountToRecord(8, 4)).toBeUndefined();
  expect(findInFlightCountToRecord(8, 2)).toBe(2);
  expect(findInFlightCountToRecord(128, 1)).toBe(1);
});

test('a waiting step reports progress less often as the wait or the number of operations grows', () => {
  expect([0, 60, 1_800].map((waited_s) => getProgressInterval_s(1, waited_s))).toEqual([30, 30, 30]);
  expect(getProgressInterval_s(1, 6 * 3600)).toBe(360);
  // chat.update: about 50 a minute for all of them.
  expect((60 / getProgressInterval_s(64, 0)) * 64).toBeLessThan(50);
});
