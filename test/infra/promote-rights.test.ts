import { expect, test } from 'vitest';
import { buildFleet } from '../../bench/fleet.ts';
import type { Config } from '../../core/base/config/schema.ts';
import { listPromoteRights } from '../../infra/promote-rights.ts';
import { like } from '../../simulator/aws/policy-evaluator.ts';
import { listRoleGrants } from './fleet-grants.ts';

const buildWith = (...changes: readonly object[]): Config =>
  buildFleet(changes.length, { changeApplication: (name) => changes[Number(name.slice(-3)) - 1] ?? {} });
const aurora = (home: string, more: object = {}): object => ({
  database: { kind: 'aurora-global', globalCluster: home, home, standby: `${home}-west`, maxLoss_s: 60, ...more },
});

const mayAnyRole = (config: Config, action: string, resource: string): boolean =>
  listRoleGrants(config).some((grants) => {
    const matches = grants.filter(
      ({ actions, resources }) =>
        actions.includes(action) && resources.some((arn) => like(arn.split(':').slice(5).join(':'), resource)),
    );
    return matches.length > 0 && matches.every(({ isDeny }) => !isDeny);
  });

test.each([
  ['mode: drill', { ...aurora('shop-eu'), mode: 'drill' }],
  ['mayDelete: false', aurora('shop-eu', { mayDelete: false })],
  [
    'a read replica and mayDelete: false',
    { database: { kind: 'rds-replica', home: 'Shop-EU-1', standby: 'west', maxLoss_s: 60, mayDelete: false } },
  ],
])('the wildcard for deleting instances excludes a similarly named application with %s', (_, neighbour) => {
  const config = buildWith(aurora('shop'), neighbour);
  expect(['db:shop-1', 'db:shop-eu-1'].map((name) => mayAnyRole(config, 'rds:DeleteDBInstance', name))).toEqual([
    true,
    false,
  ]);
});

test('a grant keeps exact names when a Deny would also block an application in `move` mode', () => {
  const config = buildWith({ ...aurora('prod-a'), mode: 'observe' }, aurora('prod-a-eu'), {}, {}, {}, {});
  const mayTag = (name: string): boolean =>
    mayAnyRole(config, 'rds:AddTagsToResource', `cluster-snapshot:muster-stale-${name}-1`);
  expect(['prod-a', 'prod-a-eu'].map(mayTag)).toEqual([false, true]);
});

test('a restart may read target health, but readiness does not demand that', () => {
  const config = buildWith({ restartTasks: true });
  const action = 'elasticloadbalancing:DescribeTargetHealth';
  const restartGrants = listRoleGrants(config).find((grants) => grants.some(({ sid }) => sid === 'Redeploy'));
  const demandedActions = listPromoteRights(config).map((right) => right.action);

  expect(restartGrants?.flatMap(({ actions }) => actions)).toContain(action);
  expect(demandedActions).toContain('ecs:StopTask');
  expect(demandedActions).not.toContain(action);
});

test('the ecs:StopTask wildcard excludes an `observe` application without restartTasks', () => {
  const config = buildWith({ mode: 'observe' }, ...Array.from({ length: 3 }, () => ({ restartTasks: true })));
  expect([1, 2].map((nth) => mayAnyRole(config, 'ecs:StopTask', `task/prod-billing-00${nth}/1`))).toEqual([
    false,
    true,
  ]);
});

test('setting `mode` and `mayDelete` to their defaults does not change permissions', () => {
  expect(listRoleGrants(buildWith({ ...aurora('shop', { mayDelete: true }), mode: 'move' }))).toEqual(
    listRoleGrants(buildWith(aurora('shop'))),
  );
});

test('the IAM policy simulation covers only applications in `move` mode', () => {
  const names = listPromoteRights(buildWith({ mode: 'drill' }, {})).flatMap(({ appNamesByArn }) =>
    Object.values(appNamesByArn).flat(),
  );
  expect(new Set(names)).toEqual(new Set(['billing-002']));
});

test('CreateDBCluster is granted on the standby’s cluster too, but simulated only on what a rebuild is known to need', () => {
  const config = buildWith(aurora('shop'));
  expect(mayAnyRole(config, 'rds:CreateDBCluster', 'cluster:shop-west')).toBe(true);
  const clusters = listPromoteRights(config)
    .filter(({ action }) => action === 'rds:CreateDBCluster')
    .flatMap(({ appNamesByArn }) => Object.keys(appNamesByArn))
    .flatMap((arn) => /:cluster:(.*)/.exec(arn)?.[1] ?? []);
  expect(clusters).toEqual(['shop']);
});
