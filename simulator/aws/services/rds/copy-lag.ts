import type { Lag, Sync } from './model.ts';

/** Returns the remaining lag of a copy. It falls evenly while the copy makes progress. */
export function copyLag({ backlog_ms, total_ms, work }: Sync, floor_ms: number): Omit<Lag, 'arrives'> {
  if (!Number.isFinite(total_ms)) return { lag_ms: backlog_ms, slope: 0, floor_ms };
  const slope = Math.max(0, backlog_ms - floor_ms) / Math.max(1, total_ms);
  return { lag_ms: floor_ms + slope * work.left_ms(), slope, floor_ms };
}

/** Returns the lag `after_ms` after the given `Lag` was recorded. */
export function lagAt({ lag_ms, slope, floor_ms }: Lag, after_ms: number): number {
  return slope === 0 ? lag_ms : Math.max(floor_ms, lag_ms - slope * after_ms);
}

export function sameLag(a: Lag | undefined, b: Lag | undefined): boolean {
  if (a === undefined || b === undefined) return a === b;
  return a.arrives === b.arrives && a.slope === b.slope && Math.abs(a.lag_ms - b.lag_ms) < 1;
}
