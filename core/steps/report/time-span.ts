export interface TimeSpan {
  readonly from_ms: number;
  readonly to_ms: number;
}

/** The watch and the reconciler observe every minute, and an observation takes some seconds. */
export const OBSERVATION_INTERVAL_MS = 75_000;

/** Their schedules fire at any second of the minute, so the observation before may be two intervals older. */
export const getEarliestChangeTime = (observedAt: string): string =>
  new Date(Date.parse(observedAt) - 2 * OBSERVATION_INTERVAL_MS).toISOString();

/** Returns the same time as spans that do not overlap, oldest first. */
export function mergeSpans(spans: readonly TimeSpan[]): readonly TimeSpan[] {
  const merged: TimeSpan[] = [];
  for (const span of spans.toSorted((a, b) => a.from_ms - b.from_ms)) {
    const from_ms = Math.max(span.from_ms, merged.at(-1)?.to_ms ?? span.from_ms);
    if (span.to_ms > from_ms) merged.push({ from_ms, to_ms: span.to_ms });
  }
  return merged;
}
