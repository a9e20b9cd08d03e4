import type { MetricPoint } from '../../../core/aws/stores.ts';
import type { StoreConfig } from '../../../core/base/config/data.ts';
import { storeName } from '../../../core/base/config/data-rules.ts';
import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import { known } from '../../../core/base/observed.ts';
import { evaluateStoreReplication } from '../../../core/data/evaluate.ts';
import { evaluateReplicationLag } from '../../../core/data/s3-bucket/bucket.ts';
import type { ReplicationVerdict } from '../../../core/data/store.ts';
import { listStores } from '../../../core/data/stores.ts';
import { formatStoreName } from '../../../core/engine/format/stores.ts';
import type { LaggingReplica } from '../../../core/features/watch/replication.ts';
import { getMetricsClient } from '../../aws/metric-data.ts';
import { readSeriesGroups, type Series, type SeriesSelector } from '../../aws/series.ts';
import { getClientOptions } from '../../base/client-options.ts';
import { bestEffort } from '../../base/clients.ts';
import { tryCall } from '../../base/errors.ts';
import { describeTable, tableSeries } from '../../data/dynamodb-table/table.ts';
import { getDatabaseClient } from '../../data/kinds.ts';
import { getBucketCopy, groupByRule, replicationSeries } from '../../data/s3-bucket/bucket.ts';

const WATCH_RETRY = bestEffort(5_000);
/** DynamoDB normally takes a second. Some minutes are a fault, and no peak. */
const MAX_TABLE_LAG_MS = 180_000;

/** Undefined if it follows. */
type LagVerdict = LaggingReplica | 'unread' | undefined;

interface LagCheck {
  readonly what: string;
  readonly region: string;
  readonly series: readonly SeriesSelector[];
  readonly evaluate: (found: readonly Series[]) => LagVerdict | Promise<LagVerdict>;
}

/**
 * Returns the copies in the standby that do not follow. All metrics of a region are one call. Readiness checks rules and
 * replicas every hour, so the watch reads only lags, and whether the standby's database is connected. A copy that cannot be
 * read stays behind if it is among the `reported` ones.
 */
export async function findLaggingReplicas(
  app: ApplicationConfig,
  now_ms: number,
  reported: readonly LaggingReplica[] = [],
): Promise<readonly LaggingReplica[]> {
  const checks = [...listDatabaseLagChecks(app), ...listStores(app).map((store) => createStoreLagCheck(store, app))];
  const regions = [...new Set(checks.map(({ region }) => region))];
  const found = await Promise.all([
    findDisconnection(app, reported),
    ...regions.map((region) =>
      runLagChecks(
        region,
        checks.filter((check) => check.region === region),
        app,
        now_ms,
        reported,
      ),
    ),
  ]);
  const lagging = found.flat();
  return lagging.filter(({ what }, index) => lagging.findIndex((replica) => replica.what === what) === index);
}

async function runLagChecks(
  region: string,
  checks: readonly LagCheck[],
  app: ApplicationConfig,
  now_ms: number,
  reported: readonly LaggingReplica[],
): Promise<readonly LaggingReplica[]> {
  const metrics = getMetricsClient(region, getClientOptions(app, WATCH_RETRY));
  const series = checks.map((check) => check.series);
  const answer = await tryCall(readSeriesGroups(metrics, series, now_ms));
  const found = await Promise.all(
    checks.map(async ({ what, evaluate }, checkIndex) => {
      const verdict = answer.ok ? await evaluate(answer.value[checkIndex] ?? []) : 'unread';
      return verdict === 'unread' ? reported.filter((replica) => replica.what === what) : (verdict ?? []);
    }),
  );
  return found.flat();
}

async function findDisconnection(
  app: ApplicationConfig,
  reported: readonly LaggingReplica[],
): Promise<readonly LaggingReplica[]> {
  const found = await tryCall(getDatabaseClient(app).findDisconnection(getClientOptions(app, WATCH_RETRY)));
  if (!found.ok) return reported.filter(({ what }) => what === 'database');
  return found.value === undefined ? [] : [{ what: 'database', ...found.value }];
}

const listDatabaseLagChecks = (app: ApplicationConfig): readonly LagCheck[] =>
  getDatabaseClient(app).lagMetrics.map(({ series, evaluate }) => ({
    what: 'database',
    region: app.standby,
    series,
    evaluate: async (found) => {
      const finding = await evaluate(found, getClientOptions(app, WATCH_RETRY));
      return finding && { what: 'database', ...finding };
    },
  }));

/** The hourly readiness checks the replica and the rule, so here they count as well. */
function createStoreLagCheck(store: StoreConfig, app: ApplicationConfig): LagCheck {
  const { home, standby } = app;
  const direction = { from: home, to: standby };
  const what = formatStoreName({ kind: store.kind, name: storeName(store) });
  const toVerdict = (found: ReplicationVerdict): LagVerdict =>
    found.follows === 'no' ? { what, says: found.says, fix: found.fix } : undefined;
  if (store.kind === 'dynamodb-table') {
    const tableDescription = known({
      status: 'ACTIVE',
      isStrong: false,
      replicas: [{ region: home, status: 'ACTIVE' }],
    });
    return {
      what,
      region: home,
      series: tableSeries(store.name, direction),
      evaluate: async ([latency = [], writes = []]) => {
        const metrics = known({ latency: withoutPeaks(latency[0] ?? []), writes: writes[0] ?? [] });
        const lagging = toVerdict(
          evaluateStoreReplication(
            { kind: 'dynamodb-table', name: store.name, description: tableDescription, metrics },
            direction,
          ),
        );
        if (lagging === undefined) return undefined;
        // A strongly consistent table publishes no latency, and is never behind.
        const table = await tryCall(describeTable(standby, getClientOptions(app, WATCH_RETRY), store.name));
        if (table.ok) return table.value.isStrong ? undefined : lagging;
        return table.failure.kind === 'refused' ? lagging : 'unread';
      },
    };
  }
  const copy = getBucketCopy(store, app, home);
  return {
    what,
    region: standby,
    series: replicationSeries(copy).slice(0, 1),
    evaluate: (found) => toVerdict(evaluateReplicationLag(copy, groupByRule(found))),
  };
}

/** A rehearsal fails at half a minute. People are told only of minutes. */
const withoutPeaks = (latency: readonly MetricPoint[]): readonly MetricPoint[] =>
  latency.map((point) => (point.value <= MAX_TABLE_LAG_MS ? { ...point, value: 0 } : point));
