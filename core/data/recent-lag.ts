import type { MetricPoint } from '../aws/stores.ts';

/** The interval at which the `watch` function reads replication lags. */
export const REPLICATION_CHECK_INTERVAL_MINUTES = 5;

/**
 * Returns whether the lag was within `limit` at any time since the watch's previous read. If so, two high readings do
 * not show one continuous fault. `points` are newest first, in the unit of `limit`. Negative values mean broken
 * replication, and never count. Pure.
 */
export function wasLagRecentlyWithin(points: readonly MetricPoint[], limit: number): boolean {
  // Measure the interval from the newest point instead of from now, because CloudWatch delays both reads equally.
  const newestAge_s = points[0]?.age_s ?? 0;
  return points.some(
    ({ value, age_s }) =>
      value >= 0 && value <= limit && Math.round((age_s - newestAge_s) / 60) <= REPLICATION_CHECK_INTERVAL_MINUTES,
  );
}
