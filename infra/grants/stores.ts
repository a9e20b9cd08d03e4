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
 * The rights to see whether a side follows the other one in each store. No item or object is read or written. `replicaSides`
 * are those that follow.
 */

const listTableArns = (deployment: DeploymentTarget, replicaSides: readonly Side[]): readonly string[] =>
  collectFromSides(deployment, replicaSides, (app, side) =>
    listStoresOfKind(app, 'dynamodb-table').map(({ name }) => buildArn('dynamodb', app[side], `table/${name}`)),
  );

/** The table in the region that follows. */
export const allowReadTables = (deployment: DeploymentTarget, replicaSides: readonly Side[]): readonly Grant[] =>
  grantIfAnyResource({
    sid: 'SeeTables',
    actions: ['dynamodb:DescribeTable'],
    isReadOnly: true,
    resources: listTableArns(deployment, replicaSides),
  });

/** The buckets that are copied are on the other side. */
const listSourceBucketArns = (deployment: DeploymentTarget, replicaSides: readonly Side[]): readonly string[] =>
  collectFromSides(deployment, replicaSides, (app, side) =>
    listStoresOfKind(app, 's3-bucket').map((bucket) =>
      buildGlobalArn('s3', bucket[side === 'home' ? 'standby' : 'home']),
    ),
  );

/** The replication rules and the encryption of the buckets, and the jobs that copy what the rules did not. */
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

/** The key that the copies get in the buckets that follow. */
export const allowReadBucketEncryption = (deployment: DeploymentTarget, sides: readonly Side[]): readonly Grant[] =>
  grantIfAnyResource({
    sid: 'SeeBucketKeys',
    actions: ['s3:GetEncryptionConfiguration'],
    isReadOnly: true,
    resources: collectFromSides(deployment, sides, (app, side) =>
      listStoresOfKind(app, 's3-bucket').map((bucket) => buildGlobalArn('s3', bucket[side])),
    ),
  });

/** How far tables and buckets are behind, for a function that reads nothing of databases. */
export const allowReadStoreLags = (deployment: DeploymentTarget): readonly Grant[] =>
  grantReadOnAllResources(
    'SeeStoreLags',
    ['cloudwatch:GetMetricData'],
    listApplications(deployment).some((app) => listStores(app).length > 0),
    'GetMetricData has no resource-level permission',
  );

/** The Global Datastores that `muster.yaml` names; their ARNs have no region. */
export const allowPromoteCaches = (deployment: DeploymentTarget): readonly Grant[] =>
  grantIfAnyResource({
    sid: 'PromoteCaches',
    actions: ['elasticache:DescribeGlobalReplicationGroups', 'elasticache:FailoverGlobalReplicationGroup'],
    resources: collectFromSides(deployment, ['standby'], ({ caches = [] }) =>
      caches.map(({ globalDatastore }) => buildArn('elasticache', '', `globalreplicationgroup:${globalDatastore}`)),
    ),
  });
