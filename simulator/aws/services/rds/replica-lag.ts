import type { MetricSink } from '../cloudwatch/cloudwatch.ts';
import type { ClusterState } from './model.ts';
import type { RdsState } from './state.ts';

const PUBLISH_DELAY_MS = 60_000;
/** An idle PostgreSQL commits only when it switches its log (RDS User Guide, "Monitoring and tuning the replication process"). */
const LOG_SWITCH_MS = 300_000;

/**
 * Publishes `ReplicaLag` for a replica and `OldestReplicationSlotLag` for a PostgreSQL source. A source is assumed to
 * write whenever it has clients.
 */
export function publishReplicaLag(state: RdsState, metrics: MetricSink): void {
  state.clusterListeners.push((cluster) => {
    if (cluster.plain === undefined) return;
    const common = {
      region: cluster.region,
      namespace: 'AWS/RDS',
      dimensions: { DBInstanceIdentifier: cluster.id },
      since_ms: cluster.plain.since_ms,
      delay_ms: PUBLISH_DELAY_MS,
    };
    metrics.register({
      ...common,
      metricName: 'ReplicaLag',
      unit: 'Seconds',
      sample: (at_ms) => sampleLag_s(cluster, at_ms),
    });
    if (cluster.engine !== 'postgres') return;
    const sample = (at_ms: number): number | undefined => {
      const replica = [...state.clusters.values()].find(({ plain }) => plain?.source === cluster);
      if (replica === undefined || sampleLag_s(replica, at_ms) === undefined) return undefined;
      const lag_ms = replica.lag.findLast(({ from_ms }) => from_ms <= at_ms)?.lag?.lag_ms;
      return lag_ms !== undefined && at_ms - findLastWrite_ms(cluster, at_ms) >= lag_ms ? 0 : 65_536;
    };
    metrics.register({ ...common, metricName: 'OldestReplicationSlotLag', unit: 'Bytes', sample });
  });
}

/** Before the world began, every source was busy. */
function findLastWrite_ms({ connections }: ClusterState, at_ms: number): number {
  const index = connections.findLastIndex(({ from_ms, count = 0 }) => from_ms <= at_ms && count > 0);
  return index === -1 ? at_ms : Math.min(at_ms, connections[index + 1]?.from_ms ?? at_ms);
}

function sampleLag_s({ engine, lag: changes, plain }: ClusterState, at_ms: number): number | undefined {
  const change = changes.findLast(({ from_ms }) => from_ms <= at_ms);
  const { source, brokenAt_ms = Number.POSITIVE_INFINITY, promotedAt_ms = Number.POSITIVE_INFINITY } = plain ?? {};
  if (source === undefined || change === undefined || at_ms >= promotedAt_ms) return undefined;
  if (at_ms >= brokenAt_ms) return -1;
  const isPostgres = engine === 'postgres';
  // The source does not answer. MySQL and MariaDB have applied all that they received, and say 0.
  if (change.lag === undefined)
    return isPostgres ? Math.ceil((at_ms - change.from_ms + (changes[0]?.lag?.lag_ms ?? 0)) / 1000) : 0;
  const arrived_ms = at_ms - change.lag.lag_ms;
  const write_ms = findLastWrite_ms(source, arrived_ms);
  if (!isPostgres) return write_ms < arrived_ms ? 0 : Math.ceil(change.lag.lag_ms / 1000);
  return Math.ceil((at_ms - Math.max(write_ms, arrived_ms - (arrived_ms % LOG_SWITCH_MS))) / 1000);
}
