import { afterEach, expect, test, vi } from 'vitest';
import { createRoute53Pacer } from '../../../lambdas/plan/route-53-pacer.ts';

afterEach(() => vi.useRealTimers());

async function measureDelays_ms(callCount: number): Promise<readonly number[]> {
  vi.useFakeTimers({ now: 0 });
  const wait = createRoute53Pacer();
  const delays = Array.from({ length: callCount }, () => wait({}).then(() => Date.now()));
  await vi.runAllTimersAsync();
  return Promise.all(delays);
}

test('pacing 100 Route 53 reads leaves ten calls of the rate limit unused', async () => {
  const callsLeft = (await measureDelays_ms(100)).map((delay_ms, index) => 50 + delay_ms / 100 - (index + 1));
  expect(Math.min(...callsLeft)).toBe(10);
});

test.each([
  [40, 0],
  [500, 7_500],
])('%i paced Route 53 reads wait at most %i ms', async (callCount, delay_ms) => {
  expect(Math.max(...(await measureDelays_ms(callCount)))).toBe(delay_ms);
});
