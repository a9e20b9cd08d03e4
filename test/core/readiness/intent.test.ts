import { describe, expect, test } from 'vitest';
import { type CheckContext, type CheckOutcome, warn } from '../../../core/checks/check.ts';
import { EMPTY_READINESS, type Readiness, toReadinessNotice } from '../../../core/events/readiness.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { findReadinessChanges, markChangesNotified, type ReadinessChanges } from '../../../core/readiness/changes.ts';
import { renderReadinessChanges } from '../../../core/readiness/changes-message.ts';
import { getReadinessCheck } from '../../../core/readiness/checks.ts';
import { applyCheckResults, isSameReadiness } from '../../../core/readiness/ready.ts';
import { listServicesSuspendedByMuster } from '../../../core/readiness/suspended-services.ts';
import { section } from '../../../core/wording/block-kit.ts';
import { approvedOperation, buildPlanAndFacts, buildTestConfig, eventAt, getShop, HOME, STANDBY } from '../fixture.ts';
import { HEALTHY_ANSWERS } from './healthy.ts';
import { type Answers, fakeAnswers, inStandby, NOW } from './world.ts';

const renderChanges = (changes: ReadinessChanges) =>
  renderReadinessChanges([{ name: 'shop', record: 'shop.example.com', changes, isDisarmed: false }])[0]?.message.text;

const run = (id: Parameters<typeof getReadinessCheck>[0], answers: Answers, change: Partial<CheckContext> = {}) =>
  getReadinessCheck(id).run({
    appName: 'shop',
    app: getShop(),
    fleet: {},
    read: fakeAnswers({ ...HEALTHY_ANSWERS, ...answers }),
    now: NOW,
    ...change,
  });

const toState = (outcome: CheckOutcome): Readiness =>
  applyCheckResults(EMPTY_READINESS, new Map([['instance-class', [outcome]]]), NOW, NOW);

test.each([
  ['16.10', '16.8', false, /us-west-2 .* 16\.10 # it restarts/],
  ['16.8', '16.10', false, /us-east-1 .* 16\.10 # it restarts/],
  ['16.8', '16.10', true, /us-east-1 .* 16\.10 # it restarts/],
  ['8.0.mysql_aurora.3.10.0', '8.0.mysql_aurora.3.08.2', true, /us-west-2 .*3\.10\.0 # it restarts/],
])(
  'readiness advises upgrading the older engine (home: %s, standby: %s, standby is writer: %s)',
  async (home, standby, isIntendedInStandby, fix) => {
    const answers: Answers = {
      'rds:DescribeDBClusters': (question: Parameters<typeof inStandby>[0]) => ({
        DBClusters: [{ DBClusterIdentifier: 'db', EngineVersion: inStandby(question) ? standby : home }],
      }),
    };
    expect(await run('engine-versions', answers, { isIntendedInStandby })).toMatchObject([
      { verdict: 'fail', fix: expect.stringMatching(fix) },
    ]);
  },
);

test('a new fix is stored, and a new description alone is not', () => {
  const stored = toState(warn('a', 'what', 'fix'));
  expect(isSameReadiness(stored, toState(warn('a', 'what', 'safer fix')))).toBe(false);
  expect(isSameReadiness(stored, toState(warn('a', 'other words', 'fix')))).toBe(true);
});

test('a failure that becomes a warning is not announced as solved', () => {
  const added = toState(warn('a', 'what', 'fix')).findings;
  const resolved = [{ verdict: 'fail', id: 'a', what: 'what' }] as const;
  expect(renderChanges({ added, resolved })).toMatch(/^Readiness: 1 new warning\./);
});

test('a lower limit of Lambda at home is a finding only while production is in the standby', async () => {
  const answers: Answers = {
    'lambda:GetAccountSettings': (question: Parameters<typeof inStandby>[0]) => ({
      AccountLimit: { ConcurrentExecutions: inStandby(question) ? 5000 : 1000, UnreservedConcurrentExecutions: 900 },
    }),
  };
  const app = { ...getShop(), services: [] };
  expect(await run('lambda-concurrency', answers, { app })).toEqual([{ verdict: 'pass' }]);
  expect(await run('lambda-concurrency', answers, { app, isIntendedInStandby: true })).toMatchObject([
    { verdict: 'warn', fix: expect.stringMatching(/--region us-east-1 .* 5000$/) },
  ]);
});

test('fewer zones at home are a finding only while production is in the standby', async () => {
  const subnet = { SubnetId: 'subnet-1', VpcId: 'vpc-1', AvailableIpAddressCount: 500 };
  const answers: Answers = {
    'ec2:DescribeSubnets': (question: Parameters<typeof inStandby>[0]) => ({
      Subnets: (inStandby(question) ? ['a', 'b'] : ['a']).map((AvailabilityZone) => ({ ...subnet, AvailabilityZone })),
    }),
  };
  expect((await run('zones', answers)).filter(({ verdict }) => verdict !== 'pass')).toEqual([]);
  expect(await run('zones', answers, { isIntendedInStandby: true })).toContainEqual(
    expect.objectContaining({ verdict: 'warn', fix: expect.stringContaining('--region us-east-1') }),
  );
});

describe('readiness findings that block only automatic failover', () => {
  const { blog } = buildTestConfig().applications;
  if (blog === undefined) throw new Error('muster.yaml lacks an application');
  const look = async (previous: Readiness, side: 'home' | 'standby', isArmed = true) => {
    const app = isArmed ? { ...blog, armed: { veto_s: 60, maxLoss_s: 300 } } : blog;
    const set = { Name: blog.traffic.record, Type: 'A', AliasTarget: { DNSName: blog.traffic[side].target } };
    const answers = { 'route53:ListResourceRecordSets': { ResourceRecordSets: [set] } };
    const outcomes = await run('record-sets', answers, { app, isIntendedInStandby: side === 'standby' });
    const state = applyCheckResults(previous, new Map([['record-sets', outcomes]]), NOW, NOW);
    const changes = findReadinessChanges(state, [], NOW);
    return { changes, state: markChangesNotified(state, changes) };
  };

  test('a finding that blocks only automatic failover is shown to approvers as a warning', async () => {
    const { changes, state } = await look(EMPTY_READINESS, 'home');
    expect(state.findings).toMatchObject([{ verdict: 'fail' }]);
    expect(toReadinessNotice(state, NOW)).toMatchObject({ fails: [], counts: { fail: 0, warn: 1 } });
    expect(renderChanges(changes)).toMatch(/^Readiness: 1 new problem would stop only an armed promote\./);
  });

  test('a finding about automatic failover survives promote and failback, and is resolved by removing `armed`', async () => {
    const away = await look((await look(EMPTY_READINESS, 'home')).state, 'standby');
    const back = await look(away.state, 'home');
    for (const { changes } of [away, back]) expect(changes).toEqual({ added: [], resolved: [] });
    expect(away.state.passed).toEqual([]);
    expect((await look(back.state, 'home', false)).changes.resolved).toHaveLength(1);
  });

  test.each([
    [0, 0],
    [100, 1],
  ])('with a DNS weight of %i at home, a weighted standby record gives %i findings', async (weight, count) => {
    const ResourceRecordSets = (['home', 'standby'] as const).map((side) => ({
      Name: blog.traffic.record,
      Type: 'A',
      SetIdentifier: side,
      Weight: side === 'home' ? weight : 100,
      AliasTarget: { DNSName: blog.traffic[side].target },
    }));
    const app = { ...blog, armed: { veto_s: 60, maxLoss_s: 300 } };
    const outcomes = await run('record-sets', { 'route53:ListResourceRecordSets': { ResourceRecordSets } }, { app });
    expect(outcomes.filter((outcome) => 'fix' in outcome && outcome.fix.includes('the weight 0'))).toHaveLength(count);
  });

  test('a finding is dropped without a resolved notice when its check no longer runs', async () => {
    const { state } = await look(EMPTY_READINESS, 'home');
    expect(applyCheckResults(state, new Map(), NOW, NOW)).toEqual(EMPTY_READINESS);
  });
});

describe('scaling that Muster has suspended', () => {
  const done = (step: 'verify') =>
    eventAt({ type: 'step-done', by: `step:${step}`, data: { step, outcome: 'done', detail: '' } }, 590);
  const ended = eventAt({ type: 'operation-ended', by: 'step:report', data: { outcome: 'succeeded', why: '' } }, 600);
  const moved = approvedOperation([done('verify'), ended], buildPlanAndFacts('healthy'));
  /** The move leaves the standby of this application. */
  const app = { ...getShop(), home: STANDBY, standby: HOME };
  const withStops = (names: readonly string[], scaledIn?: object) => {
    const fenceActs = names.map((name) => ({ change: { region: HOME, resource: { kind: 'ecs', name } } }));
    return [{ ...moved, home: { ...moved.home, fenceActs, scaledIn } } as unknown as Operation];
  };

  test('scaling counts as suspended by Muster until the bake period ends, or longer for workers', () => {
    const services = app.services.map((service) => ({ ...service, worker: service.name === 'orders' }));
    expect(listServicesSuspendedByMuster(withStops(['web', 'orders']), app)).toEqual(['web', 'orders']);
    expect(listServicesSuspendedByMuster(withStops(['orders']), app)).toEqual(['orders']);
    expect(listServicesSuspendedByMuster(withStops(['web', 'orders'], {}), { ...app, services })).toEqual(['orders']);
    expect(listServicesSuspendedByMuster(withStops(['web', 'orders']), getShop())).toEqual([]);
  });

  test('readiness warns about suspended scaling only if Muster did not suspend it', async () => {
    const ScalableTargets = [{ SuspendedState: { DynamicScalingOutSuspended: true } }];
    const answers = { 'application-autoscaling:DescribeScalableTargets': { ScalableTargets } };
    const outcomes = await run('scaling', answers, { servicesSuspendedByMuster: ['orders'] });
    expect(outcomes.filter(({ verdict }) => verdict !== 'pass')).toMatchObject([
      { id: 'suspended web DynamicScalingOutSuspended' },
    ]);
  });
});

test('a truncated sentence ends with exactly three dots', () => {
  expect(section('It is so.... *It was....* Go....')).toMatchObject({
    text: { text: 'It is so... *It was...* Go...' },
  });
});
