import type { MetricPoint } from '../aws/stores.ts';

/** The watch reads the lags at this interval. */
export const REPLICATION_CHECK_INTERVAL_MINUTES = 5;

/**
 * Returns whether a lag was within `limit` since the watch's read before this one. Then the two reads have not seen the same
 * fault. `points` are newest first, and `limit` has their unit. A negative value is no lag, but a broken replication. Pure.
 */
export function wasLagRecentlyWithin(points: readonly MetricPoint[], limit: number): boolean {
  // CloudWatch is as late in both reads, so the interval counts from the newest point.
  const newestAge_s = points[0]?.age_s ?? 0;
  return points.some(
    ({ value, age_s }) =>
      value >= 0 && value <= limit && Math.round((age_s - newestAge_s) / 60) <= REPLICATION_CHECK_INTERVAL_MINUTES,
  );
}
