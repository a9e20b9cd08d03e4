import { expect, test } from 'vitest';
import type { ApplicationConfig } from '../../../../core/base/config/schema.ts';
import { ReadError } from '../../../../core/checks/check.ts';
import { runCheck } from '../../../../core/checks/run.ts';
import { EMPTY_READINESS } from '../../../../core/events/readiness.ts';
import { homeDatabaseCheck } from '../../../../core/readiness/checks/home-database.ts';
import { applyCheckResults } from '../../../../core/readiness/ready.ts';
import { findHoldingFinding } from '../../../../core/watch/armed/holding-findings.ts';
import { fileOf, TILL } from '../../../sim/small-file.ts';
import { HEALTHY_ANSWERS } from '../healthy.ts';
import { fakeAnswers, NOW } from '../world.ts';

const app = fileOf(TILL).applications['till'] as ApplicationConfig;
const UNREADABLE = {};
const STANDBY = { DB: 'till-b.cluster-', SECOND: 'till-b.cluster-' };

/** Returns readiness after a run. Each of home's variables is the start of an RDS host. A proxy has its target's name. */
async function check(home: Readonly<Record<string, string>>, previous = EMPTY_READINESS, standby = STANDBY) {
  const read = fakeAnswers({
    'ecs:DescribeServices': HEALTHY_ANSWERS['ecs:DescribeServices'] ?? {},
    'ecs:DescribeTaskDefinition': ({ region }) => {
      if (region === app.home && home === UNREADABLE) throw new ReadError('denied', 'ecs', 'denied', 'allow it');
      const environment = Object.entries(region === app.home ? home : standby).map(([name, start]) => ({
        name,
        value: `${start}c0example.${region}.rds.amazonaws.com`,
      }));
      return { taskDefinition: { containerDefinitions: [{ name: 'web', image: 'web:1', environment }] } };
    },
    'rds:DescribeDBInstances': ({ input: { DBInstanceIdentifier: id } }) => {
      if (id === 'silent' || id === 'denied' || id === 'nonsense') throw new ReadError(id, 'rds', 'no answer', 'wait');
      return { DBInstances: [id === 'copy' ? { ReadReplicaSourceDBInstanceIdentifier: 'till-a' } : {}] };
    },
    'rds:DescribeDBProxyTargets': ({ input }) => ({
      Targets: [{ Type: 'TRACKED_CLUSTER', RdsResourceId: input['DBProxyName'] }],
    }),
  });
  const outcomes = await runCheck(homeDatabaseCheck, { appName: 'till', app, fleet: { till: app }, read, now: NOW });
  return applyCheckResults(previous, new Map([['home-database', outcomes]]), NOW, NOW);
}

test.each([
  ['a restored cluster', { DB: 'new.cluster-' }],
  ['a restored instance', { DB: 'new.' }],
  ['a restore behind a proxy', { DB: 'new.proxy-' }],
  ['a restore beside a replica of the old database', { DB: 'new.', SECOND: 'copy.' }],
  ['a second database beside a secret address', { SECOND: 'new.cluster-' }],
])('%s prevents an automatic failover, and the fix names readiness.leaveOut', async (_, home) => {
  expect(findHoldingFinding(app, (await check(home)).findings)).toMatchObject({
    id: 'home-database new',
    fix: expect.stringContaining('add home-database to readiness.leaveOut'),
  });
});

test.each([
  ['the database of muster.yaml', { DB: 'till-a.cluster-' }],
  ['a proxy and a read replica', { DB: 'till-a.proxy-', SECOND: 'copy.' }],
  ['a secret address and a read replica', { SECOND: 'copy.' }],
  ['custom and reader endpoints', { DB: 'app.cluster-custom-', SECOND: 'till-a.cluster-ro-' }],
  ['a second database', { DB: 'till-a.proxy-', SECOND: 'clone.cluster-' }],
  ['a variable that the standby lacks', { THIRD: 'clone.cluster-' }],
])('a home with %s has no finding, and an earlier one ends', async (_, home) => {
  expect((await check(home, await check({ DB: 'new.' }))).findings).toEqual([]);
});

test('a finding lasts while both regions name the new database, and muster.yaml the old one', async () => {
  const [home, standby] = [{ DB: 'new.' }, { DB: 'new-copy.', SECOND: 'new-copy.' }];
  expect((await check(home, await check(home), standby)).findings).toMatchObject([{ id: 'home-database new' }]);
});

test('a second database in both regions beside a secret address makes no finding', async () => {
  const standby = { DB: 'clone-b.cluster-', SECOND: 'clone-b.cluster-' };
  expect((await check({ SECOND: 'clone-a.cluster-' }, EMPTY_READINESS, standby)).findings).toEqual([]);
});

test.each([UNREADABLE, { DB: 'silent.' }, { DB: 'denied.' }, { DB: 'nonsense.' }])(
  'a failed read (%j) prevents an automatic failover only after a restore was seen',
  async (home) => {
    const { findings } = await check(home);
    expect(findings).toMatchObject([{ verdict: 'unknown' }]);
    expect(findHoldingFinding(app, findings)).toBeUndefined();

    const afterRestore = await check(home, await check({ DB: 'new.' }));
    expect(findHoldingFinding(app, afterRestore.findings)?.id).toBe('home-database new');
  },
);
