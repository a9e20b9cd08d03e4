import { formatManagedPasswordBlocker } from '../../../core/data/managed-password.ts';
import type { ReplicaApp } from '../../../core/data/rds-replica/config.ts';
import { fitStorage } from '../../../core/data/rds-replica/storage.ts';
import { findQuotaBlocker, findRecreateBlocker } from '../../../core/data/region-capabilities.ts';
import type { ClientOptions } from '../../base/clients.ts';
import { readRegionCapabilities } from '../capabilities.ts';
import type { ClusterDetails } from '../database-client.ts';
import { describeStandbyInstance } from './instance.ts';

/** RDS User Guide, "Quotas and constraints for Amazon RDS". */
const MAX_REPLICAS = 15;

/** Returns why home's instance must not be deleted, or could not be created again, with the next action. */
export async function findReplicaRebuildBlocker(
  app: ReplicaApp,
  options: ClientOptions,
  { otherReplicas = [], memberOf, hasManagedPassword, shape }: ClusterDetails,
  version: string,
): Promise<string | undefined> {
  const { home, standby, recreate } = app.database;
  if (memberOf !== undefined) return `${home} is a read replica now. Check who created it`;
  // RDS would promote each of them to a writer.
  if (otherReplicas.length > 0)
    return `${home} has the read replicas ${otherReplicas.join(', ')}. Delete or promote them`;
  if (hasManagedPassword) return formatManagedPasswordBlocker({ type: 'instance', region: app.home, name: home });
  const writer = await describeStandbyInstance(app, options);
  if (writer.MasterUserSecret !== undefined)
    return formatManagedPasswordBlocker({ type: 'instance', region: app.standby, name: standby });
  if (writer.BackupRetentionPeriod === 0)
    return `${standby} has no automated backups, so it can have no replica. Set its backup retention`;
  if ((writer.ReadReplicaDBInstanceIdentifiers?.length ?? 0) >= MAX_REPLICAS)
    return `${standby} has ${MAX_REPLICAS} read replicas, and RDS allows no more. Delete one`;
  if (recreate !== 'api') return undefined;
  const [old = {}] = shape.instances;
  const { AllocatedStorage = writer.AllocatedStorage, ...storage } = fitStorage(old, writer.AllocatedStorage);
  const newShape = { ...shape, instances: [{ ...old, ...storage, AllocatedStorage }] };
  const capabilities = await readRegionCapabilities(app.home, options, newShape, version);
  const growth = { DBInstances: 0, AllocatedStorage: Number(AllocatedStorage) - Number(old['AllocatedStorage']) };
  return (
    findRecreateBlocker(newShape, version, app.home, capabilities) ?? findQuotaBlocker(growth, app.home, capabilities)
  );
}
