import type { CreateDBInstanceReadReplicaMessage, DBInstance } from '@aws-sdk/client-rds';
import { SUCCESSOR_TAG } from '../../../core/data/rds-replica/instance.ts';
import { type DatabaseShape, omitDefaultGroups } from '../../../core/data/shape.ts';
import { listSecurityGroupIds, type WithUndefinedValues, withoutAwsTags, withoutEmptyValues } from '../shape.ts';

/** Returns the settings of an instance. Its size and its engine's version are left out: they come from the writer. */
export function toReplicaShape(dbInstance: DBInstance): DatabaseShape {
  const { Engine, KmsKeyId, BackupRetentionPeriod, MonitoringRoleArn } = dbInstance;
  const parameterGroup = dbInstance.DBParameterGroups?.[0]?.DBParameterGroupName ?? 'default.';
  const optionGroup = dbInstance.OptionGroupMemberships?.[0]?.OptionGroupName ?? 'default:';
  // Of these engines only MySQL takes a parameter group (API reference, CreateDBInstanceReadReplica).
  const canSetParameterGroup = Engine === 'mysql';
  const instanceSettings = {
    DBInstanceClass: dbInstance.DBInstanceClass,
    MultiAZ: dbInstance.MultiAZ,
    Port: dbInstance.Endpoint?.Port,
    VpcSecurityGroupIds: listSecurityGroupIds(dbInstance.VpcSecurityGroups),
    DBParameterGroupName: canSetParameterGroup ? parameterGroup : undefined,
    OptionGroupName: optionGroup.startsWith('default:') ? undefined : optionGroup,
    PubliclyAccessible: dbInstance.PubliclyAccessible,
    AutoMinorVersionUpgrade: dbInstance.AutoMinorVersionUpgrade,
    CopyTagsToSnapshot: dbInstance.CopyTagsToSnapshot,
    DeletionProtection: dbInstance.DeletionProtection,
    EnableIAMDatabaseAuthentication: dbInstance.IAMDatabaseAuthenticationEnabled,
    EnableCloudwatchLogsExports: dbInstance.EnabledCloudwatchLogsExports,
    EnablePerformanceInsights: dbInstance.PerformanceInsightsEnabled,
    PerformanceInsightsKMSKeyId: dbInstance.PerformanceInsightsKMSKeyId,
    PerformanceInsightsRetentionPeriod: dbInstance.PerformanceInsightsRetentionPeriod,
    MaxAllocatedStorage: dbInstance.MaxAllocatedStorage,
    NetworkType: dbInstance.NetworkType,
    CACertificateIdentifier: dbInstance.CACertificateIdentifier,
    Tags: withoutAwsTags(dbInstance.TagList).filter(({ Key }) => Key !== SUCCESSOR_TAG),
  } satisfies Partial<WithUndefinedValues<CreateDBInstanceReadReplicaMessage>>;
  const DBSubnetGroupName = dbInstance.DBSubnetGroup?.DBSubnetGroupName;
  return {
    cluster: withoutEmptyValues({ Engine, DBSubnetGroupName, KmsKeyId, BackupRetentionPeriod }),
    instances: [withoutEmptyValues(instanceSettings)],
    left: [
      ...(canSetParameterGroup || parameterGroup.startsWith('default.')
        ? []
        : [`the parameter group ${parameterGroup} (aws rds modify-db-instance --db-parameter-group-name)`]),
      ...(dbInstance.AssociatedRoles ?? []).map(
        ({ RoleArn }) => `the role ${RoleArn} (aws rds add-role-to-db-instance)`,
      ),
      ...(MonitoringRoleArn === undefined ? [] : [`enhanced monitoring with the role ${MonitoringRoleArn}`]),
    ],
  };
}

export function toReplicaInput(
  name: string,
  sourceArn: string,
  { cluster: { DBSubnetGroupName, KmsKeyId }, instances: [instance = {}] }: DatabaseShape,
): CreateDBInstanceReadReplicaMessage {
  const settings = withoutEmptyValues({ ...omitDefaultGroups(instance), DBSubnetGroupName, KmsKeyId });
  return { ...settings, DBInstanceIdentifier: name, SourceDBInstanceIdentifier: sourceArn };
}
