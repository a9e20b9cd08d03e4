import { afterEach, describe, expect, test, vi } from 'vitest';
import type { Act } from '../../../../core/aws/acts.ts';
import type { RecordSetChange } from '../../../../core/aws/record-moves.ts';
import type { TrafficObserved } from '../../../../core/aws/topology.ts';
import { requireZone } from '../../../../core/base/config/traffic-zone.ts';
import { known, unknown } from '../../../../core/base/observed.ts';
import { orientAppForMove } from '../../../../core/plan/direction.ts';
import { DNS_PROPAGATION_S } from '../../../../lambdas/aws/records.ts';
import type { StepContext } from '../../../../lambdas/runner/step.ts';
import { isTrafficSharedAgain } from '../../../../lambdas/steps/switch-traffic/move.ts';
import { type SwitchObservation, switchTraffic } from '../../../../lambdas/steps/switch-traffic/step.ts';
import { getTrafficClient } from '../../../../lambdas/traffic/kinds.ts';
import { PUT_FLAG } from '../../../core/acts.ts';
import { buildPlanAndFacts, buildTestConfig, eventAt, getShop, HOME, STANDBY } from '../../../core/fixture.ts';
import { fakeAws, listCallNames } from '../../aws.ts';
import { stubNetwork } from '../../web.ts';
import { buildStepContext, listChanges, listDecidedActs, stepActing, stepDone } from '../fixture.ts';
import { FIRST_TRY, switchChange } from '../switch-change.ts';

const PIN: Act = { kind: 'pin-health-check', healthCheck: 'hc' };
const flag = switchChange(PUT_FLAG);
const pin = switchChange(PIN, { isBestEffort: true });
const answering = (answer: TrafficObserved['answer']) => known({ answer, addresses: ['192.0.2.1'] });
const seen = (change: Partial<SwitchObservation>): SwitchObservation => ({
  routing: answering('standby'),
  isSet: true,
  changes: [],
  detailSuffix: '',
  ...change,
});
const decide = (of: SwitchObservation, events: Parameters<typeof stepActing>[1][] = []) =>
  switchTraffic.decide(of, {
    ...buildStepContext('switch-traffic', 130, { events: events.map((act) => stepActing('switch-traffic', act, 110)) }),
  } as StepContext);

describe('switchTraffic.decide', () => {
  test('switches traffic when no resolver answers', () => {
    expect(listDecidedActs(decide(seen({ routing: unknown('silent'), isSet: false, changes: [flag] })))).toEqual([
      PUT_FLAG,
    ]);
  });
  test('writes the S3 flag when DNS already points to the standby', () => {
    expect(listDecidedActs(decide(seen({ isSet: false, changes: [flag] })))).toEqual([PUT_FLAG]);
  });
  test('writes the S3 flag again when it was removed', () => {
    expect(listDecidedActs(decide(seen({ isSet: false, changes: [flag] }), [PUT_FLAG]))).toEqual([PUT_FLAG]);
  });
  test.each([
    ['home', 'users to us-east-1'],
    ['mixed', 'some users'],
    ['neither', 'neither'],
  ] as const)('switch-traffic waits while resolvers answer `%s`', (answer, why) => {
    expect(decide(seen({ routing: answering(answer) }))).toMatchObject({
      do: 'wait',
      why: expect.stringContaining(why),
    });
  });
  test('switch-traffic waits while no resolver answers', () => {
    expect(decide(seen({ routing: unknown('none answered') }))).toEqual({ do: 'wait', why: 'none answered' });
  });
  test('waits while an unresponsive resolver may still cache the old record', () => {
    const routing = known<TrafficObserved>({ answer: 'standby', addresses: ['192.0.2.1'], isIncomplete: true });
    const data = { step: 'switch-traffic', note: { kind: 'record-change-accepted', change: '/change/C1' } } as const;
    const events = [eventAt({ type: 'step-noted', by: 'step:switch-traffic', data }, 110)];
    const decideAt = (seconds: number) =>
      switchTraffic.decide(seen({ routing }), buildStepContext('switch-traffic', seconds, { events }) as StepContext)
        .do;
    const expiresAt_s = 110 + DNS_PROPAGATION_S + requireZone(getShop().traffic).ttl_s;
    expect([decideAt(expiresAt_s), decideAt(expiresAt_s + 1)]).toEqual(['wait', 'done']);
  });
  test('switch-traffic finishes when resolvers return the standby', () => {
    expect(decide(seen({}), [PUT_FLAG])).toMatchObject({ outcome: 'done', data: { pinned: true } });
    expect(decide(seen({}))).toMatchObject({ outcome: 'adopted' });
  });
});

describe('a writer that was moved back by hand', () => {
  afterEach(() => vi.restoreAllMocks());
  const withWriterIn = (writerRegion: string) => ({
    GlobalClusters: [
      {
        GlobalClusterMembers: [HOME, STANDBY].map((region) => ({
          DBClusterArn: `arn:aws:rds:${region}:111122223333:cluster:shop`,
          IsWriter: region === writerRegion,
        })),
      },
    ],
  });
  async function checkAfter(sinceMove_s: number, DescribeGlobalClusters: object, promotionData?: object) {
    stubNetwork();
    const calls = fakeAws({
      HeadObject: Object.assign(new Error('no'), { name: 'NotFound', $metadata: { httpStatusCode: 404 } }),
      GetHealthCheck: { HealthCheck: { HealthCheckConfig: { Disabled: false, Inverted: true } } },
      DescribeGlobalClusters,
    });
    const events = [stepDone('promote-database', 100, 'done', promotionData)];
    const context = {
      ...buildStepContext('switch-traffic', 100 + sinceMove_s, { events }),
      configuredApp: getShop(),
    } as StepContext;
    const decision = switchTraffic.decide(await switchTraffic.observe(context), context);
    return { decision, rdsCalls: listCallNames(calls).filter((name) => name.includes('GlobalClusters')) };
  }
  test('does not move users when RDS shows the writer back at home', async () => {
    expect(await checkAfter(90, withWriterIn(HOME))).toEqual({
      decision: { do: 'wait', why: expect.stringContaining(`the writer is in ${HOME} again`) },
      rdsCalls: [`${STANDBY} DescribeGlobalClusters`],
    });
  });
  test.each([
    ['the writer has stayed', withWriterIn(STANDBY)],
    ['RDS fails', new Error('no answer')],
  ])('switches traffic after checking the writer if %s', async (_, answer) => {
    expect((await checkAfter(90, answer)).decision.do).toBe('change');
  });
  test('does not check the writer’s region after a manual detach', async () => {
    const result = await checkAfter(90, withWriterIn(HOME), { by: null, copiedUntil: null, why: '', standalone: true });
    expect(result).toMatchObject({ decision: { do: 'change' }, rdsCalls: [] });
  });
  test('does not check the writer’s region within 30 seconds of the promotion', async () => {
    expect(await checkAfter(29, withWriterIn(HOME))).toMatchObject({ decision: { do: 'change' }, rdsCalls: [] });
  });
});

describe('an unreachable Route 53 API', () => {
  const silent = seen({ apiProblem: 'no answer in 5 s' });
  test.each([
    [{ isIntermittent: true }, 'wait'],
    [{}, 'done'],
  ] as const)('trusts the health check of a failing home only if it fails steadily: %j', (share, verb) => {
    const context = buildStepContext('switch-traffic', 130) as StepContext;
    const parts = [{ part: 'frontDoor', verdict: 'impaired', says: 'HTTP 503', since: null, ...share }] as const;
    const facts = { ...context.operation.facts, verdict: 'impaired', home: { parts, lookedAt: [] } } as const;
    expect(switchTraffic.decide(silent, { ...context, operation: { ...context.operation, facts } }).do).toBe(verb);
  });
  test('defers the DNS change when a health check has already moved users', () => {
    expect(decide(silent)).toMatchObject({ do: 'done', data: { recordsLeft: true } });
  });
  test('retries Route 53 every minute without a time limit while users have not moved', () => {
    expect(decide({ ...silent, routing: answering('home') })).toMatchObject({
      do: 'wait',
      every_s: 60,
      ignoresTimeLimit: true,
      waitsFor: 'route53-api',
    });
    expect(decide({ ...silent, routing: unknown('none') })).toMatchObject({ do: 'wait', ignoresTimeLimit: true });
  });
  test('keeps waiting for Route 53 while one resolver does not answer', () => {
    const routing = known<TrafficObserved>({ answer: 'standby', addresses: ['192.0.2.1'], isIncomplete: true });
    expect(decide({ ...silent, routing })).toMatchObject({ do: 'wait', ignoresTimeLimit: true });
  });
  test('restarts the time limit once Route 53 accepts the DNS change', () => {
    const limit = (seconds: number, events: Parameters<typeof buildStepContext>[2]) => {
      const { app, operation } = buildStepContext('switch-traffic', seconds, events) as unknown as StepContext;
      return switchTraffic.getTimeLimit_s(app, operation);
    };
    const act: Act = { kind: 'point-names', names: [], target: 'standby' };
    const note = { kind: 'record-change-accepted', change: '/change/C1' } as const;
    const data = { step: 'switch-traffic', note } as const;
    const taken = eventAt({ type: 'step-noted', by: 'step:switch-traffic', data }, 2_500);
    expect(limit(130, { events: [stepActing('switch-traffic', act, 110)] })).toBe(900);
    expect(limit(2_600, { events: [stepActing('switch-traffic', act, 110), taken] })).toBe(900 + 2_390);
  });
});

describe('record sets', () => {
  const { blog: app } = buildTestConfig().applications;
  if (app === undefined) throw new Error('muster.yaml has no application blog');
  const alias = (target: string, more: object = {}) => ({
    Name: 'blog.example.com.',
    Type: 'A',
    AliasTarget: { DNSName: `${target}.`, HostedZoneId: 'Z', EvaluateTargetHealth: true },
    ...more,
  });
  afterEach(() => vi.restoreAllMocks());
  /** With `kept`, users are on their way home. */
  const observe = (ResourceRecordSets: readonly object[], of: typeof app, kept?: readonly RecordSetChange[]) => {
    fakeAws({ ListResourceRecordSets: { ResourceRecordSets } });
    const move = {
      operationId: 'x',
      configuredApp: app,
      isReturningHome: !!kept,
      readEarlierRecordChanges: async () => kept ?? [],
    };
    return getTrafficClient(of).observe(move, FIRST_TRY);
  };
  test('moves all record sets in one change and saves their old values', async () => {
    const home = alias(app.traffic.home.target);
    const other = alias(app.traffic.home.target, { Name: 'www.example.com.', Type: 'AAAA' });
    const both = { ...app, traffic: { ...app.traffic, names: ['WWW.example.com'] } };
    expect((await observe([home, other], both)).changes).toMatchObject([
      {
        act: {
          names: [
            { name: 'blog.example.com', types: ['A'] },
            { name: 'www.example.com', types: ['AAAA'] },
          ],
          target: app.traffic.standby.target,
        },
        change: { sets: [{ before: home }, { before: other }] },
      },
    ]);
  });
  test('pauses on a multivalue record that cannot be moved', async () => {
    const several = { Name: 'blog.example.com.', Type: 'A', SetIdentifier: 'a', MultiValueAnswer: true };
    const own = await observe([several], app);
    expect(own).toMatchObject({ changes: [], fault: expect.stringContaining('multivalue') });
    expect(decide({ ...seen({}), ...own })).toMatchObject({ do: 'pause' });
  });
  test('a manually changed record pauses the failback, showing old and new values', async () => {
    const back = orientAppForMove(app, { from: app.standby });
    const before = alias(app.traffic.home.target, { Weight: 100, SetIdentifier: 'a' });
    const after = alias(app.traffic.standby.target, { Weight: 100, SetIdentifier: 'a' });
    expect((await observe([after], back, [{ before, after }])).changes).toMatchObject([
      { change: { sets: [{ after: before }] } },
    ]);
    const own = await observe([{ ...after, Weight: 7 }], back, [{ before, after }]);
    expect(own.changes).toEqual([]);
    expect(decide({ ...seen({}), ...own })).toMatchObject({
      do: 'pause',
      why: expect.stringMatching(/weight 100, now weight 7.*Retry/),
    });
  });
});

describe('the health check override', () => {
  test('tries to force the health check unhealthy after writing the S3 flag', () => {
    expect(listDecidedActs(decide(seen({ changes: [pin] }), [PUT_FLAG]))).toEqual([PIN]);
  });
  test('switch-traffic finishes when forcing the health check unhealthy had no effect', () => {
    const tried = [PUT_FLAG, PIN];
    expect(decide(seen({ changes: [pin] }), tried)).toMatchObject({ do: 'done', data: { pinned: false } });
  });
});

test('without a database, writing the S3 flag is the point of no return', () => {
  const closes = (app: ReturnType<typeof getShop>) => {
    const context = buildStepContext('switch-traffic', 130, {
      app,
      from: buildPlanAndFacts('lost', { app }),
    }) as StepContext;
    return listChanges(switchTraffic.decide(seen({ changes: [flag, pin] }), context)).map((one) => one.closesAbort);
  };
  expect(closes({ ...getShop(), database: { kind: 'none' } })).toEqual([true, undefined]);
  expect(closes(getShop())).toEqual([undefined, undefined]);
});

describe('a failback', () => {
  afterEach(() => vi.restoreAllMocks());
  function contextAt(seconds: number, events: ReturnType<typeof eventAt>[] = []): StepContext {
    const context = buildStepContext('switch-traffic', seconds, { events, from: buildPlanAndFacts('healthy') });
    const { plan } = context.operation;
    const traffic = { ...plan.traffic, flag: 'lifted' } as const;
    const operation = { ...context.operation, plan: { ...plan, from: STANDBY, to: HOME, traffic } };
    return { ...context, configuredApp: getShop(), operation } as StepContext;
  }
  test.each([
    [true, true, ['remove-flag', 'unpin-health-check']],
    [true, false, ['remove-flag']],
    [false, true, ['unpin-health-check']],
    [false, false, []],
  ])(
    'a failback removes the S3 flag (present: %s) and health check override (present: %s)',
    async (hasFlag, Disabled, kinds) => {
      stubNetwork();
      const missing = Object.assign(new Error('no'), { name: 'NotFound', $metadata: { httpStatusCode: 404 } });
      const calls = fakeAws({
        HeadObject: hasFlag ? {} : missing,
        GetHealthCheck: { HealthCheck: { HealthCheckConfig: { Disabled, Inverted: true } } },
      });
      const { changes } = await switchTraffic.observe(contextAt(130));
      expect(changes.map(({ act }) => act.kind)).toEqual(kinds);
      expect(listCallNames(calls)).toContain(`${STANDBY} HeadObject`);
    },
  );
  test('a failback restores a health check that force-home.sh has disabled', async () => {
    stubNetwork();
    fakeAws({ HeadObject: {}, GetHealthCheck: { HealthCheck: { HealthCheckConfig: { Disabled: true } } } });
    const { changes } = await switchTraffic.observe(contextAt(130));
    expect(changes.map(({ change }) => change?.before)).toEqual(['present', 'held-home']);
  });
  test('a failback deletes the S3 flag and enables the inverted health check again', async () => {
    stubNetwork();
    const HealthCheck = { HealthCheckConfig: { Disabled: true, Inverted: true } };
    fakeAws({ HeadObject: {}, GetHealthCheck: { HealthCheck } });
    const { changes } = await switchTraffic.observe(contextAt(130));
    const calls = fakeAws({ DeleteObject: {}, UpdateHealthCheck: {} });
    for (const change of changes) await switchTraffic.perform(change, contextAt(130));
    expect(calls).toMatchObject([
      { name: 'DeleteObject', region: STANDBY },
      { name: 'UpdateHealthCheck', input: { Disabled: false, Inverted: true } },
    ]);
  });
  test('a failback does not report the health check as forced unhealthy', () => {
    expect(switchTraffic.decide(seen({}), contextAt(130))).toMatchObject({ do: 'done', data: { pinned: false } });
  });
  test.each([
    ['weighted sets, after the TTL and two minutes', { Weight: 50 }, 121, true],
    ['weighted sets, before that', { Weight: 50 }, 120, false],
    ['a failover pair', { Failover: 'PRIMARY' }, 900, false],
    ['a simple set', {}, 900, false],
  ])('decides whether a failback may leave users in both regions: %s', (_, routing, after_s, isShared) => {
    const sets = [{ after: { Name: 'shop.example.com.', Type: 'A', ...routing } }];
    const change = { resource: { kind: 'record', name: 'x' }, region: 'global', before: '', after: '', sets } as const;
    const data = { step: 'switch-traffic', note: { kind: 'record-change-accepted', change: 'c' } } as const;
    const events = [
      stepActing('switch-traffic', PUT_FLAG, 110, change),
      eventAt({ type: 'step-noted', by: 'x', data }, 110),
    ];
    expect(isTrafficSharedAgain(contextAt(110 + requireZone(getShop().traffic).ttl_s + after_s, events))).toBe(
      isShared,
    );
  });
});
