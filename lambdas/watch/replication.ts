import type { MetricPoint } from '../../core/aws/stores.ts';
import type { StoreConfig } from '../../core/base/config/data.ts';
import { getStoreName } from '../../core/base/config/data-rules.ts';
import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { known } from '../../core/base/observed.ts';
import { evaluateStoreReplication } from '../../core/data/evaluate.ts';
import { evaluateBucketLag } from '../../core/data/s3-bucket/bucket.ts';
import type { ReplicationVerdict } from '../../core/data/store.ts';
import { listStores } from '../../core/data/stores.ts';
import type { LaggingReplica } from '../../core/watch/replication.ts';
import { formatStoreName } from '../../core/wording/stores.ts';
import { getMetricsClient } from '../aws/metric-data.ts';
import { type MetricSeriesList, readMetricSeriesGroups, type SeriesSelector } from '../aws/series.ts';
import { getClientOptions } from '../base/client-options.ts';
import { createBestEffortRetry } from '../base/clients.ts';
import { tryCall } from '../base/errors.ts';
import { describeTable, listTableSeriesSelectors, toTableMetrics } from '../data/dynamodb-table/table.ts';
import { getDatabaseClient } from '../data/kinds.ts';
import { getReplicationPair, groupMetricsByRule, listBucketSeriesSelectors } from '../data/s3-bucket/bucket.ts';

const WATCH_RETRY = createBestEffortRetry(5_000);
/** DynamoDB normally replicates within a second. A lag of minutes indicates a fault, not a load peak. */
const MAX_TABLE_LAG_MS = 180_000;

/** The lagging replica, `unread` if nothing has measured it, or undefined if it keeps up. */
type LagVerdict = LaggingReplica | 'unread' | undefined;

interface LagCheck {
  readonly replicaName: string;
  readonly region: string;
  readonly selectors: readonly SeriesSelector[];
  readonly evaluate: (observedSeries: readonly MetricSeriesList[]) => LagVerdict | Promise<LagVerdict>;
}

/**
 * Returns the standby's replicas that lag behind. Reads all metrics of a region in one call. The watch checks only lag
 * and whether the standby's database is connected, because readiness checks the replication setup hourly. An unmeasured
 * replica still counts as lagging if it is in `reportedReplicas`.
 */
export async function findLaggingReplicas(
  app: ApplicationConfig,
  now_ms: number,
  reportedReplicas: readonly LaggingReplica[] = [],
): Promise<readonly LaggingReplica[]> {
  const checks = [...listDatabaseLagChecks(app), ...listStores(app).map((store) => createStoreLagCheck(store, app))];
  const regions = [...new Set(checks.map(({ region }) => region))];
  const laggingBySource = await Promise.all([
    findDisconnectedDatabase(app, reportedReplicas),
    ...regions.map((region) =>
      runLagChecks(
        region,
        checks.filter((check) => check.region === region),
        app,
        now_ms,
        reportedReplicas,
      ),
    ),
  ]);
  const replicas = laggingBySource.flat();
  return replicas.filter(({ what }, index) => replicas.findIndex((replica) => replica.what === what) === index);
}

async function runLagChecks(
  region: string,
  checks: readonly LagCheck[],
  app: ApplicationConfig,
  now_ms: number,
  reportedReplicas: readonly LaggingReplica[],
): Promise<readonly LaggingReplica[]> {
  const client = getMetricsClient(region, getClientOptions(app, WATCH_RETRY));
  const selectors = checks.map((check) => check.selectors);
  const seriesResult = await tryCall(readMetricSeriesGroups(client, selectors, now_ms));
  const laggingByCheck = await Promise.all(
    checks.map(async ({ replicaName, evaluate }, checkIndex) => {
      const verdict = seriesResult.ok ? await evaluate(seriesResult.value[checkIndex] ?? []) : 'unread';
      return verdict === 'unread'
        ? reportedReplicas.filter((replica) => replica.what === replicaName)
        : (verdict ?? []);
    }),
  );
  return laggingByCheck.flat();
}

export async function findDisconnectedDatabase(
  app: ApplicationConfig,
  reportedReplicas: readonly LaggingReplica[],
): Promise<readonly LaggingReplica[]> {
  const faultResult = await tryCall(getDatabaseClient(app).findReplicationFault(getClientOptions(app, WATCH_RETRY)));
  if (!faultResult.ok) return reportedReplicas.filter(({ what }) => what === 'database');
  return faultResult.value === undefined ? [] : [{ what: 'database', ...faultResult.value }];
}

const listDatabaseLagChecks = (app: ApplicationConfig): readonly LagCheck[] =>
  getDatabaseClient(app).lagMetrics.map(({ selectors, evaluate }) => ({
    replicaName: 'database',
    region: app.standby,
    selectors,
    evaluate: async (observedSeries) => {
      const finding = await evaluate(observedSeries, getClientOptions(app, WATCH_RETRY));
      return typeof finding === 'object' ? { what: 'database', ...finding } : finding;
    },
  }));

/** Checks only a store's lag. Assumes that its replica and replication rule are healthy, which readiness checks hourly. */
function createStoreLagCheck(store: StoreConfig, app: ApplicationConfig): LagCheck {
  const { home, standby } = app;
  const direction = { from: home, to: standby };
  const replicaName = formatStoreName({ kind: store.kind, name: getStoreName(store) });
  const toLagVerdict = (verdict: ReplicationVerdict): LagVerdict => {
    if (verdict.follows === 'no') return { what: replicaName, says: verdict.says, fix: verdict.fix };
    return verdict.follows === 'yes' && !verdict.isUnmeasured ? undefined : 'unread';
  };

  if (store.kind === 'dynamodb-table') {
    const assumedDescription = known({
      status: 'ACTIVE',
      isStronglyConsistent: false,
      replicas: [{ region: home, status: 'ACTIVE' }],
    });
    return {
      replicaName,
      region: home,
      selectors: listTableSeriesSelectors(store.name, direction),
      evaluate: async (series) => {
        const { latency, writes } = toTableMetrics(series);
        const metrics = known({ latency: withSmallLagsAsZero(latency), writes });
        const laggingReplica = toLagVerdict(
          evaluateStoreReplication(
            { kind: 'dynamodb-table', name: store.name, description: assumedDescription, metrics },
            direction,
          ),
        );
        // A table without writes publishes no latency, so it shows no recovery either.
        if (typeof laggingReplica !== 'object') return latency.length === 0 ? 'unread' : laggingReplica;

        // A strongly consistent table publishes no latency, and is never behind.
        const table = await tryCall(describeTable(standby, getClientOptions(app, WATCH_RETRY), store.name));
        const fix = `only a write in ${home} can show the recovery. To find the cause: ${laggingReplica.fix}`;
        const lagging = { ...laggingReplica, fix };
        if (table.ok) return table.value.isStronglyConsistent ? undefined : lagging;
        return table.failure.kind === 'refused' ? lagging : 'unread';
      },
    };
  }

  const pair = getReplicationPair(store, app, home);
  return {
    replicaName,
    region: standby,
    selectors: listBucketSeriesSelectors(pair).slice(0, 1),
    evaluate: (series) => toLagVerdict(evaluateBucketLag(pair, groupMetricsByRule(series))),
  };
}

/** Zeroes lags up to the watch's limit. The shared evaluation fails a drill at 30 s, which is too strict for an alert. */
const withSmallLagsAsZero = (latency: readonly MetricPoint[]): readonly MetricPoint[] =>
  latency.map((point) => (point.value <= MAX_TABLE_LAG_MS ? { ...point, value: 0 } : point));
