import type { DBClusterMessage } from '@aws-sdk/client-rds';
import type { RunningApplication } from '../../world/applications.ts';
import { createDirectReader } from '../../world/kinds/site.ts';
import type { World } from '../../world/world.ts';

/** Returns whether the standby's tasks rely on write forwarding, and their cluster has lost that setting, as in a detach. */
export function lacksWriteForwarding(world: World, app: RunningApplication): boolean {
  const {
    config: { database, standby },
    services,
  } = app;
  if (database.kind === 'none' || app.writesThrough() !== 'write-forwarding') return false;
  const { DBClusters = [] } = createDirectReader(world, app)<DBClusterMessage>(
    standby,
    services.rds.service,
    'DescribeDBClusters',
    {},
  );
  return DBClusters.some((one) => one.DBClusterIdentifier === database.standby && !one.GlobalWriteForwardingRequested);
}

/** People run the command that enables write forwarding, if the text of a pause has it. Returns whether they did. */
export function typeForwardingCommand(world: World, app: RunningApplication, text: string): boolean {
  const [, region, DBClusterIdentifier] =
    /--region (\S+) --db-cluster-identifier (\S+) --enable-global-write-forwarding/.exec(text) ?? [];
  if (region === undefined) return false;
  createDirectReader(world, app)(region, app.services.rds.service, 'ModifyDBCluster', {
    DBClusterIdentifier,
    EnableGlobalWriteForwarding: true,
  });
  return true;
}
