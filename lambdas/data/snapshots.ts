import type { DBSnapshot } from '@aws-sdk/client-rds';
import { OPERATION_TAG, type SnapshotObserved } from '../../core/aws/snapshots.ts';
import { readKmsKeyState } from '../aws/key-state.ts';
import type { ClientOptions } from '../base/clients.ts';

/** Converts an instance snapshot. Cluster snapshots use it too, after renaming the five fields that differ. */
export const toSnapshotObservation = (snapshot: DBSnapshot): SnapshotObserved => ({
  id: snapshot.DBSnapshotIdentifier ?? '',
  arn: snapshot.DBSnapshotArn ?? '',
  cluster: snapshot.DBInstanceIdentifier ?? '',
  status: snapshot.Status ?? 'unknown',
  createdAt: snapshot.SnapshotCreateTime?.toISOString(),
  clusterResourceId: snapshot.DbiResourceId,
  encrypted: snapshot.Encrypted === true,
  kmsKey: snapshot.KmsKeyId,
  operation: snapshot.TagList?.find(({ Key }) => Key === OPERATION_TAG)?.Value,
});

/** Returns undefined if the snapshot has no key. */
export const readSnapshotKeyState = async (
  region: string,
  clientOptions: ClientOptions,
  snapshot: SnapshotObserved | undefined,
): Promise<string | undefined> =>
  snapshot?.encrypted === true && snapshot.kmsKey !== undefined
    ? readKmsKeyState(region, clientOptions, snapshot.kmsKey)
    : undefined;
