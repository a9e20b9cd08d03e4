import { type ExcessLoss, getTotalOutage_s, type Outage, type Report } from '../events/report.ts';
import type { Operation } from '../operation/operation.ts';
import { mayLagIncludeOutage } from '../plan/loss-estimate.ts';
import { formatDuration, formatDurationRange } from './text.ts';

// All messages and reports format downtime and data loss with these functions. Upper bounds are rounded up, lower
// bounds are rounded down, and both are labelled as bounds.

export const formatUpperBound = (most_s: number): string => `at most ${formatDuration(Math.ceil(most_s))}`;

/**
 * Returns the lower and upper bound of an outage. Ledgers before version 5 store only one bound or an estimate, so the
 * rest is derived.
 */
export function getDowntimeRange(outage: Outage): Required<Pick<Outage, 'least_s' | 'most_s'>> {
  const total_s = getTotalOutage_s(outage);
  const { least_s = outage.bound === 'at-most' ? 0 : total_s, most_s = outage.bound === 'at-least' ? null : total_s } =
    outage;
  return { least_s, most_s };
}

/** Returns whether Muster knows only how long the outage lasted at most. Its phases then measure no downtime. */
export function isUpperBoundOnly(outage: Outage): boolean {
  const { least_s, most_s } = getDowntimeRange(outage);
  return most_s !== null && (outage.bound === 'at-most' || least_s === 0);
}

/** Returns `7 to 10 min`, `at most 1 min 22 s` or `at least 5 min 58 s`. An estimate without a range gets "about". */
export function formatDowntime(outage: Outage): string {
  const { least_s, most_s } = getDowntimeRange(outage);
  if (most_s === null) return `at least ${formatDuration(Math.floor(least_s))}`;
  if (outage.isUnseen) return 'no interruption seen';
  if (isUpperBoundOnly(outage)) return formatUpperBound(most_s);
  if (outage.bound === 'seen' && least_s === most_s) return `about ${formatDuration(most_s)}`;
  return least_s < 60
    ? formatDurationRange([least_s, most_s])
    : `${Math.floor(least_s / 60)} to ${Math.ceil(most_s / 60)} min`;
}

/** Returns `the writes to us-east-1 from 03:09 to 03:27 UTC (about 18 min)`. */
export function formatExcessLoss(region: string, { since, until }: ExcessLoss): string {
  const span_min = Math.max(1, Math.ceil((Date.parse(until) - Date.parse(since)) / 60_000));
  return `the writes to ${region} from ${since.slice(11, 16)} to ${until.slice(11, 16)} UTC (about ${formatDuration(span_min * 60)})`;
}

/** Returns the replication lag as an estimate of a forced move's data loss, or undefined if the lag cannot indicate it. */
export function findProbableLoss({
  ended,
  plan,
  facts,
}: Pick<Operation, 'ended' | 'plan'> & Partial<Pick<Operation, 'facts'>>): NonNullable<Report['lag']> | undefined {
  // A read replica's lag does not indicate the loss: it grows while the source is idle, and can be 0 while no data
  // arrives.
  const isReplicaLag = facts?.lag.known === true && facts.lag.value.newest_ms !== undefined;
  const { databaseRpo_s, lag, rpo_s, rpoParts } = ended?.report ?? {};
  if (lag == null || !plan.forced || isReplicaLag || rpoParts !== undefined) return undefined;

  // Older reports store a lag that `findLagEstimate` would leave out.
  const exceedsBound = lag.lag_s > (databaseRpo_s ?? rpo_s ?? Number.POSITIVE_INFINITY);
  return exceedsBound || (facts !== undefined && mayLagIncludeOutage(facts)) ? undefined : lag;
}
