import { DescribeTableCommand, DynamoDBClient } from '@aws-sdk/client-dynamodb';
import type { TableDescription, TableObserved } from '../../../core/aws/stores.ts';
import type { Observed } from '../../../core/base/observed.ts';
import type { ReplicationDirection } from '../../../core/data/store.ts';
import type { MetricSeriesList, SeriesSelector } from '../../aws/series.ts';
import { type ClientOptions, createClientConfig } from '../../base/clients.ts';
import { toObserved, tryCall } from '../../base/errors.ts';

export async function describeTable(region: string, options: ClientOptions, name: string): Promise<TableDescription> {
  const { Table } = await new DynamoDBClient(createClientConfig(region, options)).send(
    new DescribeTableCommand({ TableName: name }),
  );
  return {
    status: Table?.TableStatus ?? 'unknown',
    isStronglyConsistent: Table?.MultiRegionConsistency === 'STRONG',
    replicas: (Table?.Replicas ?? []).map(({ RegionName = '', ReplicaStatus = 'unknown' }) => ({
      region: RegionName,
      status: ReplicaStatus,
    })),
  };
}

/**
 * Selects a table's replication latency and write volume. The writing region publishes both metrics, and only while
 * there are writes (Developer Guide, "Monitoring global tables").
 */
export const listTableSeriesSelectors = (
  name: string,
  { to }: Pick<ReplicationDirection, 'to'>,
): readonly SeriesSelector[] => [
  {
    namespace: 'AWS/DynamoDB',
    name: 'ReplicationLatency',
    dimensions: { TableName: name, ReceivingRegion: to },
    statistic: 'Maximum',
  },
  { namespace: 'AWS/DynamoDB', name: 'ConsumedWriteCapacityUnits', dimensions: { TableName: name }, statistic: 'Sum' },
];

/** Observes one table. `pendingSeries` are the answers to `listTableSeriesSelectors`. */
export async function observeTable(
  name: string,
  { to }: ReplicationDirection,
  clientOptions: ClientOptions,
  pendingSeries: Promise<Observed<readonly MetricSeriesList[]>>,
): Promise<TableObserved> {
  const [table, metrics] = await Promise.all([tryCall(describeTable(to, clientOptions, name)), pendingSeries]);
  return {
    kind: 'dynamodb-table',
    name,
    description: toObserved(table),
    metrics: metrics.known
      ? { known: true, value: { latency: metrics.value[0]?.[0] ?? [], writes: metrics.value[1]?.[0] ?? [] } }
      : metrics,
  };
}
