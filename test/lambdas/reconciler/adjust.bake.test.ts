import { afterEach, expect, test, vi } from 'vitest';
import type { EventData } from '../../../core/events/events.ts';
import { describeGuardRefusal } from '../../../core/reconciler/divergence.ts';
import { findDueScaleIn } from '../../../core/reconciler/due.ts';
import { endBake } from '../../../lambdas/reconciler/adjust.ts';
import { closeStandbyListener } from '../../../lambdas/reconciler/close-standby-listener.ts';
import { parseResource } from '../../core/acts.ts';
import { approvedOperation, buildPlanAndFacts, getShop, HOME, STANDBY, timeAt } from '../../core/fixture.ts';
import { AT_HOME, AWAY, buildWorkloadPlacement, type WorkloadScene, withWorkers } from '../../core/placed.ts';
import { clientError, type FakeAwsAnswer, fakeAws, listInputs, timeoutError } from '../aws.ts';
import { stepActing, stepDone } from '../steps/fixture.ts';
import { stubPlacement } from '../stub-placement.ts';
import { buildOperation, noReturnAt, operationEnded, prewarmed, timeAt_ms, undone } from './operations.ts';
import { setUpReconciler, type TimedEvent } from './set-up-reconciler.ts';

/** The side that a planned move left keeps its capacity for 30 minutes. */
afterEach(() => vi.restoreAllMocks());

const MOVED = approvedOperation(
  [stepDone('verify', 390), operationEnded('succeeded', 400)],
  buildPlanAndFacts('healthy'),
);
const running = (desiredCount: number) => (input: { services: string[] }) => ({
  services: input.services.map((serviceName) => ({ serviceName, status: 'ACTIVE', desiredCount, runningCount: 6 })),
});
const ANSWERS = {
  DescribeServices: running(6),
  DescribeScalableTargets: {},
  DescribeTargetHealth: {},
  RegisterScalableTarget: {},
  UpdateService: {},
};

/** The reconciler comes by so many minutes after the end of the move. */
async function minute(
  minutes: number,
  answers: Readonly<Record<string, FakeAwsAnswer>> = {},
  isTaken = false,
  where: WorkloadScene = AWAY,
) {
  stubPlacement(where);
  const calls = fakeAws({ ...ANSWERS, ...answers });
  const { run, watch, listNewEvents, takeLock } = await setUpReconciler([], 400 + minutes * 60);
  if (isTaken) takeLock();
  await run(endBake, { operations: [MOVED], app: { ...withWorkers(watch.app), bake_minutes: 30 } });
  const set = listInputs(calls, 'UpdateService').map(({ service, desiredCount }) => `${service} ${desiredCount}`);
  const regions = new Set(calls.map(({ region }) => region));
  return {
    calls: calls.length,
    regions: [...regions],
    set: set.toSorted(),
    told: listNewEvents().map(({ data }) => data),
  };
}

test('scales the old region down to idle when the bake time ends', async () => {
  expect(await minute(29)).toMatchObject({ calls: 0, told: [] });
  const { regions, set, told } = await minute(30);
  expect(regions).toEqual([HOME]);
  expect(set).toEqual(['orders 0', 'web 1']);
  expect(told).toEqual([{ region: HOME, done: [expect.any(Object), expect.any(Object)], left: [] }]);
});

test('the scale-in after the bake time never raises capacity that an operator lowered', async () => {
  expect((await minute(30, { DescribeServices: running(0) })).set).not.toContain('web 1');
});

test.each<[string, WorkloadScene]>([
  ['moved', AT_HOME],
  ['no-follower', { ...AWAY, hasNoFollower: true }],
  ['users-there', { ...AWAY, users: [HOME, 'us-west-2'] }],
  ['unobserved', { ...AWAY, writer: 'unknown' }],
])('the old region keeps all its tasks when the guard refuses with `%s`', async (code, where) => {
  expect(await minute(30, {}, false, where)).toMatchObject({
    set: [],
    told: [{ done: [], left: [{ why: { code } }, { why: { code } }] }],
  });
});

test('advises a manual scale-in when the old region has no database replica', async () => {
  const where: WorkloadScene = { ...AWAY, hasNoFollower: true };
  const [data] = (await minute(30, {}, false, where)).told;
  const scaledIn = { ...(data as EventData['side-scaled-in']), at: timeAt(2_200) };
  const refused = { ...MOVED, home: { ...MOVED.home, scaledIn } };
  const facts = {
    app: withWorkers(),
    placement: buildWorkloadPlacement(where),
    intentHolder: refused,
    otherRunningOperation: undefined,
  };
  expect(describeGuardRefusal(refused, facts, timeAt_ms(3_000))).toEqual({
    cause: 'refused',
    command: '/dr status shop',
    says: 'shop keeps its capacity in us-east-1 (ecs web, ecs orders), because no database in us-east-1 follows the writer. If you do not need that capacity, lower it yourself.',
  });
});

test('skips the scale-in after the bake time when a newer operation has the lock', async () => {
  expect(await minute(30, {}, true)).toMatchObject({ set: [], told: [] });
});

test.each<[string, Readonly<Record<string, FakeAwsAnswer>>, string]>([
  ['gives no answer', { DescribeServices: timeoutError() }, 'silent'],
  ['refuses the change', { UpdateService: clientError('AccessDeniedException') }, 'AccessDeniedException'],
])('a service that %s is reported as not scaled in after the bake', async (_, answers, code) => {
  const { told } = await minute(30, answers);
  expect(told).toMatchObject([{ region: HOME, done: [], left: [{ why: { code } }, { why: { code } }] }]);
});

test.each([
  [AT_HOME, 1],
  [{ ...AT_HOME, users: [HOME, STANDBY] }, 0],
])(
  'restores the standby’s maintenance page after a failback unless users are still there: %j',
  async (where, times) => {
    const page = { Type: 'fixed-response', FixedResponseConfig: { StatusCode: '503', MessageBody: 'Back soon' } };
    const opened = stepActing('switch-listener', { kind: 'forward-listener', listener: 'l', targetGroup: 'g' }, 300, {
      resource: { kind: 'listener', name: 'l' },
      region: STANDBY,
      before: 'fixed-response 503',
      after: 'forward to g',
      listenerAction: page,
    });
    const { run, watch } = await setUpReconciler([opened], 400 + 30 * 60);
    const signIn = { Type: 'authenticate-cognito', Order: 1 };
    const DescribeListeners = { Listeners: [{ DefaultActions: [signIn, { Type: 'forward', Order: 2 }] }] };
    const calls = fakeAws({ ...ANSWERS, DescribeListeners, ModifyListener: {} });
    stubPlacement(where);
    await run(endBake, {
      operations: [{ ...MOVED, plan: { ...MOVED.plan, from: STANDBY, to: HOME } }],
      app: { ...watch.app, bake_minutes: 30, listener: { arn: 'l', activeTargetGroupArn: 'g' } },
    });
    expect(listInputs(calls, 'ModifyListener')).toEqual(
      Array(times).fill({ ListenerArn: 'l', DefaultActions: [signIn, { ...page, Order: 2 }] }),
    );
  },
);

test.each<[number, WorkloadScene, number]>([
  [30, AT_HOME, 1],
  [29, AT_HOME, 0],
  [30, { ...AT_HOME, users: [HOME, STANDBY] }, 0],
  [30, { ...AT_HOME, writer: 'unknown' }, 0],
])(
  'closes only the standby’s listener %i minutes after a failed failback, if home serves: %j',
  async (minutes, where, times) => {
    const opened = stepActing('switch-listener', { kind: 'forward-listener', listener: 'l', targetGroup: 'g' }, 300, {
      resource: { kind: 'listener', name: 'l' },
      region: STANDBY,
      before: 'fixed-response 503',
      after: 'forward to g',
      listenerAction: { Type: 'fixed-response' },
    });
    const { run, watch, listNewEvents } = await setUpReconciler([opened], 400 + minutes * 60);
    const calls = fakeAws({
      DescribeListeners: { Listeners: [{ DefaultActions: [{ Type: 'forward' }] }] },
      ModifyListener: {},
    });
    const failed = approvedOperation(
      [noReturnAt(100), stepDone('verify', 390, 'skipped'), operationEnded('failed', 400)],
      buildPlanAndFacts('healthy'),
    );
    stubPlacement(where);
    await run(closeStandbyListener, {
      operations: [{ ...failed, plan: { ...failed.plan, kind: 'failback', from: STANDBY, to: HOME } }],
      app: { ...watch.app, bake_minutes: 30, listener: { arn: 'l', activeTargetGroupArn: 'g' } },
    });
    expect([listInputs(calls, 'ModifyListener').length, listNewEvents().length]).toEqual([times, times]);
  },
);

test('delays the old region’s scale-in until a newer pre-warm is rolled back', () => {
  const failback = { ...MOVED, plan: { ...MOVED.plan, from: STANDBY, to: HOME } };
  const expired = [prewarmed(500), operationEnded('expired', 2_300)];
  const findDue = (events: readonly TimedEvent[]) =>
    findDueScaleIn([buildOperation(events), failback], getShop(), timeAt_ms(9_000));
  expect(findDue(expired)).toBeUndefined();
  expect(findDue([...expired, undone([], 5_900)])).toBe(failback);
});

test('does not report a refused scale-in again while ECS is unreachable', async () => {
  stubPlacement(AWAY);
  fakeAws({ ...ANSWERS, DescribeServices: timeoutError() });
  const why = { code: 'moved', says: 'so it is' };
  const left = ['ecs orders', 'ecs web'].map((name) => ({
    resource: parseResource(name),
    region: HOME,
    value: {},
    why,
  }));
  const refused = { ...MOVED, home: { ...MOVED.home, scaledIn: { region: HOME, done: [], left, at: timeAt(4_000) } } };
  const { run, listNewEvents } = await setUpReconciler([], 9_000);
  await run(endBake, { operations: [refused] });
  expect(listNewEvents()).toEqual([]);
});
