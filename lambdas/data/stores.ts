import type { StoreObserved } from '../../core/aws/stores.ts';
import type { StoreConfig } from '../../core/base/config/data.ts';
import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { known, type Observed, unknown } from '../../core/base/observed.ts';
import type { ReplicationDirection } from '../../core/data/store.ts';
import { getMetricsClient } from '../aws/metric-data.ts';
import { readSeriesGroups, type SeriesSelector } from '../aws/series.ts';
import { getClientOptions } from '../base/client-options.ts';
import { bestEffort, type RetryPolicy } from '../base/clients.ts';
import { startDeadline, withDeadline } from '../base/deadline.ts';
import { formatNoAnswer, toObserved, tryCall } from '../base/errors.ts';
import { observeTable, tableSeries } from './dynamodb-table/table.ts';
import { getBucketCopy, groupByRule, observeSourceBucket, replicationSeries } from './s3-bucket/bucket.ts';
import { countFailedCopies, failureSeries } from './s3-bucket/failed-copies.ts';

type BucketConfig = Extract<StoreConfig, { kind: 's3-bucket' }>;

interface StoreTimeouts {
  /** For calls to the region that is left, which may be lost. */
  readonly source_ms: number;
  readonly targetRetry: RetryPolicy;
  /** A store that has not answered by then is reported as not seen. */
  readonly until_ms: number;
  /** Failed copies of a bucket count for two weeks, or since then if that is longer. */
  readonly since_ms?: number | undefined;
}

/** Observes whether `to` follows `from` in each of an application's stores. All stores share their calls for metrics. */
export async function observeStores(
  stores: readonly StoreConfig[],
  app: ApplicationConfig,
  direction: ReplicationDirection,
  now_ms: number,
  { source_ms, targetRetry, until_ms, since_ms }: StoreTimeouts,
): Promise<readonly Observed<StoreObserved>[]> {
  const clientOptions = { from: getClientOptions(app, bestEffort(source_ms)), to: getClientOptions(app, targetRetry) };
  const { from } = direction;
  const read = (side: 'from' | 'to', getSelectors: (store: StoreConfig) => readonly SeriesSelector[]) => {
    const pendingSeries = tryCall(
      readSeriesGroups(getMetricsClient(direction[side], clientOptions[side]), stores.map(getSelectors), now_ms),
    );
    return (index: number) =>
      pendingSeries.then((result) => (result.ok ? known(result.value[index] ?? []) : toObserved<never>(result)));
  };
  const failureSelector = (bucket: BucketConfig): SeriesSelector =>
    failureSeries(getBucketCopy(bucket, app, from), now_ms, since_ms);
  const tableMetrics = read('from', (candidate) =>
    candidate.kind === 'dynamodb-table' ? tableSeries(candidate.name, direction) : [],
  );
  const sourceMetrics = read('from', (candidate) =>
    candidate.kind === 's3-bucket' ? [failureSelector(candidate)] : [],
  );
  const destinationMetrics = read('to', (candidate) =>
    candidate.kind === 's3-bucket' ? replicationSeries(getBucketCopy(candidate, app, from)) : [],
  );
  const observeBucket = async (store: BucketConfig, index: number): Promise<StoreObserved> => {
    const copy = getBucketCopy(store, app, from);
    const sourceContext = { app, region: from, clientOptions: clientOptions.from, now_ms };
    const failed = sourceMetrics(index).then((observedSeries) =>
      countFailedCopies(copy.source, failureSelector(store), observedSeries, sourceContext),
    );
    const [source, lags] = await Promise.all([
      observeSourceBucket(copy, from, clientOptions.from, failed),
      destinationMetrics(index),
    ]);
    return { kind: 's3-bucket', ...source, metrics: lags.known ? known(groupByRule(lags.value)) : lags };
  };
  const deadline = startDeadline(until_ms - now_ms);
  const timedOut = unknown(formatNoAnswer(deadline.limit_ms));
  return Promise.all(
    stores.map((store, index) => {
      const observation: Promise<StoreObserved> =
        store.kind === 'dynamodb-table'
          ? observeTable(store.name, direction, clientOptions.to, tableMetrics(index))
          : observeBucket(store, index);
      return withDeadline<Observed<StoreObserved>>(deadline, observation.then(known), timedOut);
    }),
  );
}
