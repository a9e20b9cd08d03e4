import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import type { Act } from '../../../../core/aws/acts.ts';
import type { StepContext } from '../../../../lambdas/runner/step.ts';
import { promoteDatabase } from '../../../../lambdas/steps/promote-database/step.ts';
import { switchTraffic } from '../../../../lambdas/steps/switch-traffic/step.ts';
import { FAILOVER, PUT_FLAG } from '../../../core/acts.ts';
import { buildPlanAndFacts, buildTestConfig, eventAt, HOME_CLUSTER, STANDBY_CLUSTER } from '../../../core/fixture.ts';
import { textContaining } from '../../../core/text-containing.ts';
import {
  clientError,
  type FakeAwsAnswer,
  fakeAws,
  listCallNames,
  listInputs,
  SILENT,
  timeoutError,
} from '../../aws.ts';
import { fakeNetwork, stubNetwork } from '../../web.ts';
import { forcedLater, stepActing, stepDone } from '../fixture.ts';
import { buildObserveContext } from '../observe-context.ts';

const IP = { home: '192.0.2.1', standby: '203.0.113.1' };
/** Routes the users of both applications there. */
const led = (where: 'home' | 'standby' | Error): void => {
  fakeNetwork.resolve = (_, name) => {
    if (name.endsWith('.example.com')) return where instanceof Error ? where : [IP[where]];
    return [name.includes('-usw2.') ? IP.standby : IP.home];
  };
};
beforeEach(() => {
  led('standby');
  stubNetwork();
});
afterEach(() => vi.restoreAllMocks());

async function findChange(answers: Readonly<Record<string, FakeAwsAnswer>>, context: StepContext) {
  fakeAws(answers);
  const [change] = (await switchTraffic.observe(context)).changes;
  if (change === undefined) throw new Error('the step finds nothing to change');
  return change;
}

describe('switch-traffic with the `stop` strategy', () => {
  const FLAG = 's3://muster-flag-usw2/shop/standby-is-active';
  const PIN: Act = { kind: 'pin-health-check', healthCheck: '5d1f6a3e-6f0e-4d0b-9f57-0a1b2c3d4e5f' };
  const pinnedBy = (HealthCheckConfig: object): FakeAwsAnswer => ({ HealthCheck: { HealthCheckConfig } });
  const look = async (answers: Readonly<Record<string, FakeAwsAnswer>>, tried: readonly Act[] = []) => {
    const calls = fakeAws(answers);
    const { context } = buildObserveContext('switch-traffic', 130, {
      events: tried.map((act) => stepActing('switch-traffic', act, 110)),
    });
    const seen = await switchTraffic.observe(context);
    return { calls, seen, acts: seen.changes.map(({ act }) => act), decision: switchTraffic.decide(seen, context) };
  };
  test('plans to write a missing S3 flag without calling Route 53', async () => {
    const { calls, acts, seen } = await look({ HeadObject: clientError('NotFound') });
    expect([acts, seen.isSet, listCallNames(calls)]).toEqual([[PUT_FLAG], false, ['us-west-2 HeadObject']]);
    expect(seen.changes[0]?.change).toEqual({
      resource: { kind: 'flag', name: FLAG },
      region: 'us-west-2',
      before: 'absent',
      after: 'present',
    });
  });
  test('writes the S3 flag even when DNS already points to the standby', async () => {
    expect((await look({ HeadObject: clientError('NotFound') }, [PUT_FLAG])).decision).toMatchObject({
      do: 'change',
    });
  });
  test('throws when S3 denies reading the flag object', async () => {
    fakeAws({ HeadObject: clientError('Forbidden') });
    await expect(switchTraffic.observe(buildObserveContext('switch-traffic', 130).context)).rejects.toThrow(
      'Forbidden',
    );
  });
  test('forces the health check unhealthy once the S3 flag exists', async () => {
    const { calls, acts } = await look({ HeadObject: {} });
    expect([acts, listCallNames(calls)]).toEqual([[PIN], ['us-west-2 HeadObject']]);
  });
  test('waits after writing the S3 flag while DNS still points home', async () => {
    led('home');
    const { calls, decision } = await look({ HeadObject: {}, GetHealthCheck: timeoutError() }, [PIN]);
    expect(decision).toEqual({ do: 'wait', why: textContaining('192.0.2.1') });
    expect(listInputs(calls, 'GetHealthCheck')).toEqual([]);
  });
  test('waits after writing the S3 flag while no resolver answers', async () => {
    led(new Error('SERVFAIL'));
    expect((await look({ HeadObject: {} }, [PIN])).decision).toMatchObject({
      do: 'wait',
    });
  });
  test.each<[string, FakeAwsAnswer, boolean]>([
    ['is disabled and inverted', pinnedBy({ Disabled: true, Inverted: true }), true],
    ['is not inverted', pinnedBy({ Disabled: true, Inverted: false }), false],
    ['is not disabled', pinnedBy({ Disabled: false, Inverted: true }), false],
    ['is not there', {}, false],
    ['cannot be seen', timeoutError(), false],
    ['may not be seen', clientError('AccessDenied'), false],
  ])('reports whether the health check is forced unhealthy when it %s', async (_, answer, pinned) => {
    const { decision } = await look({ HeadObject: {}, GetHealthCheck: answer }, [PIN]);
    expect(decision).toMatchObject({
      do: 'done',
      data: { pinned },
    });
  });
  test('writes the S3 flag and tolerates a Route 53 timeout afterwards', async () => {
    const { context, written } = buildObserveContext('switch-traffic', 130);
    const flag = await findChange({ HeadObject: clientError('NotFound') }, context);
    const pin = await findChange({ HeadObject: {} }, context);
    const calls = fakeAws({ PutObject: {}, UpdateHealthCheck: timeoutError() });
    await switchTraffic.perform(flag, context);
    await switchTraffic.perform(pin, context);
    expect(listCallNames(calls)).toEqual(['us-west-2 PutObject', 'us-east-1 UpdateHealthCheck']);
    expect(listInputs(calls, 'PutObject')).toMatchObject([
      { Bucket: 'muster-flag-usw2', Key: 'shop/standby-is-active', Body: context.operation.id },
    ]);
    expect(written()).toEqual([]);
  });
  test('throws when writing the S3 flag times out', async () => {
    const { context } = buildObserveContext('switch-traffic', 130);
    const flag = await findChange({ HeadObject: clientError('NotFound'), PutObject: timeoutError() }, context);
    await expect(switchTraffic.perform(flag, context)).rejects.toMatchObject(SILENT);
  });
});

describe('switch-traffic with the `record` strategy', () => {
  const { blog: app } = buildTestConfig().applications;
  if (app === undefined) throw new Error('muster.yaml has no application blog');
  const POINT = {
    kind: 'point-names',
    names: [{ name: 'blog.example.com', types: ['A'] }],
    target: 'blog-usw2.elb.us-west-2.amazonaws.com',
  } as const satisfies Act;
  const at = (target: string): FakeAwsAnswer => ({
    ResourceRecordSets: [{ Name: 'blog.example.com.', Type: 'A', AliasTarget: { DNSName: target } }],
  });
  const HOME_SET = at('blog-use2.elb.us-east-2.amazonaws.com.');
  const noted = (seconds: number) =>
    eventAt(
      {
        type: 'step-noted',
        by: 'step:switch-traffic',
        data: { step: 'switch-traffic', note: { kind: 'record-change-accepted', change: '/change/C1' } },
      },
      seconds,
    );
  const context = (seconds: number, events: readonly ReturnType<typeof eventAt>[] = []) =>
    buildObserveContext('switch-traffic', seconds, { app, events });
  const look = async (answer: FakeAwsAnswer, seconds: number, events: readonly ReturnType<typeof eventAt>[] = []) => {
    const calls = fakeAws({ ListResourceRecordSets: answer });
    const { context: of } = context(seconds, [...events]);
    const seen = await switchTraffic.observe(of);
    return { calls, seen, decision: switchTraffic.decide(seen, of) };
  };
  test('plans a DNS change that records the previous target', async () => {
    const { seen } = await look(HOME_SET, 110);
    expect(seen.changes).toMatchObject([
      {
        act: POINT,
        change: { region: 'global', before: { 'blog.example.com A': 'blog-use2.elb.us-east-2.amazonaws.com' } },
      },
    ]);
  });
  test('defers the DNS change when Route 53 is unreachable and users have already moved', async () => {
    const { decision } = await look(timeoutError(), 110);
    expect(decision).toMatchObject({ do: 'done', data: { recordsLeft: true } });
    led('home');
    expect((await look(timeoutError(), 110)).decision).toMatchObject({ do: 'wait' });
  });
  test('waits for an accepted DNS change without calling Route 53 again', async () => {
    led('home');
    const { calls, decision } = await look(HOME_SET, 130, [stepActing('switch-traffic', POINT, 110), noted(111)]);
    expect([calls, decision]).toEqual([[], { do: 'wait', why: textContaining('192.0.2.1') }]);
  });
  test('repeats a DNS change whose acceptance was not recorded', async () => {
    led('home');
    const { decision } = await look(HOME_SET, 115, [stepActing('switch-traffic', POINT, 110)]);
    expect(decision).toMatchObject({ do: 'change', changes: [{ act: POINT }] });
  });
  test('finishes without calling Route 53 once an accepted DNS change has moved users', async () => {
    const { calls, decision } = await look(HOME_SET, 400, [stepActing('switch-traffic', POINT, 110), noted(111)]);
    expect([calls, decision]).toMatchObject([[], { do: 'done', outcome: 'done' }]);
  });
  test('retries an unaccepted DNS change for 30 seconds when users have already moved', async () => {
    const decideAfter = async (
      answer: FakeAwsAnswer,
      elapsed_s: number,
      events = [stepActing('switch-traffic', POINT, 110)],
    ) => switchTraffic.decide((await look(answer, 115, events)).seen, { ...context(115, events).context, elapsed_s });
    const left = { do: 'done', data: { recordsLeft: true } };
    expect(await decideAfter(HOME_SET, 5)).toMatchObject({ do: 'change', changes: [{ act: POINT }] });
    expect(await decideAfter(HOME_SET, 30)).toMatchObject(left);
    expect(await decideAfter(timeoutError(), 5)).toMatchObject(left);
    expect(await decideAfter(HOME_SET, 30, [])).toMatchObject({ do: 'change' });
    expect(await decideAfter(at(POINT.target), 30)).toHaveProperty('data', { pinned: false });
    led('home');
    expect(await decideAfter(HOME_SET, 30)).toMatchObject({ do: 'change' });
  });
  test('repeats an accepted DNS change when the record still points home minutes later', async () => {
    led('home');
    const { decision } = await look(HOME_SET, 400, [stepActing('switch-traffic', POINT, 110), noted(111)]);
    expect(decision).toMatchObject({ do: 'change', changes: [{ act: POINT }] });
  });
  test('relies on resolvers to confirm a DNS change when Route 53 is unreachable', async () => {
    led('home');
    const { seen, decision } = await look(timeoutError(), 400, [stepActing('switch-traffic', POINT, 110), noted(111)]);
    expect(seen.detailSuffix).toEqual(expect.any(String));
    expect(decision).toMatchObject({ do: 'wait' });
  });
  test('records the change ID when Route 53 accepts a DNS change', async () => {
    const { context: of, written } = context(110);
    const change = await findChange({ ListResourceRecordSets: HOME_SET }, of);
    const calls = fakeAws({ ChangeResourceRecordSets: { ChangeInfo: { Id: '/change/C9' } } });
    await switchTraffic.perform(change, of);
    expect(written().map(({ data }) => data)).toEqual([
      { step: 'switch-traffic', note: { kind: 'record-change-accepted', change: '/change/C9' } },
    ]);
    expect(JSON.stringify(calls[0]?.input)).toContain('blog-usw2.elb.us-west-2.amazonaws.com');
  });
  test('records nothing when the DNS change call times out', async () => {
    const { context: of, written } = context(110);
    const change = await findChange({ ListResourceRecordSets: HOME_SET, ChangeResourceRecordSets: timeoutError() }, of);
    await expect(switchTraffic.perform(change, of)).rejects.toMatchObject(SILENT);
    expect(written()).toEqual([]);
  });
});

describe('the AWS calls of promote-database', () => {
  const accepted = eventAt(
    { type: 'step-accepted', by: 'step:promote-database', data: { step: 'promote-database', act: FAILOVER } },
    102,
  );
  const members = (writer: string) =>
    [HOME_CLUSTER, STANDBY_CLUSTER].map((arn) => ({ DBClusterArn: arn, IsWriter: arn === writer }));
  const world = (change: object = {}): Readonly<Record<string, FakeAwsAnswer>> => ({
    DescribeGlobalClusters: {
      GlobalClusters: [{ Status: 'available', GlobalClusterMembers: members(HOME_CLUSTER), ...change }],
    },
    DescribeDBClusters: { DBClusters: [{ DBClusterArn: STANDBY_CLUSTER, Status: 'available' }] },
    DescribeDBInstances: { DBInstances: [{ DBInstanceIdentifier: 'i', DBInstanceStatus: 'available' }] },
    GetMetricData: { MetricDataResults: [{ Id: 'metric0', Values: [200], Timestamps: [new Date(0)] }] },
  });
  const look = async (
    answers: Readonly<Record<string, FakeAwsAnswer>>,
    events: readonly ReturnType<typeof eventAt>[] = [],
  ) => {
    const calls = fakeAws(answers);
    const seen = await promoteDatabase.observe(
      buildObserveContext('promote-database', 110, { events, from: buildPlanAndFacts('lost') }).context,
    );
    return { calls, ...seen };
  };
  const called = [stepActing('promote-database', FAILOVER, 101, undefined, true), accepted];
  test('reads the cluster, instances and lag in the standby region before a failover', async () => {
    const { calls, database } = await look(world());
    expect(listCallNames(calls).toSorted()).toEqual([
      'us-west-2 DescribeDBClusters',
      'us-west-2 DescribeDBInstances',
      'us-west-2 DescribeGlobalClusters',
      'us-west-2 GetMetricData',
    ]);
    expect(database).toMatchObject({ known: true, value: { lag: { known: true }, standbyCluster: { known: true } } });
  });
  test('polls only DescribeGlobalClusters while the failover is in progress', async () => {
    const { calls, database } = await look(world({ FailoverState: { Status: 'failing-over' } }), called);
    expect(listCallNames(calls)).toEqual(['us-west-2 DescribeGlobalClusters']);
    expect(database).toMatchObject({ known: true, value: { standbyCluster: { known: false } } });
  });
  test('reads the cluster and instances again once the failover ends', async () => {
    for (const change of [
      { FailoverState: { Status: 'failing-over' }, GlobalClusterMembers: members(STANDBY_CLUSTER) },
      {},
    ]) {
      const { calls, database } = await look(world(change), called);
      expect(listInputs(calls, 'DescribeDBInstances')).toHaveLength(1);
      expect(listInputs(calls, 'GetMetricData')).toEqual([]);
      expect(database).toMatchObject({ value: { standbyCluster: { known: true } } });
    }
  });
  test('the database state is unknown when RDS does not answer', async () => {
    for (const events of [[], called]) {
      const { database } = await look({ ...world(), DescribeGlobalClusters: timeoutError() }, events);
      expect(database).toEqual({ known: false, why: 'no answer' });
    }
  });
  test('calls a failover in the standby region and a switchover at home', async () => {
    for (const [verdict, region, name] of [
      ['lost', 'us-west-2', 'FailoverGlobalCluster'],
      ['healthy', 'us-east-1', 'SwitchoverGlobalCluster'],
    ] as const) {
      const { context } = buildObserveContext('promote-database', 110, { from: buildPlanAndFacts(verdict) });
      const calls = fakeAws({ [name]: {} });
      const { database } = context.operation.plan;
      if (database.method === 'none') throw new Error('the example has a database');
      await promoteDatabase.perform({ plan: database }, context);
      expect(listCallNames(calls)).toEqual([`${region} ${name}`]);
    }
  });
  test('stops tasks still running at home before a fallback failover', async () => {
    // A move that AWS gave up while people read is no longer a call of this operation.
    const events = [stepDone('fence', 90, 'done', { fence: 'fenced' }), ...forcedLater(190)];
    const running = {
      DescribeServices: { services: [{ status: 'ACTIVE', desiredCount: 6, runningCount: 6 }] },
      DescribeScalableTargets: {},
      DescribeTargetHealth: {},
    };
    const calls = fakeAws({ ...world(), ...running, RegisterScalableTarget: {}, UpdateService: {} });
    const { context } = buildObserveContext('promote-database', 200, { events, from: buildPlanAndFacts('healthy') });
    const seen = await promoteDatabase.observe(context);
    expect(seen.homeFence?.services).toMatchObject([
      { ok: true, value: { region: 'us-east-1', running: 6 } },
      { ok: true },
    ]);
    expect(promoteDatabase.decide(seen, context)).toMatchObject({
      do: 'change',
      changes: [{ action: { part: 'services', service: 'web', capacity: { desired: 0 } } }, {}],
    });
    await promoteDatabase.perform(
      { part: 'services', service: 'web', capacity: { min: undefined, desired: 0, max: undefined } },
      context,
    );
    expect(calls.at(-1)).toMatchObject({ region: 'us-east-1', name: 'UpdateService', input: { desiredCount: 0 } });
  });
  test('checks home before each fallback failover attempt until AWS accepts one', async () => {
    const tried = [
      stepDone('fence', 90, 'done', { fence: 'fenced' }),
      ...forcedLater(190),
      stepActing('promote-database', FAILOVER, 195, undefined, true),
    ];
    const data = { step: 'promote-database', act: FAILOVER } as const;
    const accepted = eventAt({ type: 'step-accepted', by: 'step:promote-database', data }, 196);
    const isHomeChecked = async (events: typeof tried): Promise<boolean> => {
      fakeAws(world());
      const { context } = buildObserveContext('promote-database', 200, { events, from: buildPlanAndFacts('healthy') });
      return (await promoteDatabase.observe(context)).homeFence !== undefined;
    };
    expect([await isHomeChecked(tried), await isHomeChecked([...tried, accepted])]).toEqual([true, false]);
  });
  test('records a changed writer and retries calls refused by a busy cluster', async () => {
    const { database } = await look(world({ GlobalClusterMembers: members(STANDBY_CLUSTER) }));
    const { context } = buildObserveContext('promote-database', 110, { from: buildPlanAndFacts('lost') });
    const seen = { database, homeFence: undefined };
    expect(promoteDatabase.listEventsToRecord?.(seen, context)).toMatchObject([
      { type: 'database-observed', data: { writer: 'us-west-2', movement: 'settled' } },
    ]);
    const { database: plan } = context.operation.plan;
    if (plan.method === 'none') throw new Error('the example has a database');
    const busy = { kind: 'refused', code: 'InvalidGlobalClusterStateFault', text: 'busy' } as const;
    expect(promoteDatabase.handleRefusal?.({ plan }, busy, context)).toMatchObject({ do: 'retry' });
    const stop = { part: 'services', service: 'web', capacity: { min: 0, desired: 0, max: 1 } } as const;
    // The others are stopped all the same, and the move does not wait for people.
    expect(promoteDatabase.handleRefusal?.(stop, busy, context)).toMatchObject({ do: 'retry' });
  });
});
