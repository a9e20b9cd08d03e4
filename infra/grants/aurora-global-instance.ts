import type { AuroraApp } from '../../core/data/aurora-global/config.ts';
import { getInstanceToAdd } from '../../core/data/aurora-global/instances.ts';
import { buildArn } from '../deployment-target.ts';
import { allowReadClusters } from './aurora-global.ts';
import { type Grant, grantIfAnyResource, unique } from './grant.ts';

type Apps = readonly AuroraApp[];

/** Returns the ARNs of the added instance, its cluster or its parameter group, for applications with `addInstance`. */
const listAddedInstanceArns = (apps: Apps, ...types: readonly ('db' | 'cluster' | 'pg')[]): readonly string[] =>
  unique(
    apps.flatMap(({ database, standby }) => {
      const instance = getInstanceToAdd(database);
      const names = { db: instance?.id, cluster: instance?.cluster, pg: instance?.parameterGroup };
      return types.flatMap((type) =>
        names[type] === undefined ? [] : buildArn('rds', standby, `${type}:${names[type]}`),
      );
    }),
  );

/** IAM may check these groups for CreateDBInstance, although the call names none (Service Authorization Reference). */
const IMPLIED_DB_GROUP_PATTERNS = ['subgrp:*', 'pg:default*', 'og:default*'];

const listAppsAddingInstance = (apps: Apps): Apps => apps.filter(({ database }) => database.addInstance !== undefined);

export const allowReadAddedInstanceCluster = (apps: Apps): readonly Grant[] =>
  allowReadClusters(listAppsAddingInstance(apps), ['standby']);

export const allowCreateInstance = (apps: Apps): readonly Grant[] => [
  ...grantIfAnyResource({
    sid: 'AddInstance',
    actions: ['rds:CreateDBInstance'],
    resources: [
      ...listAddedInstanceArns(apps, 'db', 'cluster', 'pg'),
      ...unique(
        listAppsAddingInstance(apps).flatMap(({ standby }) =>
          IMPLIED_DB_GROUP_PATTERNS.map((group) => buildArn('rds', standby, group)),
        ),
      ),
    ],
    wildcardReason: 'muster.yaml does not name the cluster’s subnet group and the engine’s default groups',
  }),
  ...grantIfAnyResource({
    sid: 'TagAddedInstance',
    actions: ['rds:AddTagsToResource'],
    resources: listAddedInstanceArns(apps, 'db'),
  }),
];

export const allowDeleteAddedInstance = (apps: Apps): readonly Grant[] =>
  grantIfAnyResource({
    sid: 'DeleteAddedInstance',
    actions: ['rds:DeleteDBInstance'],
    resources: listAddedInstanceArns(apps, 'db'),
  });

export const allowCheckInstanceSettings = (apps: Apps): readonly Grant[] => [
  ...grantIfAnyResource({
    sid: 'SeeOffer',
    actions: ['rds:DescribeOrderableDBInstanceOptions'],
    isReadOnly: true,
    resources: listAppsAddingInstance(apps).length === 0 ? [] : ['*'],
    wildcardReason: 'it has no resource-level permissions',
  }),
  ...grantIfAnyResource({
    sid: 'SeeAddedGroup',
    actions: ['rds:DescribeDBParameterGroups'],
    isReadOnly: true,
    resources: listAddedInstanceArns(apps, 'pg'),
  }),
];
