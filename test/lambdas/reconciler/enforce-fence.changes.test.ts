import { afterEach, describe, expect, test, vi } from 'vitest';
import type { FenceState } from '../../../core/events/fence.ts';
import { enforceFence } from '../../../lambdas/reconciler/enforce-fence.ts';
import { FAILOVER } from '../../core/acts.ts';
import {
  eventAt,
  getShop,
  HOME,
  HOME_CLUSTER,
  listRequestEvents,
  OPERATION_ID,
  STANDBY,
  STANDBY_CLUSTER,
  timeAt,
} from '../../core/fixture.ts';
import { AT_HOME, AWAY, type WorkloadScene } from '../../core/placed.ts';
import { type FakeAwsCall, fakeAws, listInputs } from '../aws.ts';
import { stepDone } from '../steps/fixture.ts';
import { stubPlacement } from '../stub-placement.ts';
import {
  approvedAt,
  FORCED_PROMOTE,
  fenceLiftedAt,
  fenceStepDone,
  homeStopped,
  noReturnAt,
  operationEnded,
} from './operations.ts';
import { setUpReconciler, type TimedEvent } from './set-up-reconciler.ts';

afterEach(() => vi.restoreAllMocks());

const app = getShop();
const step = 'promote-database';
const by = `step:${step}`;
const past = [...approvedAt(60), homeStopped(65), fenceStepDone('fenced', 70), noReturnAt(80)];
const over = [...past, operationEnded('failed', 400)];

/** Each service at home, and the calls that change it. */
const tasks = (desiredCount: number, runningCount: number) => ({
  DescribeServices: { services: [{ status: 'ACTIVE', desiredCount, runningCount }] },
  ListTasks: {},
  DescribeScalableTargets: {},
  DescribeTargetHealth: {},
  DescribeScalingActivities: {},
  RegisterScalableTarget: {},
  UpdateService: {},
});
const eachNamesItself = {
  DescribeGlobalClusters: (_: never, { region }: FakeAwsCall) => ({
    GlobalClusters: [
      {
        Status: 'available',
        GlobalClusterMembers: [HOME_CLUSTER, STANDBY_CLUSTER].map((arn) => ({
          DBClusterArn: arn,
          IsWriter: arn.includes(region),
          SynchronizationStatus: 'connected',
        })),
      },
    ],
  }),
};

async function arrange(
  events: readonly TimedEvent[],
  where: WorkloadScene,
  answers: Parameters<typeof fakeAws>[0],
  seconds = 600,
) {
  const scene = await setUpReconciler(events, seconds);
  stubPlacement(where);
  const calls = fakeAws(answers);
  const listCounts = () =>
    listInputs(calls, 'UpdateService').map(({ service, desiredCount }) => `${service} ${desiredCount}`);
  return { ...scene, calls, listCounts };
}
const STOPPED = ['web 0', 'orders 0'];

describe('enforceFence after AWS cancels a failover', () => {
  const paused = [
    ...past,
    eventAt({ type: 'step-cancelled', by, data: { step, act: FAILOVER, why: 'given up' } }, 100),
    eventAt({ type: 'database-observed', by, data: { step, writer: HOME, movement: 'settled', says: '' } }, 100),
    eventAt({ type: 'step-paused', by, data: { step, why: 'given up', deadline: timeAt(9_000), nonce: 'n' } }, 110),
  ];
  const retry = { type: 'step-resumed', by: 'bo', data: { step, choice: 'retry', by: 'bo' } } as const;
  const homeWrites = { ...tasks(0, 0), ...eachNamesItself };

  test('restores home’s capacity once when home is still the database writer', async () => {
    const { run, runAgain, listNewEvents, listCounts, calls } = await arrange(paused, AT_HOME, homeWrites);
    await run(enforceFence);
    await run(enforceFence);
    expect(listNewEvents()).toMatchObject([
      { type: 'fence-lifted', data: { cause: 'home-writes', restores: true } },
      { type: 'home-restored', data: { left: [] } },
    ]);
    expect(listCounts()).toEqual(['web 6']);
    calls.length = 0;
    await runAgain(enforceFence);
    expect(calls).toEqual([]);
  });

  test('does not stop home after a cancelled failover when its RDS is unreachable', async () => {
    const { run, listNewEventTypes, listCounts } = await arrange(paused, AT_HOME, tasks(6, 6));
    await run(enforceFence);
    expect([listNewEventTypes(), listCounts()]).toEqual([[], []]);
  });

  test('keeps home stopped when Retry is chosen before the fence is lifted', async () => {
    const { run, listNewEventTypes, ledger, listCounts } = await arrange(paused, AT_HOME, homeWrites);
    ledger.put(ledger.op(OPERATION_ID), retry);
    await run(enforceFence);
    expect([listNewEventTypes(), listCounts()]).toEqual([['step-resumed'], []]);
  });

  test('records home’s restore when Retry is chosen just after the fence is lifted', async () => {
    const { run, listNewEventTypes, ledger } = await arrange(paused, AT_HOME, homeWrites);
    const { append } = ledger;
    vi.spyOn(ledger, 'append').mockImplementationOnce(async (...args) => {
      const result = await append(...args);
      ledger.put(ledger.op(OPERATION_ID), retry);
      return result;
    });
    await run(enforceFence);
    expect(listNewEventTypes()).toEqual(['fence-lifted', 'step-resumed', 'home-restored']);
  });
});

describe('enforceFence after the move has ended', () => {
  test('restores a home region that is the writer despite a newer declined request', async () => {
    const { runAgain, listNewEventTypes, ledger, listCounts } = await arrange(over, AT_HOME, {
      ...tasks(0, 0),
      ...eachNamesItself,
    });
    const operation = 'promote-shop-20261120-2322-0000';
    ledger.put(ledger.app('shop'), { type: 'operation-started', by: 'bo', data: { operation, by: 'bo' } });
    for (const { event } of [
      ...listRequestEvents(FORCED_PROMOTE.plan, FORCED_PROMOTE.facts),
      operationEnded('declined', 0),
    ])
      ledger.put(ledger.op(operation), event);
    await runAgain(enforceFence);
    expect([listNewEventTypes(), listCounts()]).toEqual([['fence-lifted', 'home-restored'], ['web 6']]);
  });

  test('lifts the fence without starting tasks when home’s database is a replica again', async () => {
    const { run, listNewEventTypes, listCounts } = await arrange(over, AWAY, { ...tasks(0, 0), ...eachNamesItself });
    await run(enforceFence);
    expect([listNewEventTypes(), listCounts()]).toEqual([['fence-lifted'], []]);
  });

  test('does not lift a fence that an operator has just lifted', async () => {
    const { run, listNewEvents, ledger } = await arrange(over, AT_HOME, { ...tasks(0, 0), ...eachNamesItself });
    ledger.put(ledger.op(OPERATION_ID), fenceLiftedAt(600).event);
    await run(enforceFence);
    expect(listNewEvents()).toMatchObject([{ by: 'ana' }]);
  });

  test('keeps the fence while home’s tasks are still draining', async () => {
    const { run, listNewEventTypes } = await arrange(over, AWAY, { ...tasks(0, 2), ...eachNamesItself });
    await run(enforceFence);
    expect(listNewEventTypes()).toEqual(['fence-observed']);
  });

  test('without a database, users in both regions do not end the fence', async () => {
    const events = [...approvedAt(60), stepDone('switch-traffic', 300, 'adopted'), operationEnded('succeeded', 400)];
    const { run, listNewEventTypes } = await arrange(events, { writer: 'none', users: [HOME, STANDBY] }, tasks(6, 6));
    await run(enforceFence, { app: { ...app, database: { kind: 'none' } } });
    expect(listNewEventTypes()).toEqual(['fence-observed']);
  });
});

test.each([
  ['the approved services while the move runs', past, STOPPED],
  ['the services in the current muster.yaml after the move', over, ['web 0']],
])('the fence stops %s', async (_, events, expected) => {
  const { run, listCounts } = await arrange(events, AWAY, tasks(6, 6));
  await run(enforceFence, { app: { ...app, services: app.services.slice(0, 1) } });
  expect(listCounts()).toEqual(expected);
});

describe('enforceFence with a disputed writer and users at home', () => {
  const moved = [...past, stepDone(step, 100)];
  const usersHome = { ...AWAY, users: [HOME] };

  test.each([
    ['home is stopped right after the move', moved, 200, STOPPED],
    ['nothing is stopped half an hour later', moved, 1_900, []],
    ['nothing is stopped after the operation', over, 600, []],
  ])('when both regions claim the writer, %s', async (_, events, seconds, expected) => {
    const { run, listCounts } = await arrange(events, usersHome, { ...tasks(6, 6), ...eachNamesItself }, seconds);
    await run(enforceFence);
    expect(listCounts()).toEqual(expected);
  });

  test('records a draining home region when both regions claim the writer', async () => {
    const { run, listNewEvents } = await arrange(over, usersHome, { ...tasks(0, 2), ...eachNamesItself });
    await run(enforceFence);
    expect(listNewEvents()).toMatchObject([{ type: 'fence-observed', data: { fence: 'draining' } }]);
  });
});

describe('enforceFence when the guard refuses', () => {
  test('records the reason when the guard refuses to stop the home region', async () => {
    const { run, listNewEvents } = await arrange(over, AT_HOME, tasks(6, 6));
    await run(enforceFence);
    const data = { fence: 'unknown', detail: `the writer may be in ${HOME}`, atWork: ['writer-there'] };
    expect(listNewEvents()).toMatchObject([{ type: 'fence-observed', data }]);
  });

  test('records an already stopped home as fenced despite the guard’s refusal', async () => {
    const { run, listNewEvents } = await arrange(over, AT_HOME, tasks(0, 0));
    await run(enforceFence);
    expect(listNewEvents()).toMatchObject([{ type: 'fence-observed', data: { fence: 'fenced' } }]);
  });
});

describe('the state of home', () => {
  const observed = (fence: FenceState, ...atWork: string[]) => [
    eventAt({ type: 'fence-observed', by: 'muster:reconciler', data: { fence, detail: 'earlier', atWork } }, 90),
  ];
  const draining = observed('draining', 'web:2', 'orders:2');

  test.each<[string, readonly TimedEvent[], Parameters<typeof fakeAws>[0], readonly object[]]>([
    ['is recorded if only the step has seen it', [], tasks(0, 0), [{ fence: 'fenced', atWork: [] }]],
    ['is not recorded again while it is fenced', observed('fenced', 'listener'), tasks(0, 0), []],
    ['is not recorded again while it is unreachable', observed('unreachable', 'nightly'), {}, []],
    ['is not recorded again while the same tasks drain', draining, tasks(0, 2), []],
    [
      'is recorded when fewer tasks are draining',
      draining,
      tasks(0, 1),
      [{ fence: 'draining', atWork: ['web:1', 'orders:1'] }],
    ],
    ['is recorded when it becomes unreachable', observed('fenced'), {}, [{ fence: 'unreachable' }]],
  ])('the home region’s fence state %s', async (_, events, answers, expected) => {
    const { run, listNewEvents } = await arrange([...past, ...events], AWAY, answers, 200);
    await run(enforceFence);
    expect(listNewEvents().map(({ data }) => data)).toMatchObject(expected);
  });
});

test('records the stop of each service only once across reconciler runs', async () => {
  const { run, runAgain, listNewEvents } = await arrange(over, AWAY, tasks(6, 6));
  await run(enforceFence, { app: { ...app, services: app.services.slice(0, 1) } });
  await runAgain(enforceFence, { app: { ...app, services: app.services.slice(1) } });
  await runAgain(enforceFence);
  const names = listNewEvents().flatMap((event) =>
    event.type === 'fence-acting' ? [event.data.change.resource.name] : [],
  );
  expect(names).toEqual(['web', 'orders']);
});
