import * as v from 'valibot';
import type { MetricPoint } from './stores.ts';

const OptionalString = v.optional(v.string());

/** What Muster reads of a DB instance outside Aurora (RDS API reference, DBInstance). */
export const RdsInstanceSchema = v.object({
  DBInstanceArn: OptionalString,
  DbiResourceId: OptionalString,
  DBInstanceStatus: OptionalString,
  DBInstanceClass: OptionalString,
  Engine: OptionalString,
  EngineVersion: OptionalString,
  Endpoint: v.optional(v.object({ Address: OptionalString })),
  KmsKeyId: OptionalString,
  DBSubnetGroup: v.optional(v.object({ DBSubnetGroupName: OptionalString })),
  VpcSecurityGroups: v.optional(v.array(v.object({ VpcSecurityGroupId: OptionalString }))),
  DBClusterIdentifier: OptionalString,
  ReadReplicaSourceDBClusterIdentifier: OptionalString,
  ReadReplicaSourceDBInstanceIdentifier: OptionalString,
  ReadReplicaDBInstanceIdentifiers: v.optional(v.array(v.string())),
  StatusInfos: v.optional(v.array(v.object({ StatusType: OptionalString, Status: OptionalString }))),
  TagList: v.optional(v.array(v.object({ Key: OptionalString, Value: OptionalString }))),
});
export type RdsInstance = v.InferOutput<typeof RdsInstanceSchema>;

/** The standby's instance of a database with a read replica. */
export interface ReplicaObserved {
  readonly instance: RdsInstance;
  /** Undefined if home was not asked or did not answer. */
  readonly homeInstance: RdsInstance | undefined;
  /** `ReplicaLag` in seconds, newest first. It is -1 while the replication is broken. */
  readonly lagPoints: readonly MetricPoint[];
  /** The latest instant at which it had all writes of its source, in Unix milliseconds. 0 if nothing proves one. */
  readonly completeAt_ms: number;
}
