import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { observeStaggered } from '../../../lambdas/groups/concurrency.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

test.each([
  ['promote', 250, 180],
  ['failback', 600, 75],
] as const)('the plans of a group’s %s start %d ms apart, and at most %d start', async (kind, interval_ms, count) => {
  const start_ms = Date.now();
  const pending = observeStaggered(kind, Array(200).fill(''), async () => Date.now() - start_ms);
  await vi.runAllTimersAsync();

  expect((await pending).filter((delay_ms) => delay_ms !== undefined)).toEqual(
    Array.from({ length: count }, (_, index) => index * interval_ms),
  );
  expect(Date.now() - start_ms).toBeLessThanOrEqual(45_000);
});
