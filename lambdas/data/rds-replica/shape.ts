import type { CreateDBInstanceReadReplicaMessage, DBInstance } from '@aws-sdk/client-rds';
import { SUCCESSOR_TAG } from '../../../core/data/rds-replica/instance.ts';
import { type DatabaseShape, omitDefaultGroups } from '../../../core/data/shape.ts';
import { listSecurityGroupIds, type WithUndefinedValues, withoutAwsTags, withoutEmptyValues } from '../shape.ts';

/** Returns the settings of an instance. Its size and its engine's version are left out: they come from the writer. */
export function toReplicaShape(instance: DBInstance): DatabaseShape {
  const { Engine, KmsKeyId, BackupRetentionPeriod, MonitoringRoleArn } = instance;
  const parameterGroup = instance.DBParameterGroups?.[0]?.DBParameterGroupName ?? 'default.';
  const optionGroup = instance.OptionGroupMemberships?.[0]?.OptionGroupName ?? 'default:';
  // Of these engines only MySQL takes a parameter group (API reference, CreateDBInstanceReadReplica).
  const canSetParameterGroup = Engine === 'mysql';
  const settings = {
    DBInstanceClass: instance.DBInstanceClass,
    MultiAZ: instance.MultiAZ,
    Port: instance.Endpoint?.Port,
    VpcSecurityGroupIds: listSecurityGroupIds(instance.VpcSecurityGroups),
    DBParameterGroupName: canSetParameterGroup ? parameterGroup : undefined,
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
    MaxAllocatedStorage: instance.MaxAllocatedStorage,
    NetworkType: instance.NetworkType,
    CACertificateIdentifier: instance.CACertificateIdentifier,
    Tags: withoutAwsTags(instance.TagList).filter(({ Key }) => Key !== SUCCESSOR_TAG),
  } satisfies Partial<WithUndefinedValues<CreateDBInstanceReadReplicaMessage>>;
  const DBSubnetGroupName = instance.DBSubnetGroup?.DBSubnetGroupName;
  return {
    cluster: withoutEmptyValues({ Engine, DBSubnetGroupName, KmsKeyId, BackupRetentionPeriod }),
    instances: [withoutEmptyValues(settings)],
    left: [
      ...(canSetParameterGroup || parameterGroup.startsWith('default.')
        ? []
        : [`the parameter group ${parameterGroup} (aws rds modify-db-instance --db-parameter-group-name)`]),
      ...(instance.AssociatedRoles ?? []).map(({ RoleArn }) => `the role ${RoleArn} (aws rds add-role-to-db-instance)`),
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
