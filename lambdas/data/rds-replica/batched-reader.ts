import { type DBInstance, DescribeDBInstancesCommand } from '@aws-sdk/client-rds';
import { MAX_INSTANCES_READ_BY_NAME } from '../../../core/data/rds-replica/config.ts';
import { getRdsClient } from '../../aws/rds.ts';
import { batchCalls } from '../../base/batch-calls.ts';
import type { ClientOptions } from '../../base/clients.ts';
import type { DatabaseBatches } from '../database-client.ts';
import { describeStandbyInstance } from './instance.ts';

/** RDS lists at most 100 at once (RDS API reference, DescribeDBInstances, MaxRecords). */
const MAX_INSTANCES_PER_CALL = 100;

type FindInList = (id: string) => Promise<{ readonly instance: DBInstance | undefined }>;

/** Returns a `describeStandbyInstance` that reads one list if many applications ask at the same moment. */
export const createBatchedInstanceReader =
  (batches: DatabaseBatches): typeof describeStandbyInstance =>
  async (app, options) => {
    const key = `rds-replica ${app.standby} ${options.account?.id ?? 'own'} ${options.timeout_ms}`;
    if (!batches.has(key)) batches.set(key, createListReader(app.standby, options));
    const { instance } = await (batches.get(key) as FindInList)(app.database.standby.toLowerCase());
    // If the list lacks the instance, describe it by name. Only that call proves that it does not exist.
    return instance ?? describeStandbyInstance(app, options);
  };

const createListReader = (region: string, options: ClientOptions): FindInList =>
  batchCalls(MAX_INSTANCES_PER_CALL, async (ids: readonly string[]) => {
    const Values = [...new Set(ids)];
    if (Values.length <= MAX_INSTANCES_READ_BY_NAME) return ids.map(() => ({ instance: undefined }));
    const { DBInstances = [] } = await getRdsClient(region, options).send(
      new DescribeDBInstancesCommand({
        Filters: [{ Name: 'db-instance-id', Values }],
        MaxRecords: MAX_INSTANCES_PER_CALL,
      }),
    );
    return ids.map((id) => ({ instance: DBInstances.find(({ DBInstanceIdentifier }) => DBInstanceIdentifier === id) }));
  });
