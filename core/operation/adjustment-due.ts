import type { Adjustments } from '../aws/changes.ts';

/**
 * How long Muster retries a failed adjustment. A regional outage can last many hours, but after a day the recorded
 * values may no longer be wanted.
 */
export const RETRY_WINDOW_HOURS = 24;

/** Returns whether an adjustment should run now: it is due, within the retry window, and `lastAttempt` did not finish it. */
export const isAdjustmentDue = (
  dueAt_ms: number,
  lastAttempt: Pick<Adjustments, 'left'> | undefined,
  now_ms: number,
): boolean =>
  lastAttempt?.left.length !== 0 && now_ms >= dueAt_ms && now_ms - dueAt_ms <= RETRY_WINDOW_HOURS * 3_600_000;
