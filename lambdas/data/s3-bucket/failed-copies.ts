import type { BucketReplicationPair, FailedCopies } from '../../../core/aws/stores.ts';
import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import { known, type Observed } from '../../../core/base/observed.ts';
import { getMetricsClient } from '../../aws/metric-data.ts';
import { type MetricSeriesList, readMetricSeries, type SeriesSelector } from '../../aws/series.ts';
import type { ClientOptions } from '../../base/clients.ts';
import { readEnvironment } from '../../base/environment.ts';
import { toObserved, tryCall } from '../../base/errors.ts';
import { createRuleSeriesSelector } from './bucket.ts';
import { findNewestSuccessfulJob, getAccountId, listBatchJobs } from './jobs.ts';

/** A search finds only metrics with data in two weeks (CloudWatch user guide, "Use search expressions in graphs"). */
const METRIC_SEARCH_WINDOW_MS = 14 * 86_400_000;
const MINUTE_MS = 60_000;

/**
 * Selects the metric of failed replications, which S3 publishes in the source's region (S3 User Guide, "Using S3
 * Replication metrics"). The window is two weeks, or reaches back to `since_ms` if that is earlier.
 */
export const createFailedCopiesSelector = (
  pair: BucketReplicationPair,
  now_ms: number,
  since_ms = now_ms,
): SeriesSelector => ({
  ...createRuleSeriesSelector(pair, 'OperationsFailedReplication', 'Sum'),
  since_ms: Math.min(since_ms, now_ms - METRIC_SEARCH_WINDOW_MS),
  period_s: 3_600,
});

interface SourceContext {
  readonly app: Pick<ApplicationConfig, 'account'>;
  readonly region: string;
  readonly clientOptions: ClientOptions;
  readonly now_ms: number;
  /** True if copies are known to have failed earlier, perhaps before the metric window. */
  readonly hadFailedCopies?: boolean;
}

const sumSeries = (series: MetricSeriesList = []): number =>
  series.flat().reduce((total, { value }) => total + value, 0);

/**
 * Counts the failed S3 replications that no batch job has repaired since. `failureSeries` is the metric data for
 * `selector`, which comes from `createFailedCopiesSelector`.
 */
export async function countFailedCopies(
  sourceBucket: string,
  selector: SeriesSelector,
  failureSeries: Observed<readonly MetricSeriesList[]>,
  { app, region, clientOptions, now_ms, hadFailedCopies = false }: SourceContext,
): Promise<Observed<FailedCopies>> {
  if (!failureSeries.known) return failureSeries;
  const allFailures = known({ count: sumSeries(failureSeries.value[0]), hasRecopyJob: false });
  if (sumSeries(failureSeries.value[0]) === 0 && !hadFailedCopies) return allFailures;
  const jobs = await tryCall(listBatchJobs(region, getAccountId(app, readEnvironment()), clientOptions));
  const job = jobs.ok ? findNewestSuccessfulJob(jobs.value, sourceBucket) : undefined;
  if (job === undefined || job.createdAt_ms < (selector.since_ms ?? 0)) return allFailures;
  // Count only failures after the job's first minute. The job copied everything, so the cause was fixed by then.
  const since_ms = Math.ceil(job.createdAt_ms / MINUTE_MS) * MINUTE_MS;
  if (since_ms >= now_ms) return known({ count: 0, hasRecopyJob: true });
  const failuresSinceJob = await tryCall(
    readMetricSeries(getMetricsClient(region, clientOptions), [{ ...selector, since_ms }], now_ms),
  );
  return failuresSinceJob.ok
    ? known({ count: sumSeries(failuresSinceJob.value[0]), hasRecopyJob: true })
    : toObserved(failuresSinceJob);
}
