import { type DBInstance, DescribeDBInstancesCommand } from '@aws-sdk/client-rds';
import type { ReplicaApp } from '../../../core/data/rds-replica/config.ts';
import { getRdsClient } from '../../aws/rds.ts';
import type { ClientOptions } from '../../base/clients.ts';

export async function describeStandbyInstance(
  { database, standby }: ReplicaApp,
  options: ClientOptions,
): Promise<DBInstance> {
  const command = new DescribeDBInstancesCommand({ DBInstanceIdentifier: database.standby });
  const [instance] = (await getRdsClient(standby, options).send(command)).DBInstances ?? [];
  if (instance?.DBInstanceArn === undefined) throw new Error(`RDS in ${standby} answered without ${database.standby}`);
  return instance;
}
