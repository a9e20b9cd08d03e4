import { describe, expect, test } from 'vitest';
import { known, unknown } from '../../../core/base/observed.ts';
import { evaluateHomeSamples } from '../../../core/plan/placement/home.ts';
import type { Topology } from '../../../core/plan/placement/topology.ts';
import { planTakeOut } from '../../../core/plan/rotation.ts';
import {
  findFailureAfterRotation,
  findRotationObstacle,
  type RotationEvidence,
} from '../../../core/steps/set-rotation/obstacle.ts';
import {
  buildTestConfig,
  buildTopology,
  getShop,
  listMembers,
  observedDatabase,
  STANDBY,
  STANDBY_CLUSTER,
  START_TIME,
} from '../fixture.ts';
import { HOMES, homeOf, probesOf } from '../homes.ts';

const { traffic } = getShop();
const app = getShop(
  buildTestConfig(({ applications }) => {
    const { record, hostedZoneId, home, standby } = applications.shop['traffic'] as Record<string, unknown>;
    const standbyCheckId = '7c9e6679-7425-40de-944b-e07fc1f90ae7';
    Object.assign(applications.shop, {
      serves: 'both',
      services: (applications.shop['services'] as unknown[]).slice(0, 1),
      traffic: { strategy: 'record', routing: 'latency', record, hostedZoneId, home, standby, standbyCheckId },
    });
  }),
);
const toAnswer = (ok: number) =>
  ({ result: ok >= 9 ? 'ok' : 'failing', detail: `${ok} pass`, checks: { ok, of: 10 } }) as const;
const passing = (ok: number) => known(toAnswer(ok));

describe('the plan to take the standby out of rotation', () => {
  const plan = (change: Partial<Topology>) => planTakeOut('shop', app, buildTopology('healthy', change));
  const homePassing = (ok: number) => {
    const probes = probesOf(HOMES.healthy).map((probe) =>
      probe.part === 'frontDoor' ? { ...probe, ...toAnswer(ok) } : probe,
    );
    return evaluateHomeSamples([{ at: START_TIME, probes }]);
  };
  const standbySet = {
    name: traffic.record,
    type: 'A',
    target: traffic.standby.target,
    setIdentifier: 'b',
    routing: 'latency',
  };

  test('the standby can be taken out of rotation while home is healthy', () => expect(plan({}).ok).toBe(true));

  test.each<[string, Partial<Topology>, string]>([
    ['a promote holds users in the standby', { intendedRegion: STANDBY }, 'is out since a promote'],
    [
      'the writer is in the standby',
      { database: known(observedDatabase({ members: listMembers('standby') })) },
      'is out since a promote',
    ],
    ['home answers only 503', { home: homePassing(0) }, 'The application fails in us-east-1'],
    ['home fails a share of the requests', { home: homePassing(6) }, 'The application fails in us-east-1'],
    [
      'home’s database is down',
      { home: homeOf({ database: 'lost' }, START_TIME) },
      'Users could not write in us-east-1',
    ],
    ['no record set leads home', { recordSets: known([standbySet]) }, 'no record set that points to us-east-1'],
  ])('refuses to take the standby out of rotation if %s', (_, change, why) => {
    expect(plan(change)).toMatchObject({ ok: false, failure: { sentence: expect.stringContaining(why) } });
  });
});

describe('the last check before a rotation change', () => {
  type Row = [string, Partial<RotationEvidence>, string | undefined];
  const well: RotationEvidence = { home: passing(10), standby: passing(10), database: known(observedDatabase()) };
  const writerInStandby = known(observedDatabase({ members: listMembers('standby') }));

  test.each<Row>([
    ['home is well', { standby: passing(0) }, undefined],
    [
      'home cannot be checked',
      { home: unknown('no name') },
      'the application in us-east-1 cannot be checked (no name)',
    ],
    ['home has failed since the request', { home: passing(0) }, 'the application fails in us-east-1 (0 pass)'],
    [
      'both regions fail alike',
      { home: passing(6), standby: passing(6) },
      'the application fails in us-east-1 (6 pass)',
    ],
    [
      'home fails most requests',
      { home: passing(4), standby: passing(0) },
      'the application fails in us-east-1 (4 pass)',
    ],
    ['home fails far less than the standby', { home: passing(7), standby: passing(0) }, undefined],
    ['the writer has left home', { database: writerInStandby }, 'the database’s writer is not in us-east-1'],
    ['the standby’s RDS is silent', { database: unknown('silent') }, undefined],
  ])('checks for blockers before taking the standby out of rotation: %s', (_, change, obstacle) => {
    expect(findRotationObstacle(app, true, { ...well, ...change })).toBe(obstacle);
  });

  const stopped = known({ arn: STANDBY_CLUSTER, status: 'stopped', engineVersion: '16.4', instances: [] });
  test.each<Row>([
    ['the standby is well', {}, undefined],
    [
      'the standby fails less than home',
      { home: passing(0), standby: passing(7) },
      'the application fails in us-west-2 (7 pass)',
    ],
    ['RDS is silent', { database: unknown('silent') }, 'the database in us-west-2 cannot be seen (silent)'],
    [
      'the writer has left home',
      { database: writerInStandby },
      'the database in us-west-2 does not follow the writer in us-east-1',
    ],
    [
      'its database is stopped',
      { database: known(observedDatabase({ standbyCluster: stopped })) },
      'the database in us-west-2 does not work (stopped)',
    ],
  ])('checks for blockers before returning the standby to rotation: %s', (_, change, obstacle) => {
    expect(findRotationObstacle(app, false, { ...well, ...change })).toBe(obstacle);
  });
});

test('the check after a rotation change finds a region that has failed meanwhile', () => {
  const health = { home: passing(0), standby: passing(10), users: passing(0) };
  const find = (change = {}) => findFailureAfterRotation(app, ['home', 'standby'], { ...health, ...change });
  expect(find()).toBe('the application fails in us-east-1 (0 pass)');
  expect(find({ home: unknown('closed') })).toBe('the application fails for users (0 pass)');
  expect(find({ home: unknown('closed'), users: unknown('closed') })).toBeUndefined();
  expect(find({ home: passing(6) })).toBeUndefined();
  expect(findFailureAfterRotation(app, ['standby'], health)).toBeUndefined();
});
