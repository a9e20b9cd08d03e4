import type { MetricSink } from '../cloudwatch/cloudwatch.ts';
import { getEngine } from './engines.ts';
import type { ClusterState, InstanceState } from './model.ts';
import type { RdsState } from './state.ts';

const PUBLISH_DELAY_MS = 60_000;
const IDLE_POOL_SIZE = 5;

/**
 * Publishes `DatabaseConnections` every minute: by `DBInstanceIdentifier`, by `DBClusterIdentifier`, and by cluster and
 * `Role` (Aurora User Guide, "Instance-level metrics for Amazon Aurora" and "Dimensions for Aurora metrics"). All
 * clients connect to the first instance. If no instance is up, the data point is missing rather than zero.
 */
export function publishConnections(state: RdsState, metrics: MetricSink): void {
  const register = (
    cluster: ClusterState,
    dimensions: Readonly<Record<string, string>>,
    since_ms: number,
    count: (at_ms: number) => number | undefined,
  ): void => {
    metrics.register({
      region: cluster.region,
      namespace: getEngine(cluster).metricNamespace,
      metricName: 'DatabaseConnections',
      dimensions,
      unit: 'Count',
      since_ms,
      delay_ms: PUBLISH_DELAY_MS,
      sample: count,
    });
  };
  state.clusterListeners.push((cluster) => {
    const DBClusterIdentifier = cluster.id;
    const all = (at_ms: number): number | undefined => connectionsAt(cluster, at_ms);
    const none = (at_ms: number): number | undefined => (all(at_ms) === undefined ? undefined : 0);
    register(cluster, { DBClusterIdentifier }, cluster.created_ms, all);
    register(cluster, { DBClusterIdentifier, Role: 'WRITER' }, cluster.created_ms, all);
    register(cluster, { DBClusterIdentifier, Role: 'READER' }, cluster.created_ms, none);
  });
  state.instanceListeners.push((cluster, instance) => {
    const isFirst = (): boolean => cluster.instances[0] === instance;
    register(cluster, { DBInstanceIdentifier: instance.id }, instance.created_ms, (at_ms) => {
      const count = isThere(cluster, instance) ? connectionsAt(cluster, at_ms) : undefined;
      return count === undefined || isFirst() ? count : 0;
    });
  });
}

const isThere = (cluster: ClusterState, instance: InstanceState): boolean => cluster.instances.includes(instance);

function connectionsAt(cluster: ClusterState, at_ms: number): number | undefined {
  const count = cluster.connections.findLast((one) => one.from_ms <= at_ms)?.count;
  const isPooled = cluster.pooledSince_ms !== undefined && cluster.pooledSince_ms <= at_ms;
  return count !== undefined && isPooled ? count + IDLE_POOL_SIZE : count;
}
