import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { hasLaterPendingRollback } from '../../../core/reconciler/due.ts';
import { releaseHeldMinimums, retryScalingBounds } from '../../../lambdas/reconciler/raise-bounds.ts';
import { capacityAct, parseResource } from '../../core/acts.ts';
import { getShop, HOME, STANDBY } from '../../core/fixture.ts';
import { AT_HOME, AWAY, type WorkloadScene } from '../../core/placed.ts';
import { textContaining } from '../../core/text-containing.ts';
import { clientError, type FakeAwsAnswer, fakeAws, listInputs, timeoutError } from '../aws.ts';
import { stepActing, stepDone } from '../steps/fixture.ts';
import { stubPlacement } from '../stub-placement.ts';
import {
  APPROVING_VOTES,
  approvedAt,
  buildOperation,
  homeStopped,
  noReturnAt,
  operationEnded,
  prewarmed,
  undone,
} from './operations.ts';
import { setUpReconciler } from './set-up-reconciler.ts';

beforeEach(() => {
  stubPlacement(AWAY);
});
afterEach(() => vi.restoreAllMocks());

const moved = (bounds: readonly string[]) => [
  ...approvedAt(60),
  noReturnAt(80),
  stepDone('scale-out', 200, 'done', { bounds }),
  operationEnded('succeeded', 400),
];
const lacking = moved(['web (no answer)']);
/** Both services run; their scaling is still that of a region which stands by. */
const world = (MinCapacity: number, more: Readonly<Record<string, FakeAwsAnswer>> = {}) =>
  fakeAws({
    DescribeServices: { services: [{ status: 'ACTIVE', desiredCount: 6, runningCount: 6 }] },
    DescribeScalableTargets: { ScalableTargets: [{ MinCapacity, MaxCapacity: 24, SuspendedState: {} }] },
    DescribeTargetHealth: {},
    RegisterScalableTarget: {},
    UpdateService: {},
    ...more,
  });

describe('retryScalingBounds', () => {
  test('sets missing scaling bounds in the new region and reports them once confirmed', async () => {
    const { run, runAgain, listNewEvents } = await setUpReconciler(lacking, 460, APPROVING_VOTES);
    const calls = world(1);
    await run(retryScalingBounds);
    expect(listInputs(calls, 'RegisterScalableTarget')).toMatchObject([
      { ResourceId: 'service/shop/web', MinCapacity: 4 },
      { ResourceId: 'service/shop/orders', MinCapacity: 2 },
    ]);
    expect(calls.every(({ region }) => region === 'us-west-2')).toBe(true);
    expect(listNewEvents()).toEqual([]);
    world(4);
    await run(retryScalingBounds);
    expect(listNewEvents()).toMatchObject([{ type: 'step-noted', data: { note: { kind: 'scaling-bounds-set' } } }]);
    expect(world(4)).toEqual([]);
    await runAgain(retryScalingBounds);
    expect(listNewEvents()).toHaveLength(1);
  });
  test.each<[string, Readonly<Record<string, FakeAwsAnswer>>, WorkloadScene]>([
    ['scaling does not answer', { DescribeScalableTargets: timeoutError() }, AWAY],
    ['a person has moved the writer back', {}, AT_HOME],
  ])('does not set scaling bounds when %s', async (_, answers, where) => {
    stubPlacement(where);
    const { run, listNewEventTypes } = await setUpReconciler(lacking, 460, APPROVING_VOTES);
    const calls = world(1, answers);
    await run(retryScalingBounds);
    expect([listInputs(calls, 'RegisterScalableTarget'), listNewEventTypes()]).toEqual([[], []]);
  });
  test('does not report a ConcurrentUpdateException from Application Auto Scaling', async () => {
    const { run, listNewEventTypes } = await setUpReconciler(lacking, 460, APPROVING_VOTES);
    world(1, { RegisterScalableTarget: clientError('ConcurrentUpdateException') });
    await run(retryScalingBounds);
    expect(listNewEventTypes()).toEqual([]);
  });
  test('reports refused scaling bounds once, with the AWS error', async () => {
    const { run, listNewEvents } = await setUpReconciler(lacking, 460, APPROVING_VOTES);
    world(1, { RegisterScalableTarget: clientError('AccessDeniedException') });
    await run(retryScalingBounds);
    await run(retryScalingBounds);
    expect(listNewEvents().map(({ data }) => data)).toMatchObject([
      { note: { kind: 'scaling-bounds-refused', service: 'web', says: textContaining('AccessDenied') } },
      { note: { kind: 'scaling-bounds-refused', service: 'orders' } },
    ]);
  });
  test('sets no scaling bounds when none are missing or a newer operation exists', async () => {
    const whole = await setUpReconciler(moved([]), 460, APPROVING_VOTES);
    expect(world(1)).toEqual([]);
    await whole.run(retryScalingBounds);
    const { run, takeLock } = await setUpReconciler(lacking, 460, APPROVING_VOTES);
    const calls = world(1);
    takeLock();
    await run(retryScalingBounds);
    expect(listInputs(calls, 'RegisterScalableTarget')).toEqual([]);
  });
});

describe('releaseHeldMinimums', () => {
  const raised = (from: number, to = 6) =>
    stepActing('prewarm', capacityAct('ecs web', 'us-west-2', [to, 6, 24]), 10, {
      resource: parseResource('ecs web'),
      region: 'us-west-2',
      before: { min: from, desired: 1, max: 2 },
      after: { min: to, desired: 6, max: 24 },
    });
  const release = async (first: ReturnType<typeof raised>, seconds: number, min = 6, answers = {}) => {
    const { run, runAgain, listNewEventTypes } = await setUpReconciler(
      [first, stepDone('verify', 390), ...moved([])],
      seconds,
      APPROVING_VOTES,
    );
    const calls = world(min, answers);
    await run(releaseHeldMinimums);
    await runAgain(releaseHeldMinimums);
    expect(listInputs(calls, 'UpdateService')).toEqual([]);
    return [
      listInputs(calls, 'RegisterScalableTarget').map(({ MinCapacity }) => MinCapacity),
      listNewEventTypes().length,
    ];
  };
  test('lowers a temporarily raised minimum capacity 15 minutes after verification', async () => {
    expect(await release(raised(1), 390 + 899)).toEqual([[], 0]);
    expect(await release(raised(1), 390 + 900)).toEqual([[4], 1]);
  });
  test('respects a minimum capacity that an operator set before or after the move', async () => {
    expect(await release(raised(5), 1_400)).toEqual([[5], 1]);
    expect(await release(raised(6), 1_400)).toEqual([[], 0]);
    expect(await release(raised(1), 1_400, 10)).toEqual([[], 1]);
  });
  test('leaves the minimum capacity unchanged after a move by an older Muster version', async () => {
    expect(await release(raised(1, 4), 1_400)).toEqual([[], 0]);
  });
  test('retries lowering the minimum capacity when the AWS call times out', async () => {
    expect(await release(raised(1), 1_400, 6, { RegisterScalableTarget: timeoutError() })).toEqual([[4, 4], 0]);
  });
  test('a later request’s pending rollback delays lowering the minimum only in the same region', () => {
    const move = buildOperation(moved([]));
    const declined = [prewarmed(10), operationEnded('declined', 50)];
    const waitsIn = (region: string, events: typeof declined) =>
      hasLaterPendingRollback(region, move, [buildOperation(events), move], getShop());
    expect([waitsIn(STANDBY, declined), waitsIn(HOME, declined)]).toEqual([true, false]);
    expect(waitsIn(STANDBY, [...declined, undone([], 60)])).toBe(false);
  });
  test('a due rollback keeps the minimum raised only if it restores the same region', async () => {
    const releaseAfter = async (change: ReturnType<typeof prewarmed>) => {
      const { run, watch } = await setUpReconciler(
        [raised(1), stepDone('verify', 390), ...moved([])],
        1_400,
        APPROVING_VOTES,
      );
      const calls = world(6);
      await run(releaseHeldMinimums, {
        operations: [buildOperation([change, operationEnded('aborted', 1_390)]), ...watch.operations],
      });
      return listInputs(calls, 'RegisterScalableTarget');
    };
    expect(await releaseAfter(prewarmed(1_300))).toEqual([]);
    expect(await releaseAfter(homeStopped(1_300))).toMatchObject([{ MinCapacity: 4 }]);
  });
  test('keeps the raised minimum capacity when the application was moved by hand', async () => {
    stubPlacement(AT_HOME);
    expect(await release(raised(1), 1_400)).toEqual([[], 0]);
  });
});
