import type { StoreObserved } from '../../core/aws/stores.ts';
import type { StoreConfig } from '../../core/base/config/data.ts';
import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { known, type Observed, unknown } from '../../core/base/observed.ts';
import type { ReplicationDirection } from '../../core/data/store.ts';
import { getMetricsClient } from '../aws/metric-data.ts';
import { readMetricSeriesGroups, type SeriesSelector } from '../aws/series.ts';
import { getBestEffortOptions, getClientOptions } from '../base/client-options.ts';
import type { RetryPolicy } from '../base/clients.ts';
import { formatNoAnswer, toObserved, tryCall } from '../base/errors.ts';
import { startWaitBudget, withWaitBudget } from '../base/wait-budget.ts';
import { listTableSeriesSelectors, observeTable } from './dynamodb-table/table.ts';
import {
  getReplicationPair,
  groupMetricsByRule,
  listBucketSeriesSelectors,
  observeSourceBucket,
} from './s3-bucket/bucket.ts';
import { countFailedCopies, createFailedCopiesSelector } from './s3-bucket/failed-copies.ts';

type BucketConfig = Extract<StoreConfig, { kind: 's3-bucket' }>;

interface ObserveStoresOptions {
  /** The timeout for calls to the source region, which may be lost. */
  readonly sourceTimeout_ms: number;
  readonly targetRetry: RetryPolicy;
  /** The deadline in Unix milliseconds. A store that has not answered by then is reported as unknown. */
  readonly deadline_ms: number;
  /** Counts a bucket's failed copies from this time on, if it is earlier than the default of two weeks ago. */
  readonly failedCopiesSince_ms?: number | undefined;
}

/**
 * Observes the replication from `from` to `to` for each of an application's tables and buckets. Their CloudWatch reads
 * are batched.
 */
export async function observeStores(
  stores: readonly StoreConfig[],
  app: ApplicationConfig,
  direction: ReplicationDirection,
  now_ms: number,
  { sourceTimeout_ms, targetRetry, deadline_ms, failedCopiesSince_ms }: ObserveStoresOptions,
): Promise<readonly Observed<StoreObserved>[]> {
  const clientOptions = {
    from: getBestEffortOptions(app, sourceTimeout_ms),
    to: getClientOptions(app, targetRetry),
  };

  const { from } = direction;
  const startMetricsRead = (side: 'from' | 'to', getSelectors: (store: StoreConfig) => readonly SeriesSelector[]) => {
    const pendingSeries = tryCall(
      readMetricSeriesGroups(getMetricsClient(direction[side], clientOptions[side]), stores.map(getSelectors), now_ms),
    );
    return (index: number) =>
      pendingSeries.then((result) => (result.ok ? known(result.value[index] ?? []) : toObserved<never>(result)));
  };

  const createFailureSelector = (bucket: BucketConfig): SeriesSelector =>
    createFailedCopiesSelector(getReplicationPair(bucket, app, from), now_ms, failedCopiesSince_ms);
  const getTableMetrics = startMetricsRead('from', (store) =>
    store.kind === 'dynamodb-table' ? listTableSeriesSelectors(store.name, direction) : [],
  );
  const getFailedCopyMetrics = startMetricsRead('from', (store) =>
    store.kind === 's3-bucket' ? [createFailureSelector(store)] : [],
  );
  const getDestinationMetrics = startMetricsRead('to', (store) =>
    store.kind === 's3-bucket' ? listBucketSeriesSelectors(getReplicationPair(store, app, from)) : [],
  );

  const observeBucket = async (store: BucketConfig, index: number): Promise<StoreObserved> => {
    const pair = getReplicationPair(store, app, from);
    const sourceContext = { app, region: from, clientOptions: clientOptions.from, now_ms };
    const pendingFailedCopies = getFailedCopyMetrics(index).then((series) =>
      countFailedCopies(pair.source, createFailureSelector(store), series, sourceContext),
    );
    const [source, lags] = await Promise.all([
      observeSourceBucket(pair, from, clientOptions.from, pendingFailedCopies),
      getDestinationMetrics(index),
    ]);
    return { kind: 's3-bucket', ...source, metrics: lags.known ? known(groupMetricsByRule(lags.value)) : lags };
  };

  const waitBudget = startWaitBudget(deadline_ms - now_ms);
  const timeoutObservation = unknown(formatNoAnswer(waitBudget.limit_ms));
  return Promise.all(
    stores.map((store, index) => {
      const observation: Promise<StoreObserved> =
        store.kind === 'dynamodb-table'
          ? observeTable(store.name, direction, clientOptions.to, getTableMetrics(index))
          : observeBucket(store, index);
      return withWaitBudget<Observed<StoreObserved>>(waitBudget, observation.then(known), timeoutObservation);
    }),
  );
}
