import { describe, expect, test } from 'vitest';
import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import { known, unknown } from '../../../core/base/observed.ts';
import type { AuroraApp } from '../../../core/data/aurora-global/config.ts';
import { evaluateHomeDatabase } from '../../../core/data/aurora-global/home-state.ts';
import { planFailback } from '../../../core/plan/failback.ts';
import type { Topology } from '../../../core/plan/placement/topology.ts';
import { byTrafficFunction, DATABASE_NAME } from '../../../sandbox/rehearsal/scenarios/switch-configs.ts';
import {
  buildTestConfig,
  getShop,
  HOME,
  HOME_CLUSTER,
  listMembers,
  observedService,
  STANDBY,
  STANDBY_CLUSTER,
  START_TIME,
} from '../fixture.ts';
import { buildFailbackPlanAndFacts, buildFailbackTopology, moved, movedAtHome } from '../way-home.ts';

const cluster = (change: object = {}) =>
  known({
    arn: HOME_CLUSTER,
    status: 'available',
    engineVersion: '16.4',
    instances: [{ id: 'shop-use1-1', status: 'available' }],
    ...change,
  });
const THIRD = 'arn:aws:rds:eu-west-1:111122223333:cluster:shop-euw1';
const [, standbyMember] = listMembers('standby');
/** Home's cluster is no member of the active global cluster. */
const APART = standbyMember === undefined ? [] : [standbyMember];
const following = (synchronization: 'connected' | 'pending-resync' | undefined) =>
  listMembers('standby').map((one) => (one.region === HOME ? { ...one, synchronization } : one));
const atHome = (change: Parameters<typeof movedAtHome>[0]): Partial<Topology> => ({
  homeDatabase: known(movedAtHome(change)),
});
const both = (list: ReturnType<typeof listMembers>): Partial<Topology> => ({
  database: known(moved({ members: list })),
  homeDatabase: known(movedAtHome({ members: list })),
});
const WRITES_AT_HOME = both(listMembers('home'));
const RUNNING = known(observedService({ region: HOME, running: 2 }));
const gone = {
  ...both(APART),
  ...atHome({ members: APART, standbyCluster: unknown('none', 'DBClusterNotFoundFault') }),
};

const UNCLEAR_DNS = known({ answer: 'mixed', addresses: [], isPartlyElsewhere: true } as const);

describe('the state in which a failback begins', () => {
  test.each<[string, Partial<Topology>, string]>([
    ['home follows closely', {}, 'rejoined'],
    ['the newest lag is five minutes old', atHome({ lag: known({ lag_ms: 1, age_s: 300 }) }), 'rejoined'],
    ['the newest lag is older', atHome({ lag: known({ lag_ms: 1, age_s: 301 }) }), 'resynchronising'],
    ['its lag was not measured', atHome({ lag: unknown('no data point') }), 'resynchronising'],
    ['Aurora still copies', both(following('pending-resync')), 'resynchronising'],
    ['Aurora names no synchronization', both(following(undefined)), 'resynchronising'],
    [
      'home’s cluster is being changed',
      atHome({ standbyCluster: cluster({ status: 'modifying' }) }),
      'resynchronising',
    ],
    ['home’s cluster has no instance', atHome({ standbyCluster: cluster({ instances: [] }) }), 'unfinished'],
    ['the writer is home, as both regions say', WRITES_AT_HOME, 'home-writes'],
    ['only the standby says so', { database: known(moved({ members: listMembers('home') })) }, 'elsewhere'],
    ['home is no member, and idle', both(APART), 'stale'],
    ['home is no member, and its tasks run', { ...both(APART), homeServices: [RUNNING] }, 'two-writers'],
    [
      'home is no member, and some users are led there',
      { ...both(APART), traffic: known({ answer: 'mixed', addresses: [] }) },
      'two-writers',
    ],
    ['home is no member, and DNS is unclear', { ...both(APART), traffic: UNCLEAR_DNS }, 'routing-unclear'],
    [
      'DNS is unclear, and home’s tasks run',
      { ...both(APART), traffic: UNCLEAR_DNS, homeServices: [RUNNING] },
      'two-writers',
    ],
    ['home has no cluster', gone, 'gone'],
    ['home gave no answer about its cluster', atHome({ standbyCluster: unknown('TimeoutError') }), 'unreachable'],
    ['home’s RDS gave no answer', { homeDatabase: unknown('no answer within 3 s') }, 'unreachable'],
    ['the active database cannot be seen', { database: unknown('AccessDenied') }, 'unreachable'],
  ])('classifies home’s database before a failback when %s', (_, change, state) => {
    expect(evaluateHomeDatabase(getShop() as AuroraApp, buildFailbackTopology(change)).state).toBe(state);
  });
});

describe('the plan of a failback', () => {
  test('a failback moves the writer with a lossless switchover called in the standby region', () => {
    const { plan, facts } = buildFailbackPlanAndFacts();
    expect(plan).toMatchObject({ kind: 'failback', from: STANDBY, to: HOME, forced: false, maxLoss_s: 0 });
    expect(plan.database).toEqual({
      method: 'switchover',
      fallback: null,
      globalCluster: 'shop',
      targetArn: HOME_CLUSTER,
      writerArn: STANDBY_CLUSTER,
      callRegion: STANDBY,
    });
    expect(facts.expectedLoss_s).toEqual(known(0));
    expect(plan.capacity.map(({ desired }) => desired)).toEqual(getShop().services.map(({ active }) => active.desired));
  });
  test('a failback skips the switchover when the writer is already at home', () => {
    expect(buildFailbackPlanAndFacts(WRITES_AT_HOME).plan.database).toMatchObject({
      method: 'adopt',
      writerArn: HOME_CLUSTER,
    });
    expect(buildFailbackPlanAndFacts(WRITES_AT_HOME).facts.expectedLoss_s.known).toBe(false);
  });
  test('a failback plans no database move for an application without a database', () => {
    const app = { ...getShop(), database: { kind: 'none' } as const };
    expect(buildFailbackPlanAndFacts({ database: undefined }, app).plan.database).toEqual({ method: 'none' });
  });
  test('a failback plans to delete home’s stale cluster only if it exists', () => {
    const stale = { ...both(APART), ...atHome({ members: APART, standbyCluster: cluster({ id: 'cluster-OLD' }) }) };
    expect(buildFailbackPlanAndFacts(gone).plan.database).toMatchObject({
      targetArn: HOME_CLUSTER,
      rebuild: { stale: null },
    });
    expect(buildFailbackPlanAndFacts(stale).plan.database).toMatchObject({ rebuild: { stale: { id: 'cluster-OLD' } } });
  });
  test('after a detach, only an application that uses the global writer endpoint is told to return to it', () => {
    const alone = known({
      arn: STANDBY_CLUSTER,
      status: 'available',
      engineVersion: '16.4',
      instances: [{ id: 'shop-usw2-1', status: 'available' }],
    });
    const detached = { ...gone, database: known(moved({ members: [], standbyCluster: alone })) };
    const says = /must use the global writer endpoint before the switchover/;
    const writingThrough = (writesThrough: 'cluster' | 'global') =>
      ({ ...getShop(), database: { ...getShop().database, writesThrough } }) as ApplicationConfig;
    expect(buildFailbackPlanAndFacts(detached, writingThrough('global')).facts.notices.join()).toMatch(says);
    expect(buildFailbackPlanAndFacts(detached, writingThrough('cluster')).facts.notices.join()).not.toMatch(says);
    expect(buildFailbackPlanAndFacts({}, writingThrough('global')).facts.notices.join()).not.toMatch(says);
  });

  const full = getShop().services.map(({ name, active }) =>
    known(observedService({ name, region: HOME, running: active.desired })),
  );
  const led = { traffic: known({ answer: 'home' as const, addresses: [] }) };
  test.each<[string, Partial<Topology>, string]>([
    ['home’s services give no answer', { homeServices: [unknown('TimeoutError')] }, 'home-unreachable'],
    ['the account is closed', { accessError: 'AccessDenied' }, 'home-unreachable'],
    ['home’s RDS gives no answer', { homeDatabase: unknown('late') }, 'home-unreachable'],
    ['the database cannot be seen', { database: unknown('AccessDenied') }, 'database-unobservable'],
    ['both may be taking writes', { ...both(APART), homeServices: [RUNNING] }, 'two-writers'],
    ['everything is home', { ...WRITES_AT_HOME, ...led, homeServices: full }, 'already-home'],
    [
      'a third region becomes the writer',
      { database: known(moved({ status: 'switching-over', failover: { status: 'switching-over', toArn: THIRD } })) },
      'database-not-ready',
    ],
  ])('a failback is refused if %s', (_, change, code) => {
    const result = planFailback('shop', getShop(), buildFailbackTopology(change));
    expect(result.ok ? 'a plan' : result.failure.code).toBe(code);
  });
  test('a failback accepts an application that was already moved home manually', () => {
    const seen = buildFailbackTopology({ ...WRITES_AT_HOME, ...led, homeServices: full, intendedRegion: 'us-west-2' });
    expect(planFailback('shop', getShop(), seen)).toMatchObject({ value: { plan: { database: { method: 'adopt' } } } });
  });
  test('a failback accepts a switchover to home that has already begun', () => {
    const failover = { status: 'switching-over', toArn: HOME_CLUSTER };
    const begun = { database: known(moved({ status: 'switching-over', failover })) };
    expect(buildFailbackPlanAndFacts(begun).plan.database).toMatchObject({
      method: 'switchover',
      targetArn: HOME_CLUSTER,
    });
  });
  test.each<[string, Partial<Topology>]>([
    ['users are not', { homeServices: full }],
    ['some users are not', { homeServices: full, traffic: known({ answer: 'mixed', addresses: [] }) }],
    ['a service is not whole', { ...led, homeServices: [...full.slice(1), RUNNING] }],
  ])('a failback is still planned when the writer is at home but %s', (_, change) => {
    expect(buildFailbackPlanAndFacts({ ...WRITES_AT_HOME, ...change }).plan.database.method).toBe('adopt');
  });
});

test.each<[string, boolean, Partial<ApplicationConfig>, Partial<Topology>]>([
  ['Muster starts all services', false, {}, {}],
  ['home’s tasks already run', true, {}, { homeServices: [known(observedService({ desired: 6, running: 6 }))] }],
  ['there are no services', true, { services: [] }, {}],
  [
    'the name leads home',
    false,
    { services: [] },
    { switches: { db: { ...known({ leadsTo: [HOME] }), at: START_TIME } } },
  ],
  [
    'an own step starts capacity',
    true,
    { steps: { capacity: { title: 'Scale', function: 'scale', on: ['failback'], within_minutes: 10 } } },
    {},
  ],
])('keep warns of writes to the given-up database when %s: %s', (_, warns, app, topology) => {
  const { facts } = buildFailbackPlanAndFacts(
    {
      ...both(APART),
      keptDatabase: 'shop-use1',
      traffic: known({ answer: 'home', addresses: [] }),
      switches: { db: { ...known({ leadsTo: [STANDBY] }), at: START_TIME } },
      ...topology,
    },
    { ...getShop(), switches: [DATABASE_NAME], ...app },
  );
  const warning = `Until stage 2 moves the switches, users in ${HOME} may write to the database that you give up.`;
  expect(facts.warnings?.includes(warning)).toBe(warns);
});

test('keep is refused if users have reached the standby since the stuck promote last looked', () => {
  const planWithUsers = (answer: 'home' | 'standby') =>
    planFailback(
      'shop',
      getShop(),
      buildFailbackTopology({
        ...both(APART),
        keptDatabase: 'shop-use1',
        traffic: known({ answer, addresses: [] }),
        lastWriter: {
          side: 'standby',
          at: START_TIME,
          otherSince: 'users-stayed',
          usersStayed: { workers: [], allowsNoRisk: true },
        },
      }),
    );
  expect(planWithUsers('home').ok).toBe(true);
  expect(planWithUsers('standby')).toMatchObject({ failure: { code: 'cannot-keep' } });
});

describe('a failback with a `writes: one-region` table', () => {
  const data = [{ kind: 'dynamodb-table', name: 'carts', writes: 'one-region' } as const];
  const listener = { arn: 'arn:listener', activeTargetGroupArn: 'arn:group', page: false };
  const byFunction = byTrafficFunction(buildTestConfig()).applications['shop'];
  const byRecord = buildTestConfig().applications['blog'];
  const PAUSES = /^The move will pause, because both regions would write to carts\./;
  const STOPS = /^Muster stops all tasks in us-west-2/;
  test.each([
    ['announces the pause for a switch that may fail over, despite a listener', byFunction, 'none', PAUSES],
    ['announces the pause if the standby’s record set fails with its tasks', byRecord, 'standby', PAUSES],
    ['announces no pause if only home’s record set does', byRecord, 'home', STOPS],
    ['announces no pause while the S3 flag holds users', getShop(), 'standby', STOPS],
  ])('%s', (_, routed, checkedSide, expected) => {
    if (routed === undefined) throw new Error('muster.yaml lacks the application');
    const { traffic } = routed;
    const sets = (['home', 'standby'] as const).map((side) => ({
      name: traffic.record,
      type: 'A',
      setIdentifier: side,
      routing: side === 'home' ? 'failover PRIMARY' : 'failover SECONDARY',
      target: traffic[side].target,
      evaluatesHealth: side === checkedSide,
    }));
    const result = planFailback(
      'shop',
      { ...getShop(), data, listener, traffic },
      buildFailbackTopology({ recordSets: known(sets) }),
    );
    expect(result.ok && result.value.facts.warnings).toContainEqual(expect.stringMatching(expected));
  });
});
