import { describe, expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { chooseProvisionedClass, findMemory_GiB, toInstanceSize } from '../../../../core/aws/instance-sizes.ts';
import type { ClusterObserved } from '../../../../core/aws/topology.ts';
import { known, unknown } from '../../../../core/base/observed.ts';
import { parseConfig } from '../../../../core/config/parse.ts';
import type { AuroraConfig } from '../../../../core/data/aurora-global/config.ts';
import { formatFirstInstanceCommand, planAddedInstance } from '../../../../core/data/aurora-global/instances.ts';
import { getDatabaseRules } from '../../../../core/data/kinds.ts';
import { buildPlanAndFacts, EXAMPLE_YAML, getShop, observedDatabase, STANDBY_CLUSTER } from '../../fixture.ts';

test.each([
  ['db.t4g.medium', 4],
  ['db.t3.large', 8],
  ['db.r6g.large', 16],
  ['db.r6gd.xlarge', 32],
  ['db.r5.24xlarge', 768],
  ['db.x2g.2xlarge', 128],
  ['db.serverless', 256],
  ['db.z1d.large', undefined],
  ['db.r6i.metal', undefined],
  ['db.r6i.constructor', undefined],
])('the instance class %s has %s GiB of memory', (name, memory_GiB) =>
  expect(findMemory_GiB(toInstanceSize(name, 128))).toBe(memory_GiB),
);

test.each([
  ['db.r7g.large', 128, 'db.r7g.8xlarge'],
  ['db.x2g.large', 128, 'db.x2g.4xlarge'],
  ['db.t4g.medium', 10, 'db.r6g.xlarge'],
])('resizes a %s to match %s ACU by choosing %s', (name, maxAcu, wanted) =>
  expect(chooseProvisionedClass({ class: name }, { class: 'db.serverless', maxAcu })).toBe(wanted),
);

test('the create-db-instance command for a headless cluster uses home’s instance class', () => {
  expect(formatFirstInstanceCommand('us-west-2', 'shop', 'aurora-mysql', { class: 'db.r7g.4xlarge' })).toBe(
    'aws rds create-db-instance --region us-west-2 --db-cluster-identifier shop --db-instance-identifier shop-1 --engine aurora-mysql --db-instance-class db.r7g.4xlarge',
  );
});

describe('standby instance sizing in a promote', () => {
  const withoutKey = getShop().database as AuroraConfig;
  const withKey = { ...withoutKey, addInstance: { class: 'db.r6g.2xlarge' } };
  const own = (name: string) => ({ id: 'own', status: 'available', size: { class: name } });
  const musters = (status: string) => ({ id: 'shop-usw2-muster', status, size: { class: 'db.r6g.2xlarge' } });
  const plan = (database: AuroraConfig, instances: ClusterObserved['instances'], home?: string) =>
    planAddedInstance(
      database,
      { arn: '', status: '', engineVersion: '', instances },
      home ? { class: home } : undefined,
      false,
    );

  test.each([
    ['headless', [], 'db.r6g.large', 'before-move'],
    ['headless but for an instance that a rollback may delete', [musters('creating')], undefined, 'before-move'],
    ['smaller than home', [own('db.r6g.large')], 'db.r6g.2xlarge', 'after-move'],
    ['smaller than the class, beside an unknown home', [own('db.r6g.large')], undefined, 'after-move'],
    ['as large as home', [own('db.r6g.large')], 'db.x2g.medium', undefined],
    ['as large as the class', [own('db.x2g.xlarge')], 'db.r6g.8xlarge', undefined],
  ])('plans whether and when to add an instance to a standby that is %s', (_, instances, home, when) =>
    expect(plan(withKey, instances, home).planFields.addInstance?.when).toBe(when),
  );

  test('the plan announces no wait when the added instance is already available', () => {
    expect(plan(withKey, [musters('available')])).toMatchObject({
      planFields: { addInstance: { isPresent: true } },
      notices: [],
    });
  });

  test('warns when the standby’s instance has less memory than home’s', () => {
    expect(plan(withoutKey, [own('db.r6g.large')], 'db.x2g.large')).toEqual({
      planFields: {},
      notices: [expect.stringMatching(/has 16 GiB \(db.r6g.large\) of memory, and home’s has 32 GiB/)],
    });
    expect(plan(withKey, [], 'db.r6g.4xlarge').notices.at(-1)).toMatch(/has 64 GiB .* has 128 GiB/);
  });
});

test.each([
  [{ addInstance: { class: 'r6g.large' } }, "begins with 'db.'"],
  [{ addInstance: { class: 'db.r6g.large' }, standby: 'a'.repeat(57) }, 'RDS takes 63 characters'],
  [{ addInstance: { class: 'db.r6g.large' }, kind: 'none' }, '`kind: none` does not have it'],
])('muster.yaml with %j is refused', (keys, fix) => {
  const raw = parse(EXAMPLE_YAML);
  Object.assign(raw.applications.shop.database, keys);
  expect(JSON.stringify(parseConfig(stringify(raw)))).toContain(fix);
});

test('refuses to promote a headless standby cluster without `addInstance`', () => {
  const cluster = {
    arn: STANDBY_CLUSTER,
    status: 'available',
    engine: 'aurora-mysql',
    engineVersion: '8',
    instances: [],
  };
  const facts = {
    application: 'shop',
    at: '2026-11-20T03:00:00.000Z',
    home: { verdict: 'lost' },
    proposal: 'failover',
    database: known(observedDatabase({ standbyCluster: known(cluster) })),
    traffic: unknown('not asked'),
    areUsersInStandby: false,
    homeInstance: { class: 'db.r7g.4xlarge' },
  } as const;
  expect(JSON.stringify(getDatabaseRules(getShop()).planPromote(facts, 'proposed'))).toMatch(
    /aws rds create-db-instance .* --engine aurora-mysql --db-instance-class db.r7g.4xlarge.*database.addInstance/,
  );
});

test.each([
  ['a fresh read, if people have resized it since the hourly sample', { class: 'db.r6g.large' }, 'db.r6g.large'],
  ['the hourly sample, if home does not answer', undefined, 'db.r6g.8xlarge'],
])('a plan takes the size of home’s instance from %s', (_, freshSize, expectedClass) => {
  const topology = {
    homeInstance: { class: 'db.r6g.8xlarge' },
    database: known(observedDatabase({ homeInstance: freshSize })),
  };
  expect(buildPlanAndFacts(freshSize ? 'healthy' : 'lost', { topology }).facts.homeInstance).toEqual({
    class: expectedClass,
  });
});
