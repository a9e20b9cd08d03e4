import { describe, expect, test } from 'vitest';
import { getMinPollInterval_s, roundUpToPowerOfTwo } from '../../../../core/runner/pace.ts';
import type { Clock } from '../../../clock.ts';
import { seeded } from '../../../random.ts';
import { Rates } from '../../rates.ts';

/** Rates in a time that the test sets; `refused` says whether this call is one too many. */
function rated() {
  let now_ms = 0;
  const rates = new Rates({ now_ms: () => now_ms } as Clock);
  const refused = (
    service: string,
    action: string,
    input: object = {},
    region = 'us-west-2',
    account = '1',
  ): string | null => {
    try {
      rates.take({ account, region, service }, action, input as Record<string, unknown>);
      return null;
    } catch (error) {
      return (error as { code: string }).code;
    }
  };
  return { refused, at: (ms: number) => (now_ms = ms) };
}
const ELB = 'elastic-load-balancing-v2';

describe('API rate limits', () => {
  test('Route 53 allows a burst of 50 requests, then 10 per second', () => {
    const { refused, at } = rated();
    const ask = (nth: number) => refused('route-53', nth % 2 === 0 ? 'ListHostedZones' : 'GetChange');
    expect(Array.from({ length: 50 }, (_, nth) => ask(nth)).every((one) => one === null)).toBe(true);
    expect(ask(0)).toBe('Throttling');
    at(100);
    expect([ask(0), ask(1)]).toEqual([null, 'Throttling']);
    at(10_000);
    expect(Array.from({ length: 51 }, (_, nth) => ask(nth)).filter((one) => one !== null)).toEqual(['Throttling']);
  });

  test('Route 53 rate-limits record changes separately from requests', () => {
    const { refused } = rated();
    const batch = (size: number) =>
      refused('route-53', 'ChangeResourceRecordSets', {
        ChangeBatch: { Changes: Array.from({ length: size }, () => ({})) },
      });
    expect([batch(900), batch(101), batch(100)]).toEqual([null, 'Throttling', null]);
    expect(refused('route-53', 'ListHostedZones')).toBeNull();
  });

  test('rate limits apply separately per region, account and category of action', () => {
    const { refused } = rated();
    for (let nth = 0; nth < 40; nth += 1) refused(ELB, 'DescribeTargetHealth');
    expect(refused(ELB, 'DescribeListeners')).toBe('ThrottlingException');
    expect(refused(ELB, 'ModifyRule')).toBeNull();
    expect(refused(ELB, 'DescribeListeners', {}, 'us-east-1')).toBeNull();
    expect(refused(ELB, 'DescribeListeners', {}, 'us-west-2', '2')).toBeNull();
    expect(refused('ecs', 'DescribeServices')).toBeNull();
  });

  test('a call without a rate limit is never refused', () => {
    const { refused } = rated();
    expect(Array.from({ length: 5_000 }, () => refused('dynamodb', 'PutItem')).every((one) => one === null)).toBe(true);
  });
});

describe('polling by concurrent operations', () => {
  /** Plays ten minutes of all operations at the same step. Returns the share of their read calls that AWS refused. */
  function refusedShare(operations: number, services: number, apart_s: number): number {
    const { refused, at } = rated();
    const random = seeded('pace');
    const next_ms = Array.from({ length: operations }, () => random.between(0, apart_s * 1000));
    let [asked, throttled] = [0, 0];
    for (let now_ms = 0; now_ms < 600_000; now_ms += 100) {
      at(now_ms);
      for (const [index, due_ms] of next_ms.entries()) {
        if (due_ms > now_ms) continue;
        next_ms[index] = now_ms + apart_s * 1000 * random.between(0.9, 1.1);
        for (let call = 0; call < services; call += 1) {
          asked += 1;
          if (refused(ELB, 'DescribeTargetHealth') !== null) throttled += 1;
        }
      }
    }
    return throttled / asked;
  }

  test.each([
    [1, 2],
    [10, 2],
    [100, 1],
    [100, 2],
    [100, 3],
  ])('%i operations with %i services each are never throttled at the minimum poll interval', (operations, services) => {
    expect(refusedShare(operations, services, getMinPollInterval_s(roundUpToPowerOfTwo(operations), services))).toBe(0);
  });

  test('most reads are throttled when 100 operations poll every second', () => {
    expect(refusedShare(100, 2, 1)).toBeGreaterThan(0.9);
  });
});
