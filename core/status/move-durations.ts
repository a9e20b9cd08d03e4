import type { Operation } from '../operation/operation.ts';
import { getMoveDuration_s } from '../slack/messages/measured.ts';
import type { ApplicationStatus } from './data.ts';

/** Returns how long moves into a region took, from the last approval until they were verified. Pure. */
export function summarizeMoveDurations(
  operations: readonly Operation[],
  region: string,
): ApplicationStatus['measured'] {
  const durations_s = operations
    .filter(({ plan, ended }) => plan.to === region && plan.from !== region && ended?.outcome === 'succeeded')
    .flatMap((operation) => getMoveDuration_s(operation) ?? [])
    .toSorted((a, b) => a - b);
  return { runs: durations_s.length, p50_s: getPercentile(durations_s, 50), p95_s: getPercentile(durations_s, 95) };
}

/** Returns a percentile by the nearest rank, which is always a measured value. Null if there is none. */
const getPercentile = (sortedValues: readonly number[], percent: number): number | null =>
  sortedValues[Math.ceil((percent / 100) * sortedValues.length) - 1] ?? null;
