import type { AuroraApp } from '../../core/data/aurora-global/config.ts';
import { getAddedInstance } from '../../core/data/aurora-global/instances.ts';
import { arn } from '../deployment-target.ts';
import { allowReadClusters } from './aurora-global.ts';
import { type Grant, grantIfAny, unique } from './grant.ts';

type Apps = readonly AuroraApp[];

/** Returns these resources of each application that has `database.addInstance`. */
const listArns = (apps: Apps, ...types: readonly ('db' | 'cluster' | 'pg')[]): readonly string[] =>
  unique(
    apps.flatMap(({ database, standby }) => {
      const added = getAddedInstance(database);
      const names = { db: added?.id, cluster: added?.cluster, pg: added?.parameterGroup };
      return types.flatMap((type) => (names[type] === undefined ? [] : arn('rds', standby, `${type}:${names[type]}`)));
    }),
  );

/** IAM may be asked about these, although the call names none (Service Authorization Reference). */
const IMPLIED_GROUPS = ['subgrp:*', 'pg:default*', 'og:default*'];

const listAdding = (apps: Apps): Apps => apps.filter(({ database }) => database.addInstance !== undefined);

export const allowReadInstanceCluster = (apps: Apps): readonly Grant[] =>
  allowReadClusters(listAdding(apps), ['standby']);

export const allowCreateInstance = (apps: Apps): readonly Grant[] => [
  ...grantIfAny({
    sid: 'AddInstance',
    actions: ['rds:CreateDBInstance'],
    resources: [
      ...listArns(apps, 'db', 'cluster', 'pg'),
      ...unique(listAdding(apps).flatMap(({ standby }) => IMPLIED_GROUPS.map((group) => arn('rds', standby, group)))),
    ],
    pattern: 'muster.yaml does not name the cluster’s subnet group and the engine’s default groups',
  }),
  ...grantIfAny({ sid: 'TagAddedInstance', actions: ['rds:AddTagsToResource'], resources: listArns(apps, 'db') }),
];

export const allowDeleteInstance = (apps: Apps): readonly Grant[] =>
  grantIfAny({ sid: 'DeleteAddedInstance', actions: ['rds:DeleteDBInstance'], resources: listArns(apps, 'db') });

export const allowCheckInstance = (apps: Apps): readonly Grant[] => [
  ...grantIfAny({
    sid: 'SeeOffer',
    actions: ['rds:DescribeOrderableDBInstanceOptions'],
    resources: listAdding(apps).length === 0 ? [] : ['*'],
    pattern: 'it has no resource-level permissions',
  }),
  ...grantIfAny({ sid: 'SeeAddedGroup', actions: ['rds:DescribeDBParameterGroups'], resources: listArns(apps, 'pg') }),
];
