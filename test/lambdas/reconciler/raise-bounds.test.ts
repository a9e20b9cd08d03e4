import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { hasLaterPendingRollback } from '../../../core/reconciler/due.ts';
import { releaseHeldMinimums, retryScalingBounds } from '../../../lambdas/reconciler/raise-bounds.ts';
import { resource, setCapacity } from '../../core/acts.ts';
import { HOME, STANDBY, shop } from '../../core/fixture.ts';
import { naming } from '../../core/naming.ts';
import { AT_HOME, AWAY, type Where } from '../../core/placed.ts';
import { type Answer, fakeAws, inputsOf, no, silence } from '../aws.ts';
import { place } from '../place.ts';
import { acted, ended } from '../steps/fixture.ts';
import { found } from './found.ts';
import { approvals, approvedBy, end, homeStopped, noReturn, operationWith, prewarmed, undone } from './operations.ts';

beforeEach(() => {
  place(AWAY);
});
afterEach(() => vi.restoreAllMocks());

const moved = (bounds: readonly string[]) => [
  ...approvedBy(60),
  noReturn(80),
  ended('scale-out', 200, 'done', { bounds }),
  end('succeeded', 400),
];
const lacking = moved(['web (no answer)']);
/** Both services run; their scaling is still that of a region which stands by. */
const world = (MinCapacity: number, more: Readonly<Record<string, Answer>> = {}) =>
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
    const { run, runAgain, told } = await found(lacking, 460, approvals);
    const calls = world(1);
    await run(retryScalingBounds);
    expect(inputsOf(calls, 'RegisterScalableTarget')).toMatchObject([
      { ResourceId: 'service/shop/web', MinCapacity: 4 },
      { ResourceId: 'service/shop/orders', MinCapacity: 2 },
    ]);
    expect(calls.every(({ region }) => region === 'us-west-2')).toBe(true);
    expect(told()).toEqual([]);
    world(4);
    await run(retryScalingBounds);
    expect(told()).toMatchObject([{ type: 'step-noted', data: { note: { kind: 'scaling-bounds-set' } } }]);
    expect(world(4)).toEqual([]);
    await runAgain(retryScalingBounds);
    expect(told()).toHaveLength(1);
  });
  test.each<[string, Readonly<Record<string, Answer>>, Where]>([
    ['scaling does not answer', { DescribeScalableTargets: silence() }, AWAY],
    ['a person has moved the writer back', {}, AT_HOME],
  ])('does not set scaling bounds when %s', async (_, answers, where) => {
    place(where);
    const { run, types } = await found(lacking, 460, approvals);
    const calls = world(1, answers);
    await run(retryScalingBounds);
    expect([inputsOf(calls, 'RegisterScalableTarget'), types()]).toEqual([[], []]);
  });
  test('does not report a ConcurrentUpdateException from Application Auto Scaling', async () => {
    const { run, types } = await found(lacking, 460, approvals);
    world(1, { RegisterScalableTarget: no('ConcurrentUpdateException') });
    await run(retryScalingBounds);
    expect(types()).toEqual([]);
  });
  test('reports refused scaling bounds once, with the AWS error', async () => {
    const { run, told } = await found(lacking, 460, approvals);
    world(1, { RegisterScalableTarget: no('AccessDeniedException') });
    await run(retryScalingBounds);
    await run(retryScalingBounds);
    expect(told().map(({ data }) => data)).toMatchObject([
      { note: { kind: 'scaling-bounds-refused', service: 'web', says: naming('AccessDenied') } },
      { note: { kind: 'scaling-bounds-refused', service: 'orders' } },
    ]);
  });
  test('sets no scaling bounds when none are missing or a newer operation exists', async () => {
    const whole = await found(moved([]), 460, approvals);
    expect(world(1)).toEqual([]);
    await whole.run(retryScalingBounds);
    const { run, taken } = await found(lacking, 460, approvals);
    const calls = world(1);
    taken();
    await run(retryScalingBounds);
    expect(inputsOf(calls, 'RegisterScalableTarget')).toEqual([]);
  });
});

describe('releaseHeldMinimums', () => {
  const raised = (from: number, to = 6) =>
    acted('prewarm', setCapacity('ecs web', 'us-west-2', [to, 6, 24]), 10, {
      resource: resource('ecs web'),
      region: 'us-west-2',
      before: { min: from, desired: 1, max: 2 },
      after: { min: to, desired: 6, max: 24 },
    });
  const release = async (first: ReturnType<typeof raised>, seconds: number, min = 6, answers = {}) => {
    const { run, runAgain, types } = await found([first, ended('verify', 390), ...moved([])], seconds, approvals);
    const calls = world(min, answers);
    await run(releaseHeldMinimums);
    await runAgain(releaseHeldMinimums);
    expect(inputsOf(calls, 'UpdateService')).toEqual([]);
    return [inputsOf(calls, 'RegisterScalableTarget').map(({ MinCapacity }) => MinCapacity), types().length];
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
    expect(await release(raised(1), 1_400, 6, { RegisterScalableTarget: silence() })).toEqual([[4, 4], 0]);
  });
  test('a later request’s pending rollback delays lowering the minimum only in the same region', () => {
    const move = operationWith(moved([]));
    const declined = [prewarmed(10), end('declined', 50)];
    const waitsIn = (region: string, events: typeof declined) =>
      hasLaterPendingRollback(region, move, [operationWith(events), move], shop());
    expect([waitsIn(STANDBY, declined), waitsIn(HOME, declined)]).toEqual([true, false]);
    expect(waitsIn(STANDBY, [...declined, undone([], 60)])).toBe(false);
  });
  test('a due rollback keeps the minimum raised only if it restores the same region', async () => {
    const releaseAfter = async (change: ReturnType<typeof prewarmed>) => {
      const { run, watch } = await found([raised(1), ended('verify', 390), ...moved([])], 1_400, approvals);
      const calls = world(6);
      await run(releaseHeldMinimums, {
        operations: [operationWith([change, end('aborted', 1_390)]), ...watch.operations],
      });
      return inputsOf(calls, 'RegisterScalableTarget');
    };
    expect(await releaseAfter(prewarmed(1_300))).toEqual([]);
    expect(await releaseAfter(homeStopped(1_300))).toMatchObject([{ MinCapacity: 4 }]);
  });
  test('keeps the raised minimum capacity when the application was moved by hand', async () => {
    place(AT_HOME);
    expect(await release(raised(1), 1_400)).toEqual([[], 0]);
  });
});
