import type { Side } from '../../core/base/side.ts';
import { listStores, listStoresOfKind } from '../../core/data/stores.ts';
import { buildArn, buildGlobalArn, type DeploymentTarget } from '../deployment-target.ts';
import {
  collectFromSides,
  type Grant,
  grantIfAnyResource,
  grantReadOnAllResources,
  listApplications,
} from './grant.ts';

/**
 * This file grants the rights to check the replication of data stores. None of them reads or writes an item or object.
 * `replicaSides` are the sides that receive the replicated data.
 */

const listTableArns = (deployment: DeploymentTarget, replicaSides: readonly Side[]): readonly string[] =>
  collectFromSides(deployment, replicaSides, (app, side) =>
    listStoresOfKind(app, 'dynamodb-table').map(({ name }) => buildArn('dynamodb', app[side], `table/${name}`)),
  );

/** The right to describe each DynamoDB table's replica. */
export const allowReadTables = (deployment: DeploymentTarget, replicaSides: readonly Side[]): readonly Grant[] =>
  grantIfAnyResource({
    sid: 'SeeTables',
    actions: ['dynamodb:DescribeTable'],
    isReadOnly: true,
    resources: listTableArns(deployment, replicaSides),
  });

/** Returns the ARNs of the replication's source buckets, which are on the side opposite to each replica. */
const listSourceBucketArns = (deployment: DeploymentTarget, replicaSides: readonly Side[]): readonly string[] =>
  collectFromSides(deployment, replicaSides, (app, side) =>
    listStoresOfKind(app, 's3-bucket').map((bucket) =>
      buildGlobalArn('s3', bucket[side === 'home' ? 'standby' : 'home']),
    ),
  );

/** The rights to read the source buckets' replication rules and encryption, and to list S3 Batch Replication jobs. */
export const allowReadBucketReplication = (
  deployment: DeploymentTarget,
  replicaSides: readonly Side[],
): readonly Grant[] => [
  ...grantIfAnyResource({
    sid: 'SeeReplication',
    actions: ['s3:GetReplicationConfiguration', 's3:GetEncryptionConfiguration'],
    isReadOnly: true,
    resources: listSourceBucketArns(deployment, replicaSides),
  }),
  ...grantReadOnAllResources(
    'SeeCopyJobs',
    ['s3:ListJobs'],
    listSourceBucketArns(deployment, replicaSides).length > 0,
    'ListJobs has no resource-level permission',
  ),
];

/** The right to read the destination buckets' encryption settings, which name the KMS key for the copies. */
export const allowReadBucketEncryption = (deployment: DeploymentTarget, sides: readonly Side[]): readonly Grant[] =>
  grantIfAnyResource({
    sid: 'SeeBucketKeys',
    actions: ['s3:GetEncryptionConfiguration'],
    isReadOnly: true,
    resources: collectFromSides(deployment, sides, (app, side) =>
      listStoresOfKind(app, 's3-bucket').map((bucket) => buildGlobalArn('s3', bucket[side])),
    ),
  });

/** The right to read the lag metrics of tables and buckets, for a function without the database's read rights. */
export const allowReadStoreLags = (deployment: DeploymentTarget): readonly Grant[] =>
  grantReadOnAllResources(
    'SeeStoreLags',
    ['cloudwatch:GetMetricData'],
    listApplications(deployment).some((app) => listStores(app).length > 0),
    'GetMetricData has no resource-level permission',
  );

/** The rights to fail over the Global Datastores that `muster.yaml` names. Their ARNs have no region. */
export const allowPromoteCaches = (deployment: DeploymentTarget): readonly Grant[] =>
  grantIfAnyResource({
    sid: 'PromoteCaches',
    actions: ['elasticache:DescribeGlobalReplicationGroups', 'elasticache:FailoverGlobalReplicationGroup'],
    resources: collectFromSides(deployment, ['standby'], ({ caches = [] }) =>
      caches.map(({ globalDatastore }) => buildArn('elasticache', '', `globalreplicationgroup:${globalDatastore}`)),
    ),
  });
