import type { CreateDBInstanceReadReplicaMessage } from '@aws-sdk/client-rds';
import { AwsError } from '../../service.ts';
import { INSTANCE_SETTINGS, type InstanceSettings, instanceSettings } from './shape.ts';

export const REPLICA_SETTINGS: readonly string[] = [
  ...INSTANCE_SETTINGS,
  ...['MultiAZ', 'EnableIAMDatabaseAuthentication', 'EnableCloudwatchLogsExports', 'OptionGroupName'],
  ...['StorageType', 'AllocatedStorage', 'MaxAllocatedStorage', 'Iops', 'StorageThroughput'],
];

/**
 * Returns a new replica's settings. Only the storage size is inherited from the source (API reference,
 * CreateDBInstanceReadReplica).
 */
export function toReplicaSettings(
  input: Partial<CreateDBInstanceReadReplicaMessage>,
  sourceSize_gib = 100,
): InstanceSettings {
  const { OptionGroupName } = input;
  // The API reference calls it unsupported, and does not say whether RDS refuses or ignores it.
  if (input.DatabaseInsightsMode !== undefined)
    throw new AwsError('InvalidParameterCombination', 'A new replica takes no DatabaseInsightsMode.');
  return {
    ...instanceSettings({ ...input }),
    DatabaseInsightsMode: 'standard',
    MultiAZ: input.MultiAZ,
    IAMDatabaseAuthenticationEnabled: input.EnableIAMDatabaseAuthentication,
    EnabledCloudwatchLogsExports: input.EnableCloudwatchLogsExports,
    OptionGroupMemberships: OptionGroupName === undefined ? undefined : [{ OptionGroupName }],
    ...toStorage(input, sourceSize_gib),
  };
}

/** RDS User Guide, "Amazon RDS DB instance storage" and "Managing capacity automatically". The messages are ours. */
function toStorage(input: Partial<CreateDBInstanceReadReplicaMessage>, sourceSize_gib: number): InstanceSettings {
  const { AllocatedStorage = sourceSize_gib, MaxAllocatedStorage, Iops, StorageThroughput } = input;
  const { StorageType = Iops === undefined ? 'gp3' : 'io1' } = input;
  const refuseIf = (isWrong: boolean, message: string): void => {
    if (isWrong) throw new AwsError('InvalidParameterCombination', message);
  };
  refuseIf(AllocatedStorage < sourceSize_gib, 'A replica cannot have less storage than its source.');
  refuseIf(
    MaxAllocatedStorage !== undefined && MaxAllocatedStorage * 10 < AllocatedStorage * 11,
    'Max storage size must be at least 10% greater than the allocated storage.',
  );
  refuseIf(
    StorageType.startsWith('io') && (Iops ?? 0) * 2 < (MaxAllocatedStorage ?? AllocatedStorage),
    'Invalid iops to storage ratio.',
  );
  const storage = { StorageType, AllocatedStorage, MaxAllocatedStorage };
  if (StorageType !== 'gp3') {
    refuseIf(StorageThroughput !== undefined, 'Only gp3 takes a storage throughput.');
    return { ...storage, Iops, StorageThroughput: 0 };
  }
  if (AllocatedStorage < 400) {
    refuseIf((Iops ?? StorageThroughput) !== undefined, 'Below 400 GiB, gp3 takes no IOPS and no throughput.');
    return { ...storage, Iops: 3_000, StorageThroughput: 125 };
  }
  const speed = { Iops: Iops ?? 12_000, StorageThroughput: StorageThroughput ?? 500 };
  refuseIf(speed.Iops < 12_000 || speed.StorageThroughput < 500, 'IOPS or throughput are below the baseline.');
  return { ...storage, ...speed };
}
