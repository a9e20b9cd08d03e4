import { afterEach, describe, expect, test, vi } from 'vitest';
import type { ApplicationConfig } from '../../../../core/base/config/schema.ts';
import { findEarlyTrafficBlocker, getEarlyTrafficState } from '../../../../core/steps/early-traffic/early.ts';
import { earlyTraffic } from '../../../../lambdas/steps/early-traffic/step.ts';
import { FAILOVER, PUT_FLAG, parseResource } from '../../../core/acts.ts';
import {
  approvedOperation,
  buildPlanAndFacts,
  buildTerms,
  buildTestConfig,
  eventAt,
  getShop,
  HOME,
  HOME_CLUSTER,
  STANDBY,
  STANDBY_CLUSTER,
  timeAt,
} from '../../../core/fixture.ts';
import { clientError, type FakeAwsAnswer, fakeAws, listCallNames, timeoutError } from '../../aws.ts';
import { stepActing, stepDone } from '../fixture.ts';
import { buildObserveContext } from '../observe-context.ts';

type Events = readonly ReturnType<typeof eventAt>[];
const plain = getShop();
const { plan, facts } = buildPlanAndFacts('lost');
const lost = { plan, facts: { ...facts, writesAcross: null } };
const { context: base } = buildObserveContext('early-traffic', 150);
const SILENT_HOME = { home: 'silent', silentSince: timeAt(3) } as const;
const silent = stepDone('preflight', 90, 'done', SILENT_HOME);
const called = stepActing('promote-database', FAILOVER, 101);
const ready = [silent, called, stepDone('scale-out', 110)];
const led = stepActing('early-traffic', PUT_FLAG, 140);
const withOwnStep = (point: string) =>
  getShop(
    buildTestConfig((raw) =>
      Object.assign(raw.applications.shop, { steps: { [point]: { title: 'Pods', ask: 'Up?' } } }),
    ),
  );
const [withCapacityStep, withReadyStep] = [withOwnStep('capacity'), withOwnStep('ready')];
const withListener = (page: boolean, app = plain): ApplicationConfig => ({
  ...app,
  listener: { arn: 'listener', activeTargetGroupArn: 'web', ...(page && { page }) },
});

const globalCluster = (clusters: readonly string[], FailoverState?: object) => {
  const GlobalClusterMembers = clusters.map((arn) => ({ DBClusterArn: arn, IsWriter: arn === HOME_CLUSTER }));
  return { DescribeGlobalClusters: { GlobalClusters: [{ Status: 'available', GlobalClusterMembers, FailoverState }] } };
};
const BOTH = [HOME_CLUSTER, STANDBY_CLUSTER];
const failingOver = (IsDataLossAllowed = true) => globalCluster(BOTH, { Status: 'failing-over', IsDataLossAllowed });
const answersWith = (Type: string) => ({
  Listeners: [{ DefaultActions: [{ Type, FixedResponseConfig: { StatusCode: '503' } }] }],
});

async function look(events: Events, answers: Readonly<Record<string, FakeAwsAnswer>>, app = plain, from = lost) {
  const calls = fakeAws({ HeadObject: clientError('NotFound'), GetMetricData: {}, ...answers });
  const operation = approvedOperation(events, from, buildTerms(app));
  const context = { ...base, app, operation, state: operation.steps.get('early-traffic') };
  const decision = earlyTraffic.decide(await earlyTraffic.observe(context), context);
  return { calls: listCallNames(calls), decision };
}
afterEach(() => vi.restoreAllMocks());

describe('a maintenance page', () => {
  test.each([
    ['in the standby lets users move before the failover starts', answersWith('fixed-response'), 'change'],
    ['that is no longer shown does not let users move early', answersWith('forward'), 'wait'],
    ['that cannot be confirmed does not let users move early', timeoutError(), 'wait'],
  ])('a maintenance page %s', async (_, DescribeListeners, verb) => {
    const { calls, decision } = await look([silent], { DescribeListeners }, withListener(true));
    expect([calls[0], decision.do]).toEqual([`${STANDBY} DescribeListeners`, verb]);
  });
  test.each([
    ['unless muster.yaml names one', withListener(false), [silent]],
    ['once users are there', withListener(true), [silent, led]],
  ])('does not check for a maintenance page %s', async (_, app, events) => {
    const { calls } = await look(events, { DescribeListeners: answersWith('fixed-response') }, app);
    expect(calls).not.toContain(`${STANDBY} DescribeListeners`);
  });
  test('a maintenance page lets users move before the custom `ready` step', async () => {
    const page = { DescribeListeners: answersWith('fixed-response') };
    expect((await look(ready, page, withListener(true, withReadyStep))).decision.do).toBe('change');
    const { decision } = await look(ready, failingOver(), withReadyStep);
    expect(decision).toMatchObject({ outcome: 'not-needed', data: { led: false } });
    const operation = approvedOperation(ready, lost, buildTerms(withReadyStep));
    expect(findEarlyTrafficBlocker(operation, SILENT_HOME)).toContain('Pods');
  });
});

describe('conditions for moving users early', () => {
  const detach = { ...lost, plan: { ...plan, database: { ...plan.database, method: 'detach' } } } as typeof lost;
  test.each([
    ['moves users during a failover that allows data loss', lost, failingOver(), 'change'],
    ['waits during a failover that does not allow data loss', lost, failingOver(false), 'wait'],
    ['waits when the failover’s target has left the global cluster', lost, globalCluster([HOME_CLUSTER]), 'wait'],
    ['moves users once a detach has removed the standby cluster', detach, globalCluster([HOME_CLUSTER]), 'change'],
    ['waits until a detach has removed the standby cluster', detach, globalCluster(BOTH), 'wait'],
    ['waits while RDS does not answer', detach, { DescribeGlobalClusters: timeoutError() }, 'wait'],
  ])('early-traffic %s', async (_, from, answers, verb) => {
    expect((await look(ready, answers, plain, from)).decision.do).toBe(verb);
  });
  test.each([
    ['runs', [], { do: 'wait', waitsForStep: true }],
    ['was skipped', [stepDone('own-capacity', 120, 'skipped')], { do: 'wait' }],
    ['is done', [stepDone('own-capacity', 120)], { do: 'change' }],
  ])('moves users early only after the custom capacity step succeeds (step %s)', async (_, events, expected) => {
    expect((await look([...ready, ...events], failingOver(), withCapacityStep)).decision).toMatchObject(expected);
  });
  test('moves users early during a failover that Muster did not start', async () => {
    const data = { step: 'promote-database', writer: HOME, movement: 'moving', says: '' } as const;
    const moving = eventAt({ type: 'database-observed', by: 'step:promote-database', data }, 101);
    expect((await look([silent, moving, stepDone('scale-out', 110)], failingOver())).decision.do).toBe('change');
  });
  test('changes nothing when the S3 flag already exists', async () => {
    const { decision } = await look(ready, { ...failingOver(), HeadObject: {} });
    expect(decision).toEqual({ do: 'wait', why: 'users are sent there already' });
  });
  test('waits for promote-database after moving users early', async () => {
    const { decision } = await look([...ready, led], { ...globalCluster(BOTH), HeadObject: {} });
    expect(decision).toMatchObject({ do: 'wait', waitsForStep: true });
  });
  test('waits and gives the reason when Route 53 does not answer', async () => {
    const { blog } = base.config.applications;
    if (blog === undefined) throw new Error('muster.yaml has no application blog');
    const app = { ...plain, traffic: blog.traffic };
    const { decision } = await look(ready, { ...failingOver(), ListResourceRecordSets: timeoutError() }, app);
    expect(decision).toEqual({ do: 'wait', why: expect.stringContaining('Route 53 does not answer') });
  });
});

describe('a sign of life at home', () => {
  test.each([
    [2, undefined],
    [3, undefined],
    [4, `${HOME} has answered meanwhile`],
  ])('only a response after home went down blocks early traffic (response at second %i)', (seconds, blocker) => {
    const operation = approvedOperation(ready, lost);
    const home = { ...operation.home, answeredAt: timeAt(seconds) };
    expect(findEarlyTrafficBlocker({ ...operation, home }, SILENT_HOME)).toBe(blocker);
  });
  test('keeps watching the failover when home answers after users were moved', async () => {
    const data = { verdict: 'healthy', says: '' } as const;
    const answered = eventAt({ type: 'home-observed', by: 'reconciler', data }, 145);
    const { calls, decision } = await look([...ready, led, answered], { ...failingOver(), HeadObject: {} });
    expect(decision.do).toBe('wait');
    expect(calls).not.toContain(`${STANDBY} GetMetricData`);
  });
});

describe('users who were moved early', () => {
  const moved = (name: string) =>
    stepActing('early-traffic', PUT_FLAG, 130, {
      resource: parseResource(name),
      region: STANDBY,
      before: '',
      after: '',
    });
  const adjustments = (names: readonly string[]) => ({
    done: names.map((name) => ({ resource: parseResource(name), region: STANDBY, value: 'absent' })),
    left: [],
  });
  const undone = (...names: string[]) => eventAt({ type: 'operation-undone', by: 'x', data: adjustments(names) }, 300);
  const restored = (...names: string[]) => eventAt({ type: 'home-restored', by: 'x', data: adjustments(names) }, 310);
  const both = [moved('record a'), moved('record b')];
  test.each<readonly [string, Events, ReturnType<typeof getEarlyTrafficState>]>([
    ['are away while one change stands', [...both, undone('record a')], 'away'],
    ['are away after a change that the ledger does not describe', [led, undone('record a')], 'away'],
    ['are home once all is undone, by whoever', [...both, undone('record a'), restored('record b')], 'home-again'],
    ['are left to switch-traffic once it has begun', [...both, stepActing('switch-traffic', PUT_FLAG, 200)], undefined],
  ])('users who were moved early %s', (_, events, state) => {
    expect(getEarlyTrafficState(approvedOperation(events, lost))).toBe(state);
  });
});
