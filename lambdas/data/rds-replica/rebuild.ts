import {
  CreateDBInstanceReadReplicaCommand,
  CreateDBSnapshotCommand,
  DeleteDBInstanceCommand,
  DescribeDBSnapshotsCommand,
  ModifyDBInstanceCommand,
} from '@aws-sdk/client-rds';
import { OPERATION_TAG } from '../../../core/aws/snapshots.ts';
import type { AppRegions } from '../../../core/data/database-rules.ts';
import { isInstanceArnOfSide, type ReplicaConfig, reverseReplicaApp } from '../../../core/data/rds-replica/config.ts';
import { findReplicationSourceArn, toClusterObserved } from '../../../core/data/rds-replica/instance.ts';
import { isFailedStatus } from '../../../core/data/rebuild.ts';
import { findRecreateBlocker } from '../../../core/data/region-capabilities.ts';
import { getRdsClient, ignoreRdsNotFound } from '../../aws/rds.ts';
import type { ClientOptions } from '../../base/clients.ts';
import { readRegionCapabilities } from '../capabilities.ts';
import type { RebuildClient } from '../database-client.ts';
import { readSnapshotKeyState, toSnapshotObservation } from '../snapshots.ts';
import { readStandbyMetric } from './client.ts';
import { describeStandbyInstance } from './instance.ts';
import { toReplicaInput, toReplicaShape } from './shape.ts';

export function createReplicaRebuildClient(
  database: ReplicaConfig,
  regions: AppRegions,
  options: ClientOptions,
): RebuildClient {
  const app = { database, home: regions.home, standby: regions.standby };
  const [homeName, reversedApp] = [database.home, reverseReplicaApp(app)];
  const rds = getRdsClient(app.home, options);
  const DBInstanceIdentifier = homeName;
  return {
    homeDatabaseName: homeName,
    observeHome: async () => {
      const instance = await ignoreRdsNotFound('DBInstance', describeStandbyInstance(reversedApp, options));
      if (instance === undefined) return undefined;
      const { arn, id = '', status, instances } = toClusterObserved(reversedApp, instance);
      const [hasDeletionProtection, encrypted] = [
        instance.DeletionProtection === true,
        instance.StorageEncrypted === true,
      ];
      const otherReplicas = instance.ReadReplicaDBInstanceIdentifiers?.filter(
        (replicaId) => !isInstanceArnOfSide(app, 'standby', replicaId),
      );
      const memberOf = findReplicationSourceArn(instance);
      return {
        arn,
        id,
        status,
        memberOf,
        hasDeletionProtection,
        encrypted,
        instances,
        otherReplicas,
        shape: toReplicaShape(instance),
      };
    },
    observeWriter: async () => toClusterObserved(app, await describeStandbyInstance(app, options)),
    observeConnections: async (since_ms, now_ms) => {
      const window_minutes = Math.ceil((now_ms - since_ms) / 60_000);
      const points = await readStandbyMetric(reversedApp, options, 'DatabaseConnections', window_minutes, now_ms, 60);
      return points.map(({ value, age_s }) => ({ count: value, age_s }));
    },
    observeSnapshot: async (id) => {
      const answer = await ignoreRdsNotFound(
        'DBSnapshot',
        rds.send(new DescribeDBSnapshotsCommand({ DBSnapshotIdentifier: id })),
      );
      return answer?.DBSnapshots?.map(toSnapshotObservation)[0];
    },
    observeKeyState: (snapshot) => readSnapshotKeyState(app.home, options, snapshot),
    takeSnapshot: async (DBSnapshotIdentifier, operation) => {
      const Tags = [{ Key: OPERATION_TAG, Value: operation }];
      await rds.send(new CreateDBSnapshotCommand({ DBInstanceIdentifier, DBSnapshotIdentifier, Tags }));
    },
    findRebuildBlocker: async ({ otherReplicas = [], memberOf, shape }, version) => {
      if (memberOf !== undefined) return `${homeName} is a read replica now. Check who created it`;
      // RDS would promote each of them to a writer.
      if (otherReplicas.length > 0)
        return `${homeName} has the read replicas ${otherReplicas.join(', ')}. Delete or promote them`;
      if ((await describeStandbyInstance(app, options)).BackupRetentionPeriod === 0) {
        return `${database.standby} has no automated backups, so it can have no replica. Set its backup retention`;
      }
      if (database.recreate !== 'api') return undefined;
      return findRecreateBlocker(
        shape,
        version,
        app.home,
        await readRegionCapabilities(app.home, options, shape, version),
      );
    },
    listNextDeletionCalls: ({ hasDeletionProtection }) => {
      const unprotectCommand = new ModifyDBInstanceCommand({ DBInstanceIdentifier, DeletionProtection: false });
      // The step has seen a snapshot, so no final one is needed. Automated backups stay until they expire.
      const deleteCommand = new DeleteDBInstanceCommand({
        DBInstanceIdentifier,
        SkipFinalSnapshot: true,
        DeleteAutomatedBackups: false,
      });
      return hasDeletionProtection
        ? [{ act: { kind: 'unprotect-cluster', cluster: homeName }, apply: () => rds.send(unprotectCommand) }]
        : [{ act: { kind: 'delete-instance', instance: homeName }, apply: () => rds.send(deleteCommand) }];
    },
    planCleanUp: () => undefined,
    planReplicationSource: () => undefined,
    planFollowerCreation: ({ writer }, home, shape, application) => {
      if (home === undefined) {
        if (shape === undefined) return undefined;
        const createCommand = new CreateDBInstanceReadReplicaCommand(toReplicaInput(homeName, writer.arn, shape));
        const act = { kind: 'create-replica', instance: homeName, source: database.standby } as const;
        return { do: 'change', changes: [{ act, action: { act, apply: () => rds.send(createCommand) } }] };
      }
      if (isFailedStatus(home.status)) {
        const command = `aws rds delete-db-instance --region ${app.home} --db-instance-identifier ${homeName} --skip-final-snapshot`;
        return {
          do: 'pause',
          why: `AWS did not bring up ${homeName}: it is ${home.status}. Remove the cause, ${home.hasDeletionProtection ? 'lift its deletion protection, ' : ''}and delete it: ${command}. Retry creates it again`,
        };
      }
      if (home.status !== 'deleting' && home.memberOf !== writer.arn) {
        const why = `there is an instance ${homeName} that does not follow ${database.standby}. Abort, and type /dr failback ${application} for a plan that fits`;
        return { do: 'pause', why };
      }
      const isCreatingOrDeleting = home.status === 'creating' || home.status === 'deleting';
      return isCreatingOrDeleting ? { do: 'wait', why: `${homeName} is ${home.status}`, every_s: 60 } : undefined;
    },
    getRescueClient: null,
  };
}
