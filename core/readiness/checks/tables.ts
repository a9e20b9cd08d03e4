import * as v from 'valibot';
import {
  addPlace,
  checkEach,
  fail,
  ignoreAbsent,
  markNotChecked,
  pass,
  type ReadAws,
  type ReadinessCheck,
} from '../../checks/check.ts';
import {
  formatCreateReplicaCommand,
  formatDescribeReplicasCommand,
  formatReplaceTableFix,
  isTableServing,
} from '../../data/dynamodb-table/table.ts';
import { listStoresOfKind } from '../../data/stores.ts';

const TableResponse = v.object({
  Table: v.object({
    TableStatus: v.string(),
    ProvisionedThroughput: v.optional(v.object({ ReadCapacityUnits: v.optional(v.number()) })),
    MultiRegionConsistency: v.optional(v.string()),
    Replicas: v.optional(
      v.array(v.object({ RegionName: v.optional(v.string()), ReplicaStatus: v.optional(v.string()) })),
      [],
    ),
  }),
});

/** Returns undefined if the region has no such table. */
export const readTable = (
  read: ReadAws,
  region: string,
  TableName: string,
): Promise<v.InferOutput<typeof TableResponse> | undefined> =>
  ignoreAbsent(read({ action: 'dynamodb:DescribeTable', region, input: { TableName }, schema: TableResponse }));

export const tablesCheck: ReadinessCheck = {
  id: 'tables',
  title: 'DynamoDB tables and their replicas',
  why: 'Without a replica in the standby the table’s data is gone as long as home is.',
  run: ({ app, read, isIntendedInStandby }) => {
    const { home, standby } = app;
    const fromProduction = isIntendedInStandby ? { from: standby, to: home } : { from: home, to: standby };
    return checkEach(listStoresOfKind(app, 'dynamodb-table'), async ({ name: TableName }) => {
      const response = await readTable(read, standby, TableName);
      const fix = formatCreateReplicaCommand(TableName, { from: home, to: standby });
      if (response === undefined)
        return addPlace(
          { partName: TableName, side: 'standby' },
          fail(`absent ${TableName}`, `the table ${TableName} has no replica in ${standby}`, fix),
        );

      const { TableStatus, Replicas, ProvisionedThroughput } = response.Table;
      const homeReplica = Replicas.find(({ RegionName }) => RegionName === home);
      if (homeReplica === undefined)
        return addPlace(
          { partName: TableName, side: 'standby' },
          fail(
            `other ${TableName}`,
            `the table ${TableName} in ${standby} is no replica of ${home}’s`,
            formatReplaceTableFix(TableName, fromProduction),
          ),
        );

      const isHealthy = isTableServing(TableStatus) && isTableServing(homeReplica.ReplicaStatus);
      // An on-demand table has 0 units. The text names no table and no figure, so that it appears once and stays the same.
      const capacityNotes = ProvisionedThroughput?.ReadCapacityUnits
        ? [markNotChecked(`the read capacity of provisioned tables in ${fromProduction.to}`)]
        : [];
      return isHealthy
        ? [pass(`the table ${TableName} has a replica in ${standby}`), ...capacityNotes]
        : addPlace(
            { partName: TableName },
            fail(
              `${TableStatus} ${homeReplica.ReplicaStatus} ${TableName}`,
              `the replicas of ${TableName} are ${TableStatus} and ${homeReplica.ReplicaStatus}`,
              formatDescribeReplicasCommand(TableName, standby),
            ),
          );
    });
  },
};
