import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { withTarget } from '../../../core/base/config/traffic-zone.ts';
import { known } from '../../../core/base/observed.ts';
import type { Plan } from '../../../core/plan/plan.ts';
import { applyPlanToApp } from '../../../core/plan/targets.ts';
import { decideOnMoveBlocker, findPlannedMoveBlocker } from '../../../lambdas/steps/blockers.ts';
import { promoteDatabase } from '../../../lambdas/steps/promote-database/step.ts';
import { byControls } from '../../../sandbox/rehearsal/scenarios/arc.ts';
import { FAILOVER } from '../../core/acts.ts';
import { config, database, HOME, ID, opening, planned, STANDBY, shop, termsWith } from '../../core/fixture.ts';
import { fakeAws, inTurn, no, redirect, silence } from '../aws.ts';
import { connect, net } from '../web.ts';
import { acted, ended } from './fixture.ts';
import { looking } from './observe/context.ts';

const { blog } = config().applications;
if (blog === undefined) throw new Error('muster.yaml has no application blog');
const byRecord = { ...shop(), traffic: blog.traffic };
const { home, standby, record } = byRecord.traffic;
const alias = (target: string, more: object = {}) => ({
  Name: `${record}.`,
  Type: 'A',
  AliasTarget: { DNSName: `${target}.`, HostedZoneId: 'Z', EvaluateTargetHealth: false },
  ...more,
});
const hasSets = (...ResourceRecordSets: object[]) => fakeAws({ ListResourceRecordSets: { ResourceRecordSets } });
type Events = ReturnType<typeof ended>[];
const promote = (app = byRecord, events: Events = [], verdict: 'healthy' | 'lost' = 'healthy') => {
  const { context, ledger } = looking('preflight', 130, { app, from: planned(verdict, { app }), events });
  return { ...context, ledger };
};

beforeEach(() => {
  net.resolve = () => ['203.0.113.1'];
  connect();
});
afterEach(() => vi.restoreAllMocks());

describe('before a planned promote', () => {
  test('nothing is in the way of record sets that Muster can move', async () => {
    hasSets(alias(home.target));
    expect(await findPlannedMoveBlocker(promote())).toBeUndefined();
  });
  test('a record that was deleted since the plan needs people', async () => {
    hasSets();
    expect(await findPlannedMoveBlocker(promote())).toEqual({ why: expect.stringContaining('no such record') });
  });
  test('a deleted load balancer needs people, but a silent resolver does not', async () => {
    hasSets(alias(home.target));
    net.resolve = () => undefined;
    expect(await findPlannedMoveBlocker(promote())).toEqual({ why: expect.stringContaining(standby.target) });
    net.resolve = () => new Error('ETIMEOUT');
    expect(await findPlannedMoveBlocker(promote())).toBeUndefined();
  });
  test('a throttled Route 53 is a transient blocker, and only if it has to move the users', async () => {
    fakeAws({ ListResourceRecordSets: no('Throttling') });
    expect(await findPlannedMoveBlocker(promote())).toMatchObject({ isTransient: true });
    expect(await findPlannedMoveBlocker(promote(shop()))).toBeUndefined();
  });
  test.each([
    ['ACTIVE', undefined],
    ['UPDATING', undefined],
    ['CREATING', { why: expect.stringContaining('carts'), isTransient: true }],
  ])('a table with one writing region is %s', async (TableStatus, blocker) => {
    const Replicas = [{ RegionName: HOME, ReplicaStatus: 'ACTIVE' }];
    fakeAws({
      ListResourceRecordSets: { ResourceRecordSets: [alias(home.target)] },
      DescribeTable: { Table: { TableStatus, MultiRegionConsistency: 'STRONG', Replicas } },
    });
    const data = [{ kind: 'dynamodb-table', name: 'carts', writes: 'one-region' } as const];
    expect(await findPlannedMoveBlocker({ ...promote({ ...byRecord, data }), now_ms: Date.now() })).toEqual(blocker);
  });
  test('people read every finding, because one Skip accepts them all', async () => {
    fakeAws({
      ListResourceRecordSets: { ResourceRecordSets: [] },
      DescribeTable: { Table: { TableStatus: 'CREATING', MultiRegionConsistency: 'STRONG', Replicas: [] } },
    });
    const data = [{ kind: 'dynamodb-table', name: 'carts', writes: 'one-region' } as const];
    expect(await findPlannedMoveBlocker({ ...promote({ ...byRecord, data }), now_ms: Date.now() })).toEqual({
      why: expect.stringMatching(/no such record.*\. Also: .*carts/),
    });
  });
});

test.each([
  ['a forced move', () => promote(byRecord, [], 'lost')],
  [
    'a move past its point of no return',
    () => promote(byRecord, [acted('promote-database', FAILOVER, 110, undefined, true)]),
  ],
  ['people who have skipped the check', () => promote(byRecord, [ended('preflight', 110, 'skipped')])],
])('no blocker is checked for %s', async (_, createContext) => {
  const calls = hasSets();
  expect([await findPlannedMoveBlocker(createContext()), calls]).toEqual([undefined, []]);
});

describe('before a failback', () => {
  const weighted = { Weight: 100, SetIdentifier: 'a' };
  const moved = { before: alias(home.target, weighted), after: alias(standby.target, weighted) };
  function failback(configured = byRecord) {
    const change = {
      resource: { kind: 'record', name: record },
      region: 'global',
      before: '',
      after: '',
      sets: [moved],
    } as const;
    const context = promote();
    const { ledger, operation } = context;
    ledger.put(ledger.app('shop'), { type: 'operation-started', by: 'ana', data: { operation: ID, by: 'ana' } });
    const away = opening(operation.plan, operation.facts, 'ana', termsWith(byRecord));
    for (const { event } of [...away, acted('switch-traffic', FAILOVER, 110, change)]) ledger.put(ledger.op(ID), event);
    const { traffic } = context.operation.plan;
    const plan: Plan = {
      ...context.operation.plan,
      from: STANDBY,
      to: HOME,
      traffic: { ...traffic, target: configured.traffic.home.target },
    };
    return {
      ...context,
      configuredApp: configured,
      app: applyPlanToApp(plan, configured),
      operation: { ...context.operation, plan },
    };
  }
  test('a set that a person changed needs people, who read both versions', async () => {
    hasSets({ ...moved.after, Weight: 7 });
    expect((await findPlannedMoveBlocker(failback()))?.why).toContain('weight 100, now weight 7');
  });
  test('a rebuilt load balancer is in the way until muster.yaml names it', async () => {
    hasSets(moved.after);
    net.resolve = (_, name) => (name === home.target ? undefined : ['203.0.113.1']);
    expect((await findPlannedMoveBlocker(failback()))?.why).toContain(home.target);
    const traffic = withTarget(byRecord.traffic, 'home', 'next.elb.us-east-1.amazonaws.com');
    expect(await findPlannedMoveBlocker(failback({ ...byRecord, traffic }))).toBeUndefined();
    expect(net.looked.at(-1)).toContain(traffic.home.target);
  });
});

test.each([
  [{ why: 'x' }, 0, 'pause'],
  [{ why: 'x', isTransient: true }, 179, 'wait'],
  [{ why: 'x', isTransient: true }, 180, 'pause'],
] as const)('the blocker %o after %i s leads to: %s', (blocker, elapsed_s, expected) => {
  expect(decideOnMoveBlocker(blocker, elapsed_s).do).toBe(expected);
});

describe('right before a switchover', () => {
  const ready = (checked_s: number) =>
    promote(byRecord, [ended('preflight', checked_s), ended('fence', 120), ended('scale-out', 129)]);
  test.each([
    ['again if preflight was a while ago', 100, true],
    ['not twice within seconds', 115, false],
  ])('Muster checks %s', async (_, checked_s, isBlocked) => {
    hasSets();
    expect((await promoteDatabase.observe(ready(checked_s))).blocker !== undefined).toBe(isBlocked);
  });
  test('a transient blocker is waited for, however long the fence took', () => {
    const seen = {
      database: known(database()),
      homeFence: undefined,
      blocker: { why: 'x', isTransient: true as const },
    };
    expect(promoteDatabase.decide(seen, { ...ready(100), elapsed_s: 600 }).do).toBe('wait');
  });
  test('a blocker prevents the call', () => {
    const seen = { database: known(database()), homeFence: undefined };
    expect(promoteDatabase.decide(seen, ready(100)).do).toBe('change');
    expect(promoteDatabase.decide({ ...seen, blocker: { why: 'x' } }, ready(100)).do).toBe('pause');
  });
});

describe('a table with one writing region', () => {
  const data = [{ kind: 'dynamodb-table', name: 'carts', writes: 'one-region' } as const];
  const app = { ...byRecord, database: { kind: 'none' } as const, data };
  const primary = alias(home.target, { Failover: 'PRIMARY', SetIdentifier: 'a' });
  const checked = { ...primary, HealthCheckId: 'hc' };
  const secondary = alias(standby.target, { Failover: 'SECONDARY', SetIdentifier: 'b' });
  const listener = { arn: 'arn:listener', activeTargetGroupArn: 'arn:group', page: false };
  test.each([
    ['is defeated by a failover pair with a health check', [checked, secondary], app, true],
    ['but not by one without', [primary, secondary], app, false],
    ['nor if no set leads to the standby', [checked], app, false],
    ['nor behind a closed listener', [checked, secondary], { ...app, listener }, false],
  ])('%s', async (_, sets, configured, isBlocked) => {
    hasSets(...sets);
    expect(
      (await findPlannedMoveBlocker(promote(configured)))?.why.includes('carts. Abort, and configure a listener') ??
        false,
    ).toBe(isBlocked);
  });
});

describe('the check for deleted resources that a move needs', () => {
  const sets = {
    ResourceRecordSets: [alias(home.target, { Failover: 'PRIMARY', SetIdentifier: 'a', HealthCheckId: 'hc' })],
  };
  test.each([
    [no('NotFound'), 'bucket muster-flag-usw2 does not exist'],
    [redirect('us-east-1'), 'bucket muster-flag-usw2 is in us-east-1'],
    [no('Forbidden'), undefined],
    [silence(), undefined],
  ])('the flag’s bucket answers %s', async (HeadBucket, why) => {
    fakeAws({ HeadBucket });
    expect(await findPlannedMoveBlocker(promote(shop()))).toEqual(why && { why: expect.stringContaining(why) });
  });
  test('runs once, in preflight', async () => {
    const calls = fakeAws({ ListResourceRecordSets: sets, HeadBucket: no('NotFound') });
    await findPlannedMoveBlocker(promote(shop(), [ended('preflight', 110)]));
    expect(calls.map(({ name }) => name)).toEqual(['ListResourceRecordSets']);
  });
  test.each([
    [no('NoSuchHealthCheck'), 'health check hc does not exist'],
    [no('AccessDenied'), undefined],
  ])('the health check of the pair answers %s', async (GetHealthCheck, why) => {
    const { traffic } = shop();
    const app = {
      ...shop(),
      traffic: {
        ...withTarget(withTarget(traffic, 'home', home.target), 'standby', standby.target),
        healthCheckId: 'hc',
        record,
      },
    };
    const secondary = alias(standby.target, { Failover: 'SECONDARY', SetIdentifier: 'b' });
    fakeAws({
      ListResourceRecordSets: { ResourceRecordSets: [...sets.ResourceRecordSets, secondary] },
      GetHealthCheck,
    });
    expect(await findPlannedMoveBlocker(promote(app))).toEqual(why && { why: expect.stringContaining(why) });
  });
});

describe('routing controls', () => {
  const app = byControls(config()).applications['shop'];
  if (app?.traffic.strategy !== 'arc') throw new Error('the shop has no routing controls');
  const { controls } = app.traffic;
  const both = [controls.home, controls.standby];
  const [on, off, unreadable] = ['on', 'off', 'unreadable'].map((id) => controls.home.replace(/\w+$/, id));
  const GetRoutingControlState = ({ RoutingControlArn: arn }: { RoutingControlArn: string }) =>
    arn === unreadable
      ? no('AccessDeniedException')
      : { RoutingControlState: arn === controls.home || arn === on ? 'On' : 'Off' };
  const asserts = (
    AssertedControls: unknown[],
    Type: string,
    Threshold = 0,
    Inverted = false,
    Status = 'DEPLOYED',
  ) => ({
    ASSERTION: { Name: 'r1', AssertedControls, RuleConfig: { Type, Threshold, Inverted }, Status },
  });
  const gates = (GatingControls: unknown[], TargetControls: unknown[] = both, Inverted = false) => ({
    GATING: { Name: 'r1', GatingControls, TargetControls, RuleConfig: { Type: 'OR', Threshold: 0, Inverted } },
  });
  test.each([
    ['one of both must be On', asserts(both, 'ATLEAST', 1), false],
    ['never both', asserts(both, 'ATLEAST', 2, true), false],
    ['two must be On', asserts([...both, off], 'ATLEAST', 2), true],
    ['two must be On, and a third region is', asserts([...both, on], 'ATLEAST', 2), false],
    ['home must be On', asserts([controls.home], 'AND'), true],
    ['the standby must be Off', asserts([controls.standby], 'OR', 0, true), true],
    ['a rule that is being deleted', asserts([controls.home], 'AND', 0, false, 'PENDING_DELETION'), false],
    ['a broken rule of other controls', asserts([off], 'AND'), false],
    ['an open gate', gates([on]), false],
    ['a closed gate', gates([off]), true],
    ['a switch that blocks while it is On', gates([on], [controls.standby], true), true],
    ['a closed gate of other controls', gates([off], [on]), false],
    ['a gate that cannot be read', gates([unreadable]), false],
  ])('%s', async (_, rule, refuses) => {
    fakeAws({ GetRoutingControlState, ListSafetyRules: inTurn({ NextToken: 'next' }, { SafetyRules: [rule] }) });
    expect((await findPlannedMoveBlocker(promote(app)))?.why.includes('safety rule r1') ?? false).toBe(refuses);
  });
  test.each([
    [no('ResourceNotFoundException'), { why: expect.stringContaining(controls.home) }],
    [silence(), { why: expect.stringContaining('No endpoint'), isTransient: true }],
    [no('AccessDeniedException'), undefined],
  ])('are checked for a blocker if a control answers %s', async (answer, blocker) => {
    fakeAws({ GetRoutingControlState: answer });
    expect(await findPlannedMoveBlocker(promote(app))).toEqual(blocker);
  });
});

test.each([
  ['420', true, undefined],
  ['900', true, expect.stringContaining('wait 15 min while web drains in us-east-1')],
  ['900', false, undefined],
])(
  'a long drain blocks only a move with a one-region table (%s s, such a table: %s)',
  async (Value, isOneRegion, why) => {
    fakeAws({
      ListResourceRecordSets: { ResourceRecordSets: [alias(home.target)] },
      DescribeTargetGroupAttributes: { Attributes: [{ Key: 'deregistration_delay.timeout_seconds', Value }] },
    });
    const data = isOneRegion ? [{ kind: 'dynamodb-table', name: 'carts', writes: 'one-region' } as const] : [];
    const services = byRecord.services.map((one) => ({
      ...one,
      home: { ...one.home, targetGroupArn: 'arn:group' },
    }));
    const app = { ...byRecord, database: { kind: 'none' }, data, services } as typeof byRecord;
    expect((await findPlannedMoveBlocker(promote(app)))?.why).toEqual(why);
  },
);
