import type { CreateDBInstanceReadReplicaMessage, DBInstance } from '@aws-sdk/client-rds';
import { SUCCESSOR_TAG } from '../../../core/data/rds-replica/instance.ts';
import { type DatabaseShape, omitDefaultGroups } from '../../../core/data/shape.ts';
import { listSecurityGroupIds, type Nullable, withoutAwsTags, withoutEmptyValues } from '../shape.ts';

/** Returns the settings of an instance. Its size and its engine's version are left out: they come from the writer. */
export function toInstanceShape(described: DBInstance): DatabaseShape {
  const { Engine, KmsKeyId, BackupRetentionPeriod, MonitoringRoleArn } = described;
  const parameterGroup = described.DBParameterGroups?.[0]?.DBParameterGroupName ?? 'default.';
  const optionGroup = described.OptionGroupMemberships?.[0]?.OptionGroupName ?? 'default:';
  // Of these engines only MySQL takes a parameter group (API reference, CreateDBInstanceReadReplica).
  const takesParameterGroup = Engine === 'mysql';
  const instance = {
    DBInstanceClass: described.DBInstanceClass,
    MultiAZ: described.MultiAZ,
    Port: described.Endpoint?.Port,
    VpcSecurityGroupIds: listSecurityGroupIds(described.VpcSecurityGroups),
    DBParameterGroupName: takesParameterGroup ? parameterGroup : undefined,
    OptionGroupName: optionGroup.startsWith('default:') ? undefined : optionGroup,
    PubliclyAccessible: described.PubliclyAccessible,
    AutoMinorVersionUpgrade: described.AutoMinorVersionUpgrade,
    CopyTagsToSnapshot: described.CopyTagsToSnapshot,
    DeletionProtection: described.DeletionProtection,
    EnableIAMDatabaseAuthentication: described.IAMDatabaseAuthenticationEnabled,
    EnableCloudwatchLogsExports: described.EnabledCloudwatchLogsExports,
    EnablePerformanceInsights: described.PerformanceInsightsEnabled,
    PerformanceInsightsKMSKeyId: described.PerformanceInsightsKMSKeyId,
    PerformanceInsightsRetentionPeriod: described.PerformanceInsightsRetentionPeriod,
    MaxAllocatedStorage: described.MaxAllocatedStorage,
    NetworkType: described.NetworkType,
    CACertificateIdentifier: described.CACertificateIdentifier,
    Tags: withoutAwsTags(described.TagList).filter(({ Key }) => Key !== SUCCESSOR_TAG),
  } satisfies Partial<Nullable<CreateDBInstanceReadReplicaMessage>>;
  const DBSubnetGroupName = described.DBSubnetGroup?.DBSubnetGroupName;
  return {
    cluster: withoutEmptyValues({ Engine, DBSubnetGroupName, KmsKeyId, BackupRetentionPeriod }),
    instances: [withoutEmptyValues(instance)],
    left: [
      ...(takesParameterGroup || parameterGroup.startsWith('default.')
        ? []
        : [`the parameter group ${parameterGroup} (aws rds modify-db-instance --db-parameter-group-name)`]),
      ...(described.AssociatedRoles ?? []).map(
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
