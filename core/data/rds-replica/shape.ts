import type { RdsInstance } from '../../aws/rds-instance.ts';
import { SUCCESSOR_TAG } from '../newest-data.ts';
import {
  type DatabaseShape,
  listLostSignIn,
  listSecurityGroupIds,
  omitDefaultGroups,
  withoutAwsTags,
  withoutEmptyValues,
} from '../shape.ts';
import { FORCED_HOME_TAG } from './instance.ts';
import { fitStorage } from './storage.ts';

type Settings = DatabaseShape['cluster'];

/** Returns the settings of an instance. Its engine's version is left out: it comes from the writer. */
export function toReplicaShape(instance: RdsInstance): DatabaseShape {
  const { Engine, KmsKeyId, BackupRetentionPeriod, MonitoringRoleArn } = instance;
  const { PreferredBackupWindow, PreferredMaintenanceWindow } = instance;
  const optionGroup = instance.OptionGroupMemberships?.[0]?.OptionGroupName ?? 'default:';
  const settings = {
    DBInstanceClass: instance.DBInstanceClass,
    MultiAZ: instance.MultiAZ,
    Port: instance.Endpoint?.Port,
    VpcSecurityGroupIds: listSecurityGroupIds(instance.VpcSecurityGroups),
    DBParameterGroupName: instance.DBParameterGroups?.[0]?.DBParameterGroupName,
    OptionGroupName: optionGroup.startsWith('default:') ? undefined : optionGroup,
    PubliclyAccessible: instance.PubliclyAccessible,
    AutoMinorVersionUpgrade: instance.AutoMinorVersionUpgrade,
    CopyTagsToSnapshot: instance.CopyTagsToSnapshot,
    DeletionProtection: instance.DeletionProtection,
    EnableIAMDatabaseAuthentication: instance.IAMDatabaseAuthenticationEnabled,
    EnableCloudwatchLogsExports: instance.EnabledCloudwatchLogsExports,
    EnablePerformanceInsights: instance.PerformanceInsightsEnabled,
    PerformanceInsightsKMSKeyId: instance.PerformanceInsightsKMSKeyId,
    PerformanceInsightsRetentionPeriod: instance.PerformanceInsightsRetentionPeriod,
    StorageType: instance.StorageType,
    AllocatedStorage: instance.AllocatedStorage,
    Iops: instance.Iops,
    StorageThroughput: instance.StorageThroughput,
    DedicatedLogVolume: instance.DedicatedLogVolume || undefined,
    MaxAllocatedStorage: instance.MaxAllocatedStorage,
    NetworkType: instance.NetworkType,
    CACertificateIdentifier: instance.CACertificateIdentifier,
    Tags: withoutAwsTags(instance.TagList).filter(({ Key }) => Key !== SUCCESSOR_TAG && Key !== FORCED_HOME_TAG),
  };

  const DBSubnetGroupName = instance.DBSubnetGroup?.DBSubnetGroupName;
  return {
    cluster: withoutEmptyValues({
      Engine,
      DBSubnetGroupName,
      KmsKeyId,
      BackupRetentionPeriod,
      PreferredBackupWindow,
      PreferredMaintenanceWindow,
    }),
    instances: [withoutEmptyValues(settings)],
    left: [
      ...listLostSignIn(instance.IAMDatabaseAuthenticationEnabled),
      ...(instance.DatabaseInsightsMode === 'advanced' ? ['the advanced mode of Database Insights'] : []),
      ...(instance.DomainMemberships ?? []).map(({ Domain }) => `Kerberos sign-in with the directory ${Domain}`),
      ...(instance.DBInstanceAutomatedBackupsReplications?.length
        ? ['the copying of its backups to another region']
        : []),
      ...(instance.AssociatedRoles ?? []).map(({ RoleArn }) => `the role ${RoleArn} (aws rds add-role-to-db-instance)`),
      ...(MonitoringRoleArn === undefined ? [] : [`enhanced monitoring with the role ${MonitoringRoleArn}`]),
    ],
  };
}

/**
 * Of the supported engines, only MySQL accepts a parameter group at creation (API reference,
 * CreateDBInstanceReadReplica).
 */
const canCreateWithParameterGroup = ({ cluster }: DatabaseShape): boolean => cluster['Engine'] === 'mysql';

/** Returns the settings for CreateDBInstanceReadReplica from a writer of that size. */
export function getCreationSettings(shape: DatabaseShape, writerSize_gib: number | undefined): Settings {
  const { DBSubnetGroupName, KmsKeyId } = shape.cluster;
  const instance = omitDefaultGroups(shape.instances[0] ?? {});
  return withoutEmptyValues({
    ...instance,
    // Stored shapes may have this setting, which the call does not support.
    DatabaseInsightsMode: undefined,
    ...fitStorage(instance, writerSize_gib),
    ...(canCreateWithParameterGroup(shape) ? {} : { DBParameterGroupName: undefined }),
    DBSubnetGroupName,
    KmsKeyId,
  });
}

/** Returns the settings that only ModifyDBInstance takes. A parameter group among them needs a reboot. */
export function getLaterSettings(shape: DatabaseShape): Settings {
  const { PreferredBackupWindow, PreferredMaintenanceWindow } = shape.cluster;
  const { DBParameterGroupName } = omitDefaultGroups(shape.instances[0] ?? {});
  return withoutEmptyValues({
    ...(canCreateWithParameterGroup(shape) ? {} : { DBParameterGroupName }),
    PreferredBackupWindow,
    PreferredMaintenanceWindow,
  });
}

const LATER_SETTING_LABELS: Readonly<Record<string, string>> = {
  DBParameterGroupName: 'a reboot with the parameter group',
  PreferredBackupWindow: 'the backup window',
  PreferredMaintenanceWindow: 'the maintenance window',
};

/**
 * Returns the shape without the settings that only ModifyDBInstance can apply. Those that the `created` instance lacks
 * are added to `left`, for people to apply.
 */
export function leaveLaterSettings(shape: DatabaseShape, created: DatabaseShape | undefined): DatabaseShape {
  const [wanted, current] = [getLaterSettings(shape), created && getLaterSettings(created)];
  const omitLater = (settings: Settings): Settings =>
    Object.fromEntries(Object.entries(settings).filter(([name]) => !(name in wanted)));
  const missing = Object.entries(wanted).filter(([name, value]) => current?.[name] !== value);
  return {
    cluster: omitLater(shape.cluster),
    instances: shape.instances.map(omitLater),
    left: [...missing.map(([name, value]) => `${LATER_SETTING_LABELS[name]} ${value}`), ...shape.left],
  };
}

const hasOwnParameterGroup = ({ DBParameterGroups: [group] = [] }: RdsInstance): boolean =>
  group?.DBParameterGroupName?.startsWith('default.') === false;

const COMPARED_SETTINGS: Readonly<Record<string, (instance: RdsInstance) => boolean | undefined>> = {
  'Multi-AZ': (instance) => instance.MultiAZ,
  'IAM sign-in': (instance) => instance.IAMDatabaseAuthenticationEnabled,
  'a parameter group of its own': hasOwnParameterGroup,
};

/** Returns the labels of the settings that the writer has and the replica lacks, such as `Multi-AZ`. */
export const listMissingSettings = (writer: RdsInstance, replica: RdsInstance): readonly string[] =>
  Object.entries(COMPARED_SETTINGS).flatMap(([label, isOn]) => (isOn(writer) && !isOn(replica) ? [label] : []));
