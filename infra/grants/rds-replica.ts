import { getSnapshotNamePattern, STALE_SNAPSHOT_PREFIX } from '../../core/aws/snapshots.ts';
import { SIDES, type Side } from '../../core/base/side.ts';
import type { ReplicaApp } from '../../core/data/rds-replica/config.ts';
import { SUCCESSOR_TAG } from '../../core/data/rds-replica/instance.ts';
import { buildArn } from '../deployment-target.ts';
import { allowRunBuilds } from './builds.ts';
import { allowUseDatabaseKmsKeys } from './database-keys.ts';
import { type Grant, unique } from './grant.ts';

type Apps = readonly ReplicaApp[];

const listInstanceArns = (apps: Apps, sides: readonly Side[]): readonly string[] =>
  unique(
    apps.flatMap((app) => sides.map((side) => buildArn('rds', app[side], `db:${app.database[side].toLowerCase()}`))),
  );
const listHomeRegionArns = (apps: Apps, resources: readonly string[], service = 'rds'): readonly string[] =>
  unique(apps.flatMap(({ home }) => resources.map((resource) => buildArn(service, home, resource))));
const listSnapshotArns = (apps: Apps): readonly string[] =>
  apps.map(({ home, database }) =>
    buildArn(
      'rds',
      home,
      `snapshot:${getSnapshotNamePattern(`${STALE_SNAPSHOT_PREFIX}${database.home.toLowerCase()}-`)}`,
    ),
  );

const GROUPS_WILDCARD_REASON = 'muster.yaml does not name the database’s subnet, parameter and option groups';
const SNAPSHOTS_WILDCARD_REASON = 'the names of Muster’s snapshots end in the operation';

/** An instance names its source and its replicas, so one call tells all. */
export const allowReadInstances = (apps: Apps): readonly Grant[] => [
  { sid: 'SeeReplicas', actions: ['rds:DescribeDBInstances'], resources: listInstanceArns(apps, SIDES) },
];

export const allowPromoteReplica = (apps: Apps): readonly Grant[] => [
  { sid: 'PromoteReplica', actions: ['rds:PromoteReadReplica'], resources: listInstanceArns(apps, SIDES) },
  {
    sid: 'MarkStale',
    actions: ['rds:AddTagsToResource', 'rds:RemoveTagsFromResource'],
    resources: listInstanceArns(apps, SIDES),
    conditions: { 'ForAllValues:StringEquals': { 'aws:TagKeys': [SUCCESSOR_TAG] } },
  },
];

/** Also whether home's region has what its instance is made of, which is read before the old one is deleted. */
const allowCheckBeforeDeletion = (apps: Apps): readonly Grant[] => [
  {
    sid: 'SeeInstanceSnapshots',
    actions: ['rds:DescribeDBSnapshots'],
    resources: listSnapshotArns(apps),
    wildcardReason: SNAPSHOTS_WILDCARD_REASON,
  },
  {
    sid: 'SeeKeys',
    actions: ['kms:DescribeKey'],
    resources: listHomeRegionArns(apps, ['key/*'], 'kms'),
    wildcardReason: 'muster.yaml does not name the database’s key, and its state is all that can be seen',
  },
  {
    sid: 'SeeOffer',
    actions: [
      'rds:DescribeAccountAttributes',
      'rds:DescribeDBEngineVersions',
      'rds:DescribeOrderableDBInstanceOptions',
    ],
    resources: ['*'],
    wildcardReason: 'these have no resource-level permissions',
  },
  {
    sid: 'SeeInstanceGroups',
    actions: ['rds:DescribeDBSubnetGroups', 'rds:DescribeDBParameterGroups', 'rds:DescribeOptionGroups'],
    resources: listHomeRegionArns(apps, ['subgrp:*', 'pg:*', 'og:*']),
    wildcardReason: GROUPS_WILDCARD_REASON,
  },
];

export const allowSnapshotHomeInstance = (apps: Apps): readonly Grant[] => [
  ...allowCheckBeforeDeletion(apps),
  {
    sid: 'TakeInstanceSnapshots',
    actions: ['rds:CreateDBSnapshot'],
    resources: [...listInstanceArns(apps, ['home']), ...listSnapshotArns(apps)],
    wildcardReason: SNAPSHOTS_WILDCARD_REASON,
  },
  {
    sid: 'TagInstanceSnapshots',
    actions: ['rds:AddTagsToResource'],
    resources: listSnapshotArns(apps),
    wildcardReason: SNAPSHOTS_WILDCARD_REASON,
  },
];

/** No role may delete the standby's instance. */
export const allowDeleteHomeInstance = (apps: Apps): readonly Grant[] => [
  {
    sid: 'DeleteHomeInstance',
    actions: ['rds:ModifyDBInstance', 'rds:DeleteDBInstance'],
    resources: listInstanceArns(apps, ['home']),
  },
];

/** IAM is asked about the source and the replica (RDS User Guide, "Creating a read replica in a different AWS Region"). */
export const allowRecreateHomeInstance = (apps: Apps): readonly Grant[] => [
  ...allowRunBuilds(
    apps.flatMap(({ database: { recreate } }) => (typeof recreate === 'object' ? [recreate.terraform] : [])),
  ),
  {
    sid: 'CreateReplica',
    actions: ['rds:CreateDBInstanceReadReplica'],
    resources: [...listInstanceArns(apps, SIDES), ...listHomeRegionArns(apps, ['subgrp:*', 'pg:*', 'og:*'])],
    wildcardReason: GROUPS_WILDCARD_REASON,
  },
  {
    sid: 'ConfigureReplica',
    actions: ['rds:ModifyDBInstance', 'rds:RebootDBInstance'],
    resources: [...listInstanceArns(apps, ['home']), ...listHomeRegionArns(apps, ['pg:*'])],
    wildcardReason: GROUPS_WILDCARD_REASON,
  },
  { sid: 'TagReplica', actions: ['rds:AddTagsToResource'], resources: listInstanceArns(apps, ['home']) },
  // Aurora's statement may name other regions in its condition, and IAM takes a Sid once.
  ...allowUseDatabaseKmsKeys(apps, ['home']).map((grant) => ({ ...grant, sid: 'UseReplicaKeys' })),
];
