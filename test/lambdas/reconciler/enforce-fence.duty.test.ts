import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import type { EventType } from '../../../core/events/events.ts';
import { enforceFence } from '../../../lambdas/reconciler/enforce-fence.ts';
import { eventAt, getShop, HOME, HOME_CLUSTER, STANDBY_CLUSTER } from '../../core/fixture.ts';
import { AT_HOME, AWAY, type WorkloadScene, withWorkers } from '../../core/placed.ts';
import { clientError, type FakeAwsAnswer, fakeAws, listInputs, timeoutError } from '../aws.ts';
import { stepDone as stepEnded } from '../steps/fixture.ts';
import { stubPlacement } from '../stub-placement.ts';
import { approvedAt, fenceLiftedAt, fenceStepDone, noReturnAt, operationEnded } from './operations.ts';
import { setUpReconciler } from './set-up-reconciler.ts';

beforeEach(() => {
  stubPlacement(AWAY);
});
afterEach(() => vi.restoreAllMocks());

const running = {
  DescribeServices: { services: [{ status: 'ACTIVE', desiredCount: 6, runningCount: 6 }] },
  DescribeScalableTargets: { ScalableTargets: [{ MinCapacity: 4, MaxCapacity: 24 }] },
  DescribeTargetHealth: {},
};
const quiet = {
  ...running,
  DescribeServices: { services: [{ status: 'ACTIVE', desiredCount: 0, runningCount: 0 }] },
  ListTasks: {},
  DescribeScalableTargets: {},
};
const sets = { RegisterScalableTarget: {}, UpdateService: {}, DescribeScalingActivities: {} };
const past = [...approvedAt(60), fenceStepDone('unreachable', 70), noReturnAt(80)];
const over = [...past, operationEnded('failed', 400)];

describe('enforceFence', () => {
  test('records each stop before it stops the resource', async () => {
    const { run, listNewEventTypes } = await setUpReconciler(past, 200);
    const order: EventType[] = [];
    const calls = fakeAws({
      ...running,
      ...sets,
      UpdateService: () => {
        order.push(...listNewEventTypes());
        return {};
      },
    });
    await run(enforceFence);
    expect(listInputs(calls, 'UpdateService')).toMatchObject([
      { service: 'web', desiredCount: 0 },
      { service: 'orders', desiredCount: 0 },
    ]);
    expect(new Set(calls.map(({ region }) => region))).toEqual(new Set(['us-east-1']));
    expect(order.slice(0, 2)).toEqual(['fence-acting', 'fence-acting']);
    expect(listNewEventTypes()).toEqual(['fence-acting', 'fence-acting', 'fence-observed']);
  });
  test('stops nothing once a newer operation has the lock', async () => {
    const { run, listNewEventTypes, takeLock } = await setUpReconciler(past, 200);
    const calls = fakeAws({ ...running, ...sets });
    takeLock();
    await run(enforceFence);
    expect(calls.filter(({ name }) => name in sets)).toEqual([]);
    expect(listNewEventTypes()).not.toContain('fence-observed');
  });
  test('touches nothing if a newer operation takes the lock while the changes are recorded', async () => {
    const { run, listNewEventTypes, takeLock, ledger } = await setUpReconciler(past, 200);
    const calls = fakeAws({ ...running, ...sets });
    const { append } = ledger;
    vi.spyOn(ledger, 'append').mockImplementationOnce((...args) => {
      takeLock();
      return append(...args);
    });
    await run(enforceFence);
    expect(calls.filter(({ name }) => name in sets)).toEqual([]);
    expect(listNewEventTypes()).toEqual(['fence-acting', 'fence-acting']);
  });
  test('enforces no fence before the point of no return or after it is lifted', async () => {
    for (const events of [past.slice(0, 2), [...over, fenceLiftedAt(500)]]) {
      const { run, listNewEventTypes } = await setUpReconciler(events, 600);
      const calls = fakeAws({ ...running, ...sets });
      await run(enforceFence);
      expect([calls, listNewEventTypes()]).toEqual([[], []]);
    }
  });
  test.each([
    ['is left alone while the operation runs', past, []],
    ['is disabled after the operation has ended', over, [{ Name: 'nightly' }]],
  ])('a cron added to muster.yaml after the approval %s', async (_, events, disabled) => {
    const { run } = await setUpReconciler(events, 600);
    const calls = fakeAws({ ...running, ...sets, DescribeRule: { State: 'ENABLED' }, DisableRule: {} });
    await run(enforceFence, { app: withWorkers() });
    expect(listInputs(calls, 'DisableRule')).toMatchObject(disabled);
  });
  test.each([
    ['is reported if it answers', 'apis-silent', 'unreachable', 'unknown'],
    ['stays unreachable if it does not answer', 'lost', 'unreachable', 'unreachable'],
    ['is taken to stay stopped if it was fenced', 'apis-silent', 'fenced', 'unreachable'],
  ] as const)('after the move, a home with silent APIs %s', async (_, home, before, fence) => {
    const { run, ledger } = await setUpReconciler(
      [...approvedAt(60), fenceStepDone(before, 70), noReturnAt(80), operationEnded('failed', 400)],
      600,
    );
    stubPlacement({ ...AWAY, home });
    fakeAws({
      DescribeServices: timeoutError(),
      DescribeScalableTargets: timeoutError(),
      DescribeTargetHealth: timeoutError(),
    });
    const append = vi.spyOn(ledger, 'append');
    await run(enforceFence);
    expect(append.mock.settledResults).toMatchObject([{ value: { appended: { event: { data: { fence } } } } }]);
  });
  test('retries a failed stop without recording it twice', async () => {
    const { run, runAgain, listNewEventTypes } = await setUpReconciler(past, 200);
    fakeAws({ ...running, RegisterScalableTarget: timeoutError(), UpdateService: timeoutError() });
    await run(enforceFence);
    const calls = fakeAws({ ...running, ...sets });
    await runAgain(enforceFence);
    expect(listInputs(calls, 'UpdateService')).toHaveLength(2);
    expect(listNewEventTypes().filter((type) => type === 'fence-acting')).toHaveLength(2);
  });

  const global = (
    writer: string | undefined,
    change: { synchronization?: string; status?: string; alone?: boolean } = {},
  ): FakeAwsAnswer => ({
    GlobalClusters: [
      {
        Status: change.status ?? 'available',
        GlobalClusterMembers: (change.alone === true ? [HOME_CLUSTER] : [HOME_CLUSTER, STANDBY_CLUSTER]).map((arn) => ({
          DBClusterArn: arn,
          IsWriter: arn === writer,
          ...(change.synchronization === undefined ? {} : { SynchronizationStatus: change.synchronization }),
        })),
      },
    ],
  });
  /** `rds` is what the region says that the standby names as the writer. */
  const keep = async (rds: FakeAwsAnswer, where: WorkloadScene = AWAY, events = over, home: object = running) => {
    const of = await setUpReconciler(events, 600);
    stubPlacement(where);
    const calls = fakeAws({ ...home, ...sets, DescribeGlobalClusters: rds });
    await of.run(enforceFence);
    return { ...of, stopped: listInputs(calls, 'UpdateService').length, calls };
  };
  const homeWrites = global(HOME_CLUSTER);

  test('lifts the fence when both regions report home as the writer', async () => {
    const { listNewEvents, stopped, calls } = await keep(homeWrites, AT_HOME);
    expect(listNewEvents()).toMatchObject([
      { type: 'fence-lifted', data: { cause: 'home-writes', restores: true } },
      { type: 'home-restored' },
    ]);
    expect(stopped).toBe(0);
    expect(calls.filter(({ name }) => name === 'DescribeGlobalClusters').map(({ region }) => region)).toEqual([HOME]);
  });
  test('keeps the fence during the move while home is still the writer', async () => {
    const { listNewEventTypes, stopped } = await keep(homeWrites, AT_HOME, past);
    expect([stopped, listNewEventTypes().includes('fence-lifted')]).toEqual([2, false]);
  });
  test.each<[string, FakeAwsAnswer]>([
    ['does not answer', timeoutError()],
    ['has another writer', global(STANDBY_CLUSTER)],
    ['has no writer', global(undefined)],
    ['is not available', global(HOME_CLUSTER, { status: 'failing-over' })],
    ['has no global cluster', clientError('GlobalClusterNotFoundFault')],
  ])('neither lifts nor enforces the fence when RDS in the home region %s', async (_, home) => {
    const { listNewEvents, stopped } = await keep(home, AT_HOME);
    expect(stopped).toBe(0);
    expect(listNewEvents()).toMatchObject([{ type: 'fence-observed', data: { fence: 'unknown' } }]);
  });
  test('with an unknown writer, stops home only if the database promotion completed', async () => {
    const unseen = { ...AWAY, writer: 'unknown' };
    expect((await keep(timeoutError(), unseen)).stopped).toBe(0);
    expect((await keep(timeoutError(), unseen, [...over, stepEnded('promote-database', 90)])).stopped).toBe(2);
  });
  test('stops home when its detached cluster still claims to be the writer', async () => {
    expect((await keep(global(HOME_CLUSTER, { alone: true }), { ...AWAY, users: [HOME] })).stopped).toBe(2);
  });

  describe('an application without a database', () => {
    const [home, away] = [AT_HOME, AWAY].map((where) => ({ ...where, writer: 'none' })) as [
      WorkloadScene,
      WorkloadScene,
    ];
    const first = async (turns: readonly WorkloadScene[], data = {}, answers: object = running) => {
      const led = stepEnded('switch-traffic', 300, 'adopted', { pinned: false, ...data });
      const { run, listNewEventTypes } = await setUpReconciler(
        [...approvedAt(60), led, operationEnded('succeeded', 400)],
        600,
      );
      stubPlacement(...turns);
      fakeAws({ ...answers, ...sets });
      await run(enforceFence, { app: { ...getShop(), database: { kind: 'none' } } });
      return listNewEventTypes()[0];
    };
    test('lifts the fence after two observations find all users at home', async () => {
      expect(await first([home])).toBe('fence-lifted');
      expect(await first([home, away])).toBe('fence-acting');
      expect(await first([away, home])).toBe('fence-acting');
    });
    test('neither lifts nor enforces the fence while the users’ region is unknown', async () => {
      expect(await first([{ ...home, users: 'unknown' }])).toBe('fence-observed');
    });
    test('keeps the fence when users are at home because a DNS change is pending', async () => {
      expect(await first([home], { recordsLeft: true })).toBe('fence-acting');
    });
    test('keeps the fence while the home region does not answer', async () => {
      expect(await first([home], {}, {})).toBe('fence-observed');
    });
  });
  test('lifts the fence once home’s database replicates again and its tasks have stopped', async () => {
    const follows = global(STANDBY_CLUSTER, { synchronization: 'connected' });
    expect((await keep(follows, AWAY, over, quiet)).listNewEvents()).toMatchObject([
      { type: 'fence-lifted', data: { cause: 'rejoined', restores: false } },
    ]);
    expect((await keep(follows)).stopped).toBe(2);
    expect(
      (await keep(global(STANDBY_CLUSTER, { synchronization: 'pending-resync' }), AWAY, over, quiet))
        .listNewEvents()
        .map(({ type }) => type),
    ).toEqual(['fence-observed']);
  });
  test('does not lift the fence when a newer operation has the lock', async () => {
    const { run, listNewEventTypes, takeLock } = await setUpReconciler(over, 600);
    stubPlacement(AT_HOME);
    fakeAws({ ...running, DescribeGlobalClusters: homeWrites });
    takeLock();
    await run(enforceFence);
    expect(listNewEventTypes()).toEqual([]);
  });
  test('records an unreachable home region only once', async () => {
    const { run, listNewEventTypes } = await setUpReconciler(
      [
        ...past,
        eventAt({ type: 'fence-observed', by: 'muster:reconciler', data: { fence: 'unreachable', detail: '' } }, 90),
      ],
      200,
    );
    fakeAws({});
    await run(enforceFence);
    expect(listNewEventTypes()).toEqual([]);
  });
});
