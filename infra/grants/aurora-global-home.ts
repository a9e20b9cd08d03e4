import { listPermittedInstances } from '../../core/aws/aurora-instances.ts';
import { STALE_SNAPSHOT_PREFIX, snapshotPattern } from '../../core/aws/snapshots.ts';
import type { Aurora, AuroraApp } from '../../core/data/aurora-global/config.ts';
import { arn } from '../deployment-target.ts';
import { clusterArns, globalClusterArns } from './aurora-global.ts';
import { allowRunBuilds } from './builds.ts';
import { allowDatabaseKeys } from './database-keys.ts';
import { type Grant, grantIfAny, unique } from './grant.ts';

/**
 * Rights to home's half of a global database: one function may keep it, one may delete it, one may create it. Each names the
 * cluster that `muster.yaml` calls home's, and no right reaches the standby's but as the source of what is created.
 */
type Apps = readonly AuroraApp[];

const homeArns = (
  apps: Apps,
  listResources: (database: Aurora) => readonly string[],
  service = 'rds',
): readonly string[] =>
  unique(apps.flatMap(({ home, database }) => listResources(database).map((resource) => arn(service, home, resource))));

const homeClusterArns = (apps: Apps) => unique(clusterArns(apps, ['home']));
const uniqueGlobalClusterArns = (apps: Apps) => unique(globalClusterArns(apps));
const snapshotArns = (apps: Apps) =>
  homeArns(apps, ({ home }) => [`cluster-snapshot:${snapshotPattern(`${STALE_SNAPSHOT_PREFIX}${home}-`)}`]);
const groupArns = (apps: Apps) => homeArns(apps, () => ['subgrp:*', 'cluster-pg:*', 'pg:*']);
/** IAM is asked about the engine's default group, although the call names none (Service Authorization Reference). */
const optionGroupArns = (apps: Apps) => homeArns(apps, () => ['og:default*']);
const instanceArns = (apps: Apps) =>
  homeArns(apps, (database) => listPermittedInstances(database).map((name) => `db:${name}`));
const keyArns = (apps: Apps) => homeArns(apps, () => ['key/*'], 'kms');

const GROUPS_REASON = 'muster.yaml does not name the database’s subnet and parameter groups';
const SNAPSHOTS_REASON = 'the names of Muster’s snapshots end in the operation';
const INSTANCES_REASON = 'instances have names of their own, which begin with the cluster’s or are in muster.yaml';

export const allowReadHomeSnapshots = (apps: Apps): readonly Grant[] => [
  ...grantIfAny({
    sid: 'SeeOwnSnapshots',
    actions: ['rds:DescribeDBClusterSnapshots'],
    resources: snapshotArns(apps),
    pattern: SNAPSHOTS_REASON,
  }),
  ...grantIfAny({
    sid: 'SeeKeys',
    actions: ['kms:DescribeKey'],
    resources: keyArns(apps),
    pattern: 'muster.yaml does not name the database’s key, and its state is all that can be seen',
  }),
  ...allowReadRegionCapabilities(apps),
];

/** Whether home's region has what its cluster is made of: read before the old one is deleted. */
const allowReadRegionCapabilities = (apps: Apps): readonly Grant[] => [
  ...grantIfAny({
    sid: 'SeeOffer',
    actions: ['rds:DescribeDBEngineVersions', 'rds:DescribeOrderableDBInstanceOptions'],
    resources: ['*'],
    pattern: 'these have no resource-level permissions',
  }),
  ...grantIfAny({
    sid: 'SeeDatabaseGroups',
    actions: ['rds:DescribeDBSubnetGroups', 'rds:DescribeDBClusterParameterGroups', 'rds:DescribeDBParameterGroups'],
    resources: groupArns(apps),
    pattern: GROUPS_REASON,
  }),
];

export const allowSnapshotHome = (apps: Apps): readonly Grant[] => [
  ...allowReadHomeSnapshots(apps),
  ...grantIfAny({
    sid: 'TakeSnapshots',
    actions: ['rds:CreateDBClusterSnapshot'],
    resources: [...homeClusterArns(apps), ...snapshotArns(apps)],
    pattern: SNAPSHOTS_REASON,
  }),
  ...grantIfAny({
    sid: 'TagSnapshots',
    actions: ['rds:AddTagsToResource'],
    resources: snapshotArns(apps),
    pattern: SNAPSHOTS_REASON,
  }),
];

/** The only rights to delete a database that Muster grants. */
export const allowDeleteHome = (apps: Apps): readonly Grant[] => [
  ...grantIfAny({
    sid: 'LeaveGlobal',
    actions: ['rds:RemoveFromGlobalCluster'],
    resources: [...uniqueGlobalClusterArns(apps), ...homeClusterArns(apps)],
  }),
  ...grantIfAny({
    sid: 'DeleteCluster',
    actions: ['rds:ModifyDBCluster', 'rds:DeleteDBCluster'],
    resources: homeClusterArns(apps),
  }),
  ...grantIfAny({
    sid: 'DeleteInstances',
    actions: ['rds:DeleteDBInstance'],
    resources: instanceArns(apps),
    pattern: INSTANCES_REASON,
  }),
  ...grantIfAny({
    sid: 'DeleteGlobal',
    actions: ['rds:DeleteGlobalCluster'],
    resources: uniqueGlobalClusterArns(apps),
  }),
];

export const allowRecreateHome = (apps: Apps): readonly Grant[] => {
  const sources = unique(clusterArns(apps, ['standby']));
  const projects = apps.flatMap(({ database: { recreate } }) =>
    typeof recreate === 'object' ? [recreate.terraform] : [],
  );
  return [
    ...allowRunBuilds(projects),
    ...grantIfAny({
      sid: 'CreateGlobal',
      actions: ['rds:CreateGlobalCluster'],
      resources: [...uniqueGlobalClusterArns(apps), ...sources],
    }),
    ...grantIfAny({
      sid: 'CreateHome',
      actions: ['rds:CreateDBCluster', 'rds:CreateDBInstance'],
      resources: [
        ...uniqueGlobalClusterArns(apps),
        ...homeClusterArns(apps),
        ...instanceArns(apps),
        ...groupArns(apps),
        ...optionGroupArns(apps),
      ],
      pattern: `${GROUPS_REASON}; ${INSTANCES_REASON}`,
    }),
    ...grantIfAny({
      sid: 'TagHome',
      actions: ['rds:AddTagsToResource'],
      resources: [...homeClusterArns(apps), ...instanceArns(apps)],
      pattern: INSTANCES_REASON,
    }),
    ...allowDatabaseKeys(apps, ['home']),
  ];
};
