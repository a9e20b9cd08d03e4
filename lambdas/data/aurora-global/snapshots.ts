import { DescribeKeyCommand, KMSClient } from '@aws-sdk/client-kms';
import {
  CopyDBClusterSnapshotCommand,
  CreateDBClusterSnapshotCommand,
  type DBClusterSnapshot,
  DescribeDBClusterSnapshotsCommand,
} from '@aws-sdk/client-rds';
import {
  OPERATION_TAG,
  RESCUE_COPY_PREFIX,
  RESCUE_SNAPSHOT_PREFIX,
  type SnapshotObserved,
  STALE_SNAPSHOT_PREFIX,
} from '../../../core/aws/snapshots.ts';
import { type ClientOptions, cachePerRegion, createClientConfig } from '../../base/clients.ts';
import { getRdsClient, ignoreNotFound, readAllPages } from './database.ts';

/** The cluster snapshots of one region, as far as Muster has to do with them. */
export interface SnapshotClient {
  /** Returns the snapshots of a cluster: rescue snapshots, and those that Muster made. */
  of(cluster: string): Promise<readonly SnapshotObserved[]>;
  /** Returns the snapshot with this name, of any cluster. Undefined if there is none. */
  find(id: string): Promise<SnapshotObserved | undefined>;
  /** Starts a manual snapshot, tagged with the operation. */
  create(cluster: string, targetName: string, operation: string): Promise<void>;
  /** `KeyState` as KMS gives it, such as `Enabled`. */
  keyState(key: string): Promise<string>;
  /** Copies a snapshot to a manual one, which does not expire. The copy is tagged with the operation. */
  copy(id: string, targetName: string, operation: string): Promise<void>;
}

const getKmsClient = cachePerRegion(
  (region, clientOptions: ClientOptions) => new KMSClient(createClientConfig(region, clientOptions)),
);

const SNAPSHOT_PREFIXES = [RESCUE_SNAPSHOT_PREFIX, RESCUE_COPY_PREFIX, STALE_SNAPSHOT_PREFIX];

export function snapshotClient(region: string, clientOptions: ClientOptions): SnapshotClient {
  const rds = getRdsClient(region, clientOptions);
  return {
    of: async (cluster) => {
      const pages = await readAllPages(
        (cursor) => rds.send(new DescribeDBClusterSnapshotsCommand({ DBClusterIdentifier: cluster, ...cursor })),
        Number.POSITIVE_INFINITY,
      );
      return pages
        .flatMap((page) => page.DBClusterSnapshots ?? [])
        .map(toSnapshotObservation)
        .filter(({ id }) => SNAPSHOT_PREFIXES.some((prefix) => id.startsWith(prefix)));
    },
    find: async (id) => {
      const pending = rds.send(new DescribeDBClusterSnapshotsCommand({ DBClusterSnapshotIdentifier: id }));
      return (await ignoreNotFound('DBClusterSnapshot', pending))?.DBClusterSnapshots?.map(toSnapshotObservation)[0];
    },
    create: async (cluster, targetName, operation) => {
      await rds.send(
        new CreateDBClusterSnapshotCommand({
          DBClusterIdentifier: cluster,
          DBClusterSnapshotIdentifier: targetName,
          Tags: [{ Key: OPERATION_TAG, Value: operation }],
        }),
      );
    },
    keyState: async (KeyId) => {
      const { KeyMetadata } = await getKmsClient(region, clientOptions).send(new DescribeKeyCommand({ KeyId }));
      return KeyMetadata?.KeyState ?? 'unknown';
    },
    copy: async (id, targetName, operation) => {
      await rds.send(
        new CopyDBClusterSnapshotCommand({
          SourceDBClusterSnapshotIdentifier: id,
          TargetDBClusterSnapshotIdentifier: targetName,
          CopyTags: true,
          Tags: [{ Key: OPERATION_TAG, Value: operation }],
        }),
      );
    },
  };
}

const toSnapshotObservation = (snapshot: DBClusterSnapshot): SnapshotObserved => ({
  id: snapshot.DBClusterSnapshotIdentifier ?? '',
  arn: snapshot.DBClusterSnapshotArn ?? '',
  cluster: snapshot.DBClusterIdentifier ?? '',
  status: snapshot.Status ?? 'unknown',
  at: snapshot.SnapshotCreateTime?.toISOString(),
  clusterId: snapshot.DbClusterResourceId,
  encrypted: snapshot.StorageEncrypted === true,
  key: snapshot.KmsKeyId,
  operation: snapshot.TagList?.find(({ Key }) => Key === OPERATION_TAG)?.Value,
});
