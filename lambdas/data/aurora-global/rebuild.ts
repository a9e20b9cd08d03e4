import {
  CreateDBClusterCommand,
  type CreateDBClusterMessage,
  CreateDBInstanceCommand,
  type CreateDBInstanceMessage,
  CreateGlobalClusterCommand,
  DeleteDBClusterCommand,
  DeleteDBInstanceCommand,
  DeleteGlobalClusterCommand,
  ModifyDBClusterCommand,
  type RDSClient,
  RemoveFromGlobalClusterCommand,
} from '@aws-sdk/client-rds';
import type { Act } from '../../../core/aws/acts.ts';
import { formatHomeInstancesSetting, listUnpermittedInstances } from '../../../core/aws/aurora-instances.ts';
import type { AuroraConfig } from '../../../core/data/aurora-global/config.ts';
import type { AppRegions } from '../../../core/data/database-rules.ts';
import {
  findMember,
  formatInstances,
  isInstanceServing,
  NO_GLOBAL_CLUSTER,
} from '../../../core/data/database-state.ts';
import { isFailedStatus, parseClusterName } from '../../../core/data/rebuild.ts';
import { findRecreateBlocker } from '../../../core/data/region-capabilities.ts';
import { type DatabaseShape, omitDefaultGroups } from '../../../core/data/shape.ts';
import { getRdsClient } from '../../aws/rds.ts';
import type { ClientOptions } from '../../base/clients.ts';
import { readRegionCapabilities } from '../capabilities.ts';
import type {
  ActiveDatabase,
  ClusterDetails,
  RebuildCall,
  RebuildClient,
  RebuildProgress,
} from '../database-client.ts';
import { readSnapshotKeyState } from '../snapshots.ts';
import { createAuroraRegionClient } from './database.ts';
import { describeClusterDetails, readConnectionCounts } from './home-database.ts';
import { createClusterSnapshotClient } from './snapshots.ts';

export function createAuroraRebuildClient(
  database: AuroraConfig,
  app: AppRegions,
  clientOptions: ClientOptions,
): RebuildClient {
  const { home: name } = database;
  const [homeRds, snapshots] = [
    getRdsClient(app.home, clientOptions),
    createClusterSnapshotClient(app.home, clientOptions),
  ];
  return {
    name,
    observeHome: () => describeClusterDetails(app.home, clientOptions, name),
    observeWriter: () => createAuroraRegionClient(app.standby, clientOptions).readCluster(database.standby),
    observeConnections: (since_ms, now_ms) => readConnectionCounts(app.home, clientOptions, name, since_ms, now_ms),
    observeSnapshot: snapshots.find,
    observeKeyState: (snapshot) => readSnapshotKeyState(app.home, clientOptions, snapshot),
    takeSnapshot: (id, operation) => snapshots.create(name, id, operation),
    findRebuildObstacle: async ({ instances, shape }, version, deployedConfig) => {
      if (deployedConfig?.kind === 'aurora-global') {
        const unpermitted = listUnpermittedInstances(
          deployedConfig,
          instances.map(({ id }) => id),
        );
        const remedy = `Write "${formatHomeInstancesSetting(deployedConfig, unpermitted)}" under database in muster.yaml, and deploy Muster`;
        if (unpermitted.length > 0) return `Muster's roles may not delete ${unpermitted.join(', ')}. ${remedy}`;
      }
      // If people or their code create the cluster, they check this themselves.
      if (database.recreate === 'by-hand' || typeof database.recreate === 'object') return undefined;
      return findRecreateBlocker(
        shape,
        version,
        app.home,
        await readRegionCapabilities(app.home, clientOptions, shape, version),
      );
    },
    listDeletions: (home) => listNextDeletionCalls(homeRds, home),
    planCleanUp: (active) => planGlobalClusterDeletion(homeRds, active),
    planReplicationSource: (active) => planGlobalClusterCreation(getRdsClient(app.standby, clientOptions), active),
    planFollower: (active, home, shape, application) => {
      if (home === undefined) return shape && planClusterCreation(homeRds, name, active, shape);
      if (home.memberOf === active.globalCluster || findMember(active, home.arn) !== undefined) {
        return planInstanceCreation(homeRds, name, home, shape);
      }
      const why = `there is a cluster ${name} that does not follow ${parseClusterName(active.writer.arn)}: it was created meanwhile. Abort, and type /dr failback ${application} for a plan that fits`;
      return { do: 'pause', why };
    },
    getRescueClient: (side) => {
      const { list, copy: copySnapshot } = createClusterSnapshotClient(app[side], clientOptions);
      return {
        cluster: database[side],
        within_days: database.rescueWithin_days,
        list: () => list(database[side]),
        copySnapshot,
      };
    },
  };
}

const toChangeProgress = (act: Act, apply: RebuildCall['apply']): RebuildProgress => ({
  do: 'change',
  changes: [{ act, action: { act, apply } }],
});

/** Lifting the deletion protection is a separate act, so that the thread and CloudTrail show it. */
function listNextDeletionCalls(client: RDSClient, home: ClusterDetails): readonly RebuildCall[] {
  const { arn, memberOf: globalCluster } = home;
  const cluster = parseClusterName(arn);
  if (globalCluster !== undefined) {
    const leaveCommand = new RemoveFromGlobalClusterCommand({
      GlobalClusterIdentifier: globalCluster,
      DbClusterIdentifier: arn,
    });
    return [{ act: { kind: 'leave-global-cluster', cluster, globalCluster }, apply: () => client.send(leaveCommand) }];
  }
  if (home.isProtected) {
    const unprotect = new ModifyDBClusterCommand({ DBClusterIdentifier: cluster, DeletionProtection: false });
    return [{ act: { kind: 'unprotect-cluster', cluster }, apply: () => client.send(unprotect) }];
  }
  const remainingInstances = home.instances.filter(({ status }) => status !== 'deleting');
  if (remainingInstances.length > 0) {
    return remainingInstances.map(({ id }) => ({
      act: { kind: 'delete-instance', instance: id },
      apply: () => client.send(new DeleteDBInstanceCommand({ DBInstanceIdentifier: id })),
    }));
  }
  // The step has seen a snapshot, so no final one is needed.
  const deleteCommand = new DeleteDBClusterCommand({ DBClusterIdentifier: cluster, SkipFinalSnapshot: true });
  return [{ act: { kind: 'delete-cluster', cluster }, apply: () => client.send(deleteCommand) }];
}

/** Deletes the rest of the old global cluster, because the new one needs its name. */
function planGlobalClusterDeletion(client: RDSClient, active: ActiveDatabase): RebuildProgress | undefined {
  const { globalCluster, status, members, writer } = active;
  if (status === NO_GLOBAL_CLUSTER || findMember(active, writer.arn) !== undefined) return undefined;
  if (members.length > 0) {
    const memberArns = members.map(({ clusterArn }) => clusterArn).join(', ');
    const why = `the old global cluster ${globalCluster} still has members (${memberArns}): take them out of it (docs/steps.md, section "delete-stale"). Retry looks again`;
    return { do: 'pause', why };
  }
  if (status === 'deleting') return { do: 'wait', why: `the old global cluster ${globalCluster} is being deleted` };
  const deleteCommand = new DeleteGlobalClusterCommand({ GlobalClusterIdentifier: globalCluster });
  return toChangeProgress({ kind: 'delete-global-cluster', globalCluster }, () => client.send(deleteCommand));
}

/** Creates the global cluster from the writer, in the writer's region. */
function planGlobalClusterCreation(client: RDSClient, active: ActiveDatabase): RebuildProgress | undefined {
  const { globalCluster, status, writer } = active;
  const source = parseClusterName(writer.arn);
  if (status === NO_GLOBAL_CLUSTER) {
    const input = { GlobalClusterIdentifier: globalCluster, SourceDBClusterIdentifier: writer.arn };
    const createCommand = new CreateGlobalClusterCommand(input);
    return toChangeProgress({ kind: 'create-global-cluster', globalCluster, source }, () => client.send(createCommand));
  }
  if (findMember(active, writer.arn)?.isWriter === true) return undefined;
  return { do: 'wait', why: `${source} is not the writer of the global cluster ${globalCluster} yet (${status})` };
}

function planClusterCreation(
  client: RDSClient,
  name: string,
  active: ActiveDatabase,
  { cluster }: DatabaseShape,
): RebuildProgress {
  const input = {
    ...omitDefaultGroups(cluster),
    // A secondary needs both, or AWS refuses it (CloudFormation reference, AWS::RDS::DBCluster, `KmsKeyId`).
    ...(cluster['KmsKeyId'] === undefined ? {} : { StorageEncrypted: true }),
    DBClusterIdentifier: name,
    GlobalClusterIdentifier: active.globalCluster,
    EngineVersion: active.writer.engineVersion,
  };
  const createCommand = new CreateDBClusterCommand(input as CreateDBClusterMessage);
  return toChangeProgress({ kind: 'create-cluster', cluster: name, source: parseClusterName(active.writer.arn) }, () =>
    client.send(createCommand),
  );
}

function planInstanceCreation(
  client: RDSClient,
  name: string,
  home: ClusterDetails,
  shape: DatabaseShape | undefined,
): RebuildProgress | undefined {
  const failedParts = [{ id: name, status: home.status }, ...home.instances].filter(({ status }) =>
    isFailedStatus(status),
  );
  if (failedParts.length > 0) {
    const statusText = failedParts.map(({ id, status }) => `${id} is ${status}`).join(', ');
    const why = `AWS did not bring it up: ${statusText}. Delete it by hand (docs/steps.md, section "recreate-home"); Retry makes it again`;
    return { do: 'pause', why };
  }
  const instanceShapes = shape?.instances ?? [];
  const missingInstances = instanceShapes.filter(
    (instanceShape) => !home.instances.some(({ id }) => id === instanceShape['DBInstanceIdentifier']),
  );
  // Compares the number of instances too, because instances that were created by hand may have other names.
  if (home.instances.length < instanceShapes.length && missingInstances.length > 0) {
    const changes = missingInstances.map((instanceShape) => {
      const input = {
        ...omitDefaultGroups(instanceShape),
        DBClusterIdentifier: name,
        Engine: String(shape?.cluster['Engine']),
      };
      const createCommand = new CreateDBInstanceCommand(input as CreateDBInstanceMessage);
      const act = {
        kind: 'create-instance',
        instance: String(instanceShape['DBInstanceIdentifier']),
        cluster: name,
      } as const;
      return { act, action: { act, apply: () => client.send(createCommand) } };
    });
    return { do: 'change', changes };
  }
  const isClusterServing =
    home.status === 'available' && home.instances.length > 0 && home.instances.every(isInstanceServing);
  return isClusterServing
    ? undefined
    : { do: 'wait', why: `${name} is ${home.status}, with ${formatInstances(home.instances)}` };
}
