import type { CreateDBClusterMessage, CreateDBInstanceMessage, DBCluster, DBInstance } from '@aws-sdk/client-rds';
import { isAutoscaledReplica } from '../../../core/aws/aurora-instances.ts';
import type { DatabaseShape } from '../../../core/data/shape.ts';
import { listSecurityGroupIds, type Nullable, withoutAwsTags, withoutEmptyValues } from '../shape.ts';

/**
 * Converts what RDS describes into the input that creates the same again. Some names differ between the two (API
 * reference, DBCluster and CreateDBCluster, DBInstance and CreateDBInstance).
 */
export function toDatabaseShape(cluster: DBCluster, instances: readonly DBInstance[]): DatabaseShape {
  // Aurora's own scaling adds its replicas again, once it is registered for the new cluster.
  const provisioned = instances.filter(({ DBInstanceIdentifier: id = '' }) => !isAutoscaledReplica(id));
  const scaling =
    provisioned.length === instances.length ? [] : ['the scaling of its replicas (Application Auto Scaling)'];
  return {
    cluster: toClusterShape(cluster),
    instances: provisioned.map(toInstanceShape),
    left: [...listUnrestoredSettings(cluster), ...scaling],
  };
}

function toClusterShape(described: DBCluster): DatabaseShape['cluster'] {
  const input = {
    Engine: described.Engine,
    DBSubnetGroupName: described.DBSubnetGroup,
    VpcSecurityGroupIds: listSecurityGroupIds(described.VpcSecurityGroups),
    DBClusterParameterGroupName: described.DBClusterParameterGroup,
    // A secondary of an encrypted global database needs a key of its own region (AWS facts, "Create a secondary").
    KmsKeyId: described.KmsKeyId,
    Port: described.Port,
    BackupRetentionPeriod: described.BackupRetentionPeriod,
    PreferredBackupWindow: described.PreferredBackupWindow,
    PreferredMaintenanceWindow: described.PreferredMaintenanceWindow,
    DeletionProtection: described.DeletionProtection,
    EnableIAMDatabaseAuthentication: described.IAMDatabaseAuthenticationEnabled,
    EnableCloudwatchLogsExports: described.EnabledCloudwatchLogsExports,
    EnableGlobalWriteForwarding: described.GlobalWriteForwardingRequested,
    CopyTagsToSnapshot: described.CopyTagsToSnapshot,
    StorageType: described.StorageType,
    NetworkType: described.NetworkType,
    ServerlessV2ScalingConfiguration: described.ServerlessV2ScalingConfiguration,
    DatabaseInsightsMode: described.DatabaseInsightsMode,
    EnablePerformanceInsights: described.PerformanceInsightsEnabled,
    PerformanceInsightsKMSKeyId: described.PerformanceInsightsKMSKeyId,
    PerformanceInsightsRetentionPeriod: described.PerformanceInsightsRetentionPeriod,
    Tags: withoutAwsTags(described.TagList),
  } satisfies Partial<Nullable<CreateDBClusterMessage>>;
  return withoutEmptyValues(input);
}

function toInstanceShape(described: DBInstance): DatabaseShape['instances'][number] {
  const input = {
    DBInstanceIdentifier: described.DBInstanceIdentifier,
    DBInstanceClass: described.DBInstanceClass,
    AvailabilityZone: described.AvailabilityZone,
    PromotionTier: described.PromotionTier,
    DBParameterGroupName: described.DBParameterGroups?.[0]?.DBParameterGroupName,
    PreferredMaintenanceWindow: described.PreferredMaintenanceWindow,
    AutoMinorVersionUpgrade: described.AutoMinorVersionUpgrade,
    PubliclyAccessible: described.PubliclyAccessible,
    EnablePerformanceInsights: described.PerformanceInsightsEnabled,
    PerformanceInsightsKMSKeyId: described.PerformanceInsightsKMSKeyId,
    PerformanceInsightsRetentionPeriod: described.PerformanceInsightsRetentionPeriod,
    CACertificateIdentifier: described.CACertificateIdentifier,
    Tags: withoutAwsTags(described.TagList),
  } satisfies Partial<Nullable<CreateDBInstanceMessage>>;
  return withoutEmptyValues(input);
}

/**
 * Returns the settings that a new cluster does not get. Either creating it does not restore them, or Muster would need
 * the permission to pass a role that the configuration does not name.
 */
function listUnrestoredSettings(described: DBCluster): readonly string[] {
  const roles = (described.AssociatedRoles ?? []).flatMap(({ RoleArn }) => RoleArn ?? []);
  return [
    ...roles.map((role) => `the role ${role} of the cluster (aws rds add-role-to-db-cluster)`),
    ...(described.MonitoringRoleArn === undefined
      ? []
      : [`enhanced monitoring with the role ${described.MonitoringRoleArn}`]),
    ...(described.HttpEndpointEnabled === true ? ['the Data API (aws rds enable-http-endpoint)'] : []),
  ];
}
