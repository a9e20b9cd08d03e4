import { getSnapshotNamePattern, STALE_SNAPSHOT_PREFIX } from '../../core/aws/snapshots.ts';
import { SIDES, type Side } from '../../core/base/side.ts';
import { SUCCESSOR_TAG } from '../../core/data/newest-data.ts';
import { MAX_INSTANCES_READ_BY_NAME, type ReplicaApp, reverseReplicaApp } from '../../core/data/rds-replica/config.ts';
import { FORCED_HOME_TAG } from '../../core/data/rds-replica/instance.ts';
import { buildArn } from '../deployment-target.ts';
import { allowRunBuilds } from './builds.ts';
import { allowUseDatabaseKmsKeys } from './database-keys.ts';
import { type Grant, grantIfAnyResource, unique } from './grant.ts';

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

/** Returns the applications whose standby Muster may replace, with that side as `home`. */
const listReplacedStandbys = (apps: Apps): Apps =>
  apps.filter(({ database }) => database.replaceStandby === true).map(reverseReplicaApp);

const GROUPS_WILDCARD_REASON = 'muster.yaml does not name the database’s subnet, parameter and option groups';
const SNAPSHOTS_WILDCARD_REASON = 'the names of Muster’s snapshots end in the operation';

/** An instance names its source and its replicas, so one call tells all. */
export const allowReadInstances = (apps: Apps): readonly Grant[] => [
  {
    sid: 'SeeReplicas',
    actions: ['rds:DescribeDBInstances'],
    isReadOnly: true,
    resources: listInstanceArns(apps, SIDES),
  },
];

export const allowListInstances = (apps: Apps): readonly Grant[] =>
  apps.length <= MAX_INSTANCES_READ_BY_NAME
    ? allowReadInstances(apps)
    : [
        {
          sid: 'ListReplicas',
          actions: ['rds:DescribeDBInstances'],
          isReadOnly: true,
          resources: unique(apps.flatMap((app) => SIDES.map((side) => buildArn('rds', app[side], 'db:*')))),
          wildcardReason: 'many instances are read as a list: a filter, which IAM does not see',
        },
      ];

export const allowPromoteReplica = (apps: Apps): readonly Grant[] => [
  { sid: 'PromoteReplica', actions: ['rds:PromoteReadReplica'], resources: listInstanceArns(apps, SIDES) },
  {
    sid: 'MarkStale',
    actions: ['rds:AddTagsToResource', 'rds:RemoveTagsFromResource'],
    resources: listInstanceArns(apps, SIDES),
    conditions: { 'ForAllValues:StringEquals': { 'aws:TagKeys': [SUCCESSOR_TAG, FORCED_HOME_TAG] } },
  },
];

/** Also whether home's region has what its instance is made of, which is read before the old one is deleted. */
const allowCheckBeforeDeletion = (apps: Apps): readonly Grant[] => [
  {
    sid: 'SeeInstanceSnapshots',
    actions: ['rds:DescribeDBSnapshots'],
    isReadOnly: true,
    resources: listSnapshotArns(apps),
    wildcardReason: SNAPSHOTS_WILDCARD_REASON,
  },
  {
    sid: 'SeeKeys',
    actions: ['kms:DescribeKey'],
    isReadOnly: true,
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
    isReadOnly: true,
    resources: ['*'],
    wildcardReason: 'these have no resource-level permissions',
  },
  {
    sid: 'SeeInstanceGroups',
    actions: ['rds:DescribeDBSubnetGroups', 'rds:DescribeDBParameterGroups', 'rds:DescribeOptionGroups'],
    isReadOnly: true,
    resources: listHomeRegionArns(apps, ['subgrp:*', 'pg:*', 'og:*']),
    wildcardReason: GROUPS_WILDCARD_REASON,
  },
];

export const allowSnapshotStaleInstance = (apps: Apps): readonly Grant[] =>
  allowSnapshotHomeInstance([...apps, ...listReplacedStandbys(apps)]);

const allowSnapshotHomeInstance = (apps: Apps): readonly Grant[] => [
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

/** A failback tags the standby's instance as stale, so IAM itself protects a replica that follows. */
export const allowDeleteStaleInstance = (apps: Apps): readonly Grant[] => [
  {
    sid: 'DeleteHomeInstance',
    actions: ['rds:ModifyDBInstance', 'rds:DeleteDBInstance'],
    resources: listInstanceArns(apps, ['home']),
  },
  ...grantIfAnyResource({
    sid: 'DeleteStaleStandby',
    actions: ['rds:ModifyDBInstance', 'rds:DeleteDBInstance'],
    resources: listInstanceArns(listReplacedStandbys(apps), ['home']),
    conditions: { Null: { [`aws:ResourceTag/${SUCCESSOR_TAG}`]: 'false' } },
  }),
];

/** IAM is asked about the source and the replica (RDS User Guide, "Creating a read replica in a different AWS Region"). */
export function allowRecreateInstance(apps: Apps): readonly Grant[] {
  const standbys = listReplacedStandbys(apps).filter(({ database }) => database.recreate === 'api');
  const created = [...apps, ...standbys];
  return [
    ...allowRunBuilds(
      apps.flatMap(({ database: { recreate } }) => (typeof recreate === 'object' ? [recreate.terraform] : [])),
    ),
    {
      sid: 'CreateReplica',
      actions: ['rds:CreateDBInstanceReadReplica'],
      resources: [...listInstanceArns(apps, SIDES), ...listHomeRegionArns(created, ['subgrp:*', 'pg:*', 'og:*'])],
      wildcardReason: GROUPS_WILDCARD_REASON,
    },
    {
      sid: 'ConfigureReplica',
      actions: ['rds:ModifyDBInstance', 'rds:RebootDBInstance'],
      resources: [...listInstanceArns(apps, ['home']), ...listHomeRegionArns(apps, ['pg:*'])],
      wildcardReason: GROUPS_WILDCARD_REASON,
    },
    { sid: 'TagReplica', actions: ['rds:AddTagsToResource'], resources: listInstanceArns(apps, ['home']) },
    ...grantIfAnyResource({
      sid: 'TagStandbyReplica',
      actions: ['rds:AddTagsToResource'],
      resources: listInstanceArns(standbys, ['home']),
      conditions: { 'ForAllValues:StringNotEqualsIgnoreCase': { 'aws:TagKeys': [SUCCESSOR_TAG] } },
    }),
    // MySQL takes its parameter group at the creation, and may need a reboot for it.
    ...grantIfAnyResource({
      sid: 'RebootStandbyReplica',
      actions: ['rds:RebootDBInstance'],
      resources: listInstanceArns(standbys, ['home']),
    }),
    // Aurora's statement may name other regions in its condition, and IAM takes a Sid once.
    ...allowUseDatabaseKmsKeys(created, ['home']).map((grant) => ({ ...grant, sid: 'UseReplicaKeys' })),
  ];
}
