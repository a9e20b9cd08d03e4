import * as v from 'valibot';
import type { MetricPoint } from './stores.ts';

const optionalString = v.optional(v.string());
const optionalNumber = v.optional(v.number());
const optionalBoolean = v.optional(v.boolean());

/** What Muster reads of a DB instance outside Aurora (RDS API reference, DBInstance). */
export const RdsInstanceSchema = v.object({
  DBInstanceArn: optionalString,
  DbiResourceId: optionalString,
  InstanceCreateTime: v.optional(v.date()),
  DBInstanceStatus: optionalString,
  DBInstanceClass: optionalString,
  Engine: optionalString,
  EngineVersion: optionalString,
  Endpoint: v.optional(v.object({ Address: optionalString, Port: optionalNumber })),
  KmsKeyId: optionalString,
  DBSubnetGroup: v.optional(v.object({ DBSubnetGroupName: optionalString })),
  VpcSecurityGroups: v.optional(v.array(v.object({ VpcSecurityGroupId: optionalString }))),
  DBClusterIdentifier: optionalString,
  ReadReplicaSourceDBClusterIdentifier: optionalString,
  ReadReplicaSourceDBInstanceIdentifier: optionalString,
  ReadReplicaDBInstanceIdentifiers: v.optional(v.array(v.string())),
  StatusInfos: v.optional(v.array(v.object({ StatusType: optionalString, Status: optionalString }))),
  TagList: v.optional(v.array(v.object({ Key: optionalString, Value: optionalString }))),
  DBParameterGroups: v.optional(
    v.array(v.object({ DBParameterGroupName: optionalString, ParameterApplyStatus: optionalString })),
  ),
  OptionGroupMemberships: v.optional(v.array(v.object({ OptionGroupName: optionalString }))),
  AssociatedRoles: v.optional(v.array(v.object({ RoleArn: optionalString }))),
  DomainMemberships: v.optional(v.array(v.object({ Domain: optionalString }))),
  DBInstanceAutomatedBackupsReplications: v.optional(v.array(v.unknown())),
  MasterUserSecret: v.optional(v.object({ SecretArn: optionalString })),
  EnabledCloudwatchLogsExports: v.optional(v.array(v.string())),
  MultiAZ: optionalBoolean,
  PubliclyAccessible: optionalBoolean,
  AutoMinorVersionUpgrade: optionalBoolean,
  CopyTagsToSnapshot: optionalBoolean,
  DeletionProtection: optionalBoolean,
  IAMDatabaseAuthenticationEnabled: optionalBoolean,
  PerformanceInsightsEnabled: optionalBoolean,
  DedicatedLogVolume: optionalBoolean,
  BackupRetentionPeriod: optionalNumber,
  PerformanceInsightsRetentionPeriod: optionalNumber,
  AllocatedStorage: optionalNumber,
  MaxAllocatedStorage: optionalNumber,
  Iops: optionalNumber,
  StorageThroughput: optionalNumber,
  StorageType: optionalString,
  PerformanceInsightsKMSKeyId: optionalString,
  DatabaseInsightsMode: optionalString,
  MonitoringRoleArn: optionalString,
  NetworkType: optionalString,
  CACertificateIdentifier: optionalString,
  PreferredBackupWindow: optionalString,
  PreferredMaintenanceWindow: optionalString,
});
export type RdsInstance = v.InferOutput<typeof RdsInstanceSchema>;

/** The observed state of the standby's DB instance, for a database that uses an RDS read replica. */
export interface ReplicaObserved {
  readonly instance: RdsInstance;
  /** Undefined if home was not asked or did not answer. */
  readonly homeInstance: RdsInstance | undefined;
  /** `ReplicaLag` in seconds, newest first. It is -1 while the replication is broken. */
  readonly lagPoints: readonly MetricPoint[];
  /** The latest time at which the replica had all writes of its source, in Unix milliseconds. 0 if unknown. */
  readonly replicatedUntil_ms: number;
  /** The replica has applied all writes up to this time, and may lack later ones. Used when the source is never idle. */
  readonly appliedUntil_ms?: number;
}
