import { RESCUE_COPY_PREFIX, RESCUE_SNAPSHOT_PREFIX, snapshotPattern } from '../../core/aws/snapshots.ts';
import { SIDES, type Side } from '../../core/base/side.ts';
import type { AuroraApp } from '../../core/data/aurora-global/config.ts';
import { arn } from '../deployment-target.ts';
import { allowDatabaseKeys } from './database-keys.ts';
import { type Grant, grantIfAny, unique } from './grant.ts';

type Apps = readonly AuroraApp[];

/** Returns what `find` finds on these sides of all applications. */
const mapClusters = (apps: Apps, sides: readonly Side[], toValue: (region: string, cluster: string) => string) =>
  apps.flatMap((app) => sides.map((side) => toValue(app[side], app.database[side])));
/** Global clusters belong to no region. */
export const globalClusterArns = (apps: Apps): readonly string[] =>
  apps.map(({ database }) => arn('rds', '', `global-cluster:${database.globalCluster}`));
export const clusterArns = (apps: Apps, sides: readonly Side[]): readonly string[] =>
  mapClusters(apps, sides, (region, cluster) => arn('rds', region, `cluster:${cluster}`));
const wildcardArns = (apps: Apps, sides: readonly Side[], type: string): readonly string[] =>
  unique(mapClusters(apps, sides, (region) => arn('rds', region, `${type}:*`)));

export const allowReadMembers = (apps: Apps): readonly Grant[] =>
  grantIfAny({ sid: 'SeeGlobal', actions: ['rds:DescribeGlobalClusters'], resources: globalClusterArns(apps) });

export const allowReadClusters = (apps: Apps, sides: readonly Side[]): readonly Grant[] => [
  ...grantIfAny({ sid: 'SeeClusters', actions: ['rds:DescribeDBClusters'], resources: clusterArns(apps, sides) }),
  ...allowReadInstances(apps, sides),
];

export const allowReadInstances = (apps: Apps, sides: readonly Side[]): readonly Grant[] =>
  grantIfAny({
    sid: 'SeeInstances',
    actions: ['rds:DescribeDBInstances'],
    resources: wildcardArns(apps, sides, 'db'),
    pattern: 'instances are asked for by their cluster: a filter, which IAM does not see',
  });

/**
 * Finds Aurora's snapshot of a cluster that was left, and copies it to one that does not expire. Its name ends in a time
 * that Aurora makes up; the copies are Muster's own by their names.
 */
export function allowKeepSnapshots(apps: Apps, sides: readonly Side[]): readonly Grant[] {
  const snapshotArns = (prefix: string) =>
    mapClusters(apps, sides, (region, cluster) =>
      arn('rds', region, `cluster-snapshot:${snapshotPattern(`${prefix}${cluster}-`)}`),
    );
  return [
    ...grantIfAny({
      sid: 'SeeSnapshots',
      actions: ['rds:DescribeDBClusterSnapshots'],
      resources: [...clusterArns(apps, sides), ...wildcardArns(apps, sides, 'cluster-snapshot')],
      pattern: 'snapshots are asked for by their cluster: a filter, which IAM does not see',
    }),
    ...grantIfAny({
      sid: 'KeepSnapshots',
      actions: ['rds:CopyDBClusterSnapshot', 'rds:AddTagsToResource'],
      resources: [...snapshotArns(RESCUE_SNAPSHOT_PREFIX), ...snapshotArns(RESCUE_COPY_PREFIX)],
      pattern: 'the names of snapshots end in a time',
    }),
    ...allowDatabaseKeys(apps, sides),
  ];
}

export function allowListClusters(apps: Apps): readonly Grant[] {
  const pattern = 'many applications are looked at by lists: a filter, which IAM does not see';
  return [
    {
      sid: 'ListGlobal',
      actions: ['rds:DescribeGlobalClusters'],
      resources: [arn('rds', '', 'global-cluster:*')],
      pattern,
    },
    {
      sid: 'ListClusters',
      actions: ['rds:DescribeDBClusters'],
      resources: wildcardArns(apps, SIDES, 'cluster'),
      pattern,
    },
  ];
}

/** Switchover, failover, detach: of the configured clusters. Deleting one is another's right. */
export const allowMoveWriter = (apps: Apps): readonly Grant[] =>
  grantIfAny({
    sid: 'MoveDatabase',
    actions: ['rds:SwitchoverGlobalCluster', 'rds:FailoverGlobalCluster', 'rds:RemoveFromGlobalCluster'],
    resources: [...globalClusterArns(apps), ...clusterArns(apps, SIDES)],
  });
