import { afterEach, describe, expect, test, vi } from 'vitest';
import type { Adjustments } from '../../../core/aws/changes.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { getRegionPlacement } from '../../../core/plan/placement/placement.ts';
import { loadRecentOperations } from '../../../lambdas/ledger/recent-operations.ts';
import { endBake, restoreHome, restoreHomeAfter, rollBackEndedOperation } from '../../../lambdas/reconciler/adjust.ts';
import { close } from '../../../lambdas/steps/close/step.ts';
import type { Guard } from '../../../lambdas/steps/guard.ts';
import { END_OPERATION, parseResource } from '../../core/acts.ts';
import {
  approvedOperation,
  buildPlanAndFacts,
  buildTestConfig,
  getShop,
  HOME,
  listRequestEvents,
  OPERATION_ID,
  STANDBY,
  timeAt,
} from '../../core/fixture.ts';
import { AT_HOME, buildWorkloadPlacement } from '../../core/placed.ts';
import { clientError, type FakeAwsAnswer, fakeAws, listInputs, timeoutError } from '../aws.ts';
import { createMemoryLedger, ENVIRONMENT } from '../memory-ledger.ts';
import { stepActing, stepDone } from '../steps/fixture.ts';
import { stubPlacement } from '../stub-placement.ts';
import { approvedAt, FORCED_PROMOTE, fenceLiftedAt, operationEnded, timeAt_ms } from './operations.ts';
import { setUpReconciler, type TimedEvent } from './set-up-reconciler.ts';

afterEach(() => vi.restoreAllMocks());

const [app, world] = [getShop(), { config: buildTestConfig(), environment: ENVIRONMENT, now_ms: timeAt_ms(9_000) }];
const ANSWERS = {
  DescribeServices: ({ services }: { services: string[] }) => ({
    services: services.map((serviceName) => ({ serviceName, status: 'ACTIVE', desiredCount: 6, runningCount: 6 })),
  }),
  DescribeScalableTargets: {},
  DescribeTargetHealth: {},
  DescribeListeners: { Listeners: [{ DefaultActions: [{ Type: 'forward' }] }] },
  ModifyListener: {},
  UpdateService: {},
};
const declined = (count: number): TimedEvent[][] => Array(count).fill([operationEnded('declined', 9)]);

/** A ledger with these operations, oldest first, and a guard that gives these codes in turn and then allows all. */
async function stage(
  operations: readonly (readonly TimedEvent[])[],
  codes: (string | undefined)[] = [],
  showsPage = false,
) {
  let now = timeAt(0);
  const ledger = createMemoryLedger({ now: () => now });
  for (const [index, events] of operations.entries()) {
    const operation = `${OPERATION_ID}${index}`;
    ledger.put(ledger.app('shop'), { type: 'operation-started', by: 'ana', data: { operation, by: 'ana' } });
    for (const { event, at } of [...listRequestEvents(FORCED_PROMOTE.plan, FORCED_PROMOTE.facts), ...events]) {
      now = timeAt(index * 100 + (Date.parse(at) - timeAt_ms(0)) / 1000);
      ledger.put(ledger.op(operation), event);
    }
  }
  const placement = buildWorkloadPlacement(AT_HOME);
  const standby = {
    ...getRegionPlacement(placement, STANDBY),
    showsPage: { known: true, value: showsPage, at: placement.at },
  } as const;
  const observe = async () => ({ ...placement, regions: { ...placement.regions, [STANDBY]: standby } });
  const check = async () => {
    const code = codes.shift();
    return code === undefined ? undefined : { code, says: '' };
  };
  const guard: Guard = { observePlacement: observe, waitAndObserve: observe, peekPlacement: observe, check };
  const history = { name: 'shop', app, ...(await loadRecentOperations(ledger, 'shop')) };
  const readLast = (id: string) => ledger.streams.get(ledger.op(id))?.at(-1)?.event;
  return { history, deps: { ...world, ledger }, guard, readLast };
}

describe('restoreHome', () => {
  const stopped = (desired: number) =>
    stepActing('fence', END_OPERATION, 70, {
      resource: parseResource('ecs web'),
      region: HOME,
      before: { desired },
      after: {},
    });

  test('restores the task count from before the home region was first stopped', async () => {
    const { history, deps, guard } = await stage([
      [stopped(9), operationEnded('failed', 80), fenceLiftedAt(90)],
      [stopped(6), operationEnded('failed', 80)],
      ...declined(5),
      [stopped(0), operationEnded('failed', 80), fenceLiftedAt(90)],
      ...declined(1),
    ]);
    const calls = fakeAws(ANSWERS);
    await restoreHome(history, deps, guard);
    expect(listInputs(calls, 'UpdateService')).toMatchObject([{ desiredCount: 6 }]);
  });
  test('does not restore the home region while it is still fenced', async () => {
    const { history, deps, guard } = await stage([[stopped(6), operationEnded('failed', 80)]]);
    const calls = fakeAws(ANSWERS);
    await restoreHome(history, deps, guard);
    expect(calls).toEqual([]);
  });
  test('records a restore only once when a Retry blocks it', async () => {
    const { history, deps, guard, readLast } = await stage([[stopped(6), fenceLiftedAt(90)]], ['in-use', 'in-use']);
    const restore = async () => {
      const [operation] = (await loadRecentOperations(deps.ledger, 'shop')).operations;
      await restoreHomeAfter(operation as Operation, history, deps, guard);
      return readLast(`${OPERATION_ID}0`);
    };
    const first = await restore();
    expect(first).toMatchObject({ type: 'home-restored', data: { done: [], left: [{ why: { code: 'in-use' } }] } });
    expect(await restore()).toEqual(first);
  });
});

const MOVED = approvedOperation(
  [stepDone('verify', 390), operationEnded('succeeded', 400)],
  buildPlanAndFacts('healthy'),
);

describe('endBake retries', () => {
  /** `web` or `web moved` */
  const toEntry = (words: string) => {
    const [name, code = ''] = words.split(' ');
    return { resource: parseResource(`ecs ${name}`), region: HOME, value: {}, why: { code, says: '' } };
  };
  type Progress = { done?: string[]; left: string[] };
  const [silent, denied] = [{ DescribeServices: timeoutError() }, { UpdateService: clientError('Denied') }];

  // The guard is asked about web, and then about orders.
  test.each<[string, Progress, (string | undefined)[], Record<string, FakeAwsAnswer>, Progress | undefined]>([
    [
      'adds to the list of finished services',
      { done: ['web'], left: ['orders moved'] },
      [],
      {},
      { done: ['web', 'orders'], left: [] },
    ],
    [
      'does not report a finished service as unreadable',
      { done: ['web'], left: ['orders silent'] },
      [],
      silent,
      undefined,
    ],
    [
      'records a changed reason for one service',
      { left: ['web moved', 'orders moved'] },
      ['moved', 'users-there'],
      {},
      { done: [], left: ['web moved', 'orders users-there'] },
    ],
    [
      'keeps the guard’s earlier refusal while AWS cannot be read',
      { left: ['orders moved', 'web Denied'] },
      ['unobserved', 'unobserved'],
      {},
      { done: [], left: ['web unobserved', 'orders moved'] },
    ],
    [
      'replaces a refusal of the guard with one of AWS',
      { left: ['web moved', 'orders moved'] },
      ['moved'],
      denied,
      { done: [], left: ['web moved', 'orders Denied'] },
    ],
    ['records nothing while it waits for a newer operation', { left: ['web moved'] }, ['in-use'], denied, undefined],
    [
      'records what it did before a newer operation came',
      { left: ['web moved', 'orders moved'] },
      [undefined, 'in-use'],
      {},
      { done: ['web'], left: ['orders in-use'] },
    ],
  ])('a retried scale-in of the old region %s', async (_, { done = [], left }, codes, answers, expected) => {
    const { history, deps, guard, readLast } = await stage([], [...codes]);
    const scaledIn = { region: HOME, done: done.map(toEntry), left: left.map(toEntry), at: timeAt(8_000) };
    fakeAws({ ...ANSWERS, ...answers });
    await endBake({ ...history, operations: [{ ...MOVED, home: { ...MOVED.home, scaledIn } }] }, deps, guard);
    const data = readLast(OPERATION_ID)?.data as Adjustments | undefined;
    expect(
      data && {
        done: data.done.map(({ resource }) => resource.name),
        left: data.left.map(({ resource, why }) => `${resource.name} ${why.code}`),
      },
    ).toEqual(expected);
  });
});

test.each<[string, { from?: string; arn?: string | null; showsPage?: boolean }, string[]]>([
  ['shows the maintenance page that the last promote replaced', {}, ['newer']],
  ['keeps a maintenance page that an operator set', { showsPage: true }, []],
  ['does not get another listener’s maintenance page', { arn: 'other' }, []],
  ['is left alone if it is no longer configured', { arn: null }, []],
  ['keeps forwarding if users moved to the standby', { from: HOME }, []],
])('after the bake time, the standby’s listener %s', async (_, { from = STANDBY, arn = 'l', showsPage }, expected) => {
  const change = { resource: parseResource('listener l'), region: STANDBY, before: '', after: '' };
  const opened = (Type: string) => [
    stepActing('switch-listener', END_OPERATION, 70, { ...change, listenerAction: { Type } }),
  ];
  const { history, deps, guard } = await stage([opened('older'), opened('newer'), ...declined(5)], [], showsPage);
  const calls = fakeAws(ANSWERS);
  const recent = [{ ...MOVED, plan: { ...MOVED.plan, from, to: from === HOME ? STANDBY : HOME } }];
  const listener = arn === null ? undefined : { arn, activeTargetGroupArn: 'g' };
  await endBake({ ...history, operations: recent, app: { ...app, listener } }, deps, guard);
  expect(listInputs(calls, 'ModifyListener')).toEqual(
    expected.map((Type) => ({ ListenerArn: 'l', DefaultActions: [{ Type }] })),
  );
});

test('close leaves the standby’s opened listener to the reconciler, which restores it', async () => {
  const listenerAction = { Type: 'fixed-response' };
  const change = { resource: parseResource('listener l'), region: STANDBY, before: '', after: '', listenerAction };
  const { world: deps, runAgain } = await setUpReconciler(
    [...approvedAt(60), stepActing('switch-listener', END_OPERATION, 70, change)],
    100,
  );
  const calls = fakeAws(ANSWERS);
  stubPlacement(AT_HOME);
  await close(
    { operation: OPERATION_ID, step: 'close' },
    { ...deps, getNow_ms: () => deps.now_ms, createNonce: () => 'n' },
  );
  expect(listInputs(calls, 'ModifyListener')).toEqual([]);
  await runAgain(rollBackEndedOperation);
  expect(listInputs(calls, 'ModifyListener')).toEqual([{ ListenerArn: 'l', DefaultActions: [listenerAction] }]);
});
