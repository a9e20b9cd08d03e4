import type { DBInstanceMessage } from '@aws-sdk/client-rds';
import type { RunningApplication } from './applications.ts';
import type { World } from './world.ts';

/** Calls RDS in the standby region as a person, and resolves with its answer. */
export type CallRds = (action: string, input: object) => Promise<unknown>;

/** People replace the standby's stale instance by a new read replica of home's. */
export async function replaceStaleStandby(
  { clock, accounts }: World,
  { config, services: { rds } }: RunningApplication,
  callRds: CallRds,
): Promise<void> {
  const { database, home, standby } = config;
  if (database.kind !== 'rds-replica') throw new Error('it has no read replica');
  const call: CallRds = (action, input) => callRds(action, { DBInstanceIdentifier: database.standby, ...input });

  const [stale] = ((await call('DescribeDBInstances', {})) as DBInstanceMessage).DBInstances ?? [];
  await call('ModifyDBInstance', { DeletionProtection: false, ApplyImmediately: true });
  await clock.sleep(60_000);
  await call('DeleteDBInstance', { SkipFinalSnapshot: true });
  while (rds.knows(standby, database.standby)) await clock.sleep(10_000);

  await call('CreateDBInstanceReadReplica', {
    SourceDBInstanceIdentifier: `arn:aws:rds:${home}:${accounts.of(config).id}:db:${database.home}`,
    DBSubnetGroupName: stale?.DBSubnetGroup?.DBSubnetGroupName,
    KmsKeyId: stale?.KmsKeyId,
  });
}
