import { afterEach, expect, test, vi } from 'vitest';
import { retryScaleOut } from '../../../lambdas/reconciler/retry-scale-out.ts';
import { AT_HOME, AWAY } from '../../core/placed.ts';
import { fakeAws, listInputs } from '../aws.ts';
import { stepDone } from '../steps/fixture.ts';
import { stubPlacement } from '../stub-placement.ts';
import { APPROVING_VOTES, approvedAt, noReturnAt, operationEnded } from './operations.ts';
import { setUpReconciler } from './set-up-reconciler.ts';

afterEach(() => vi.restoreAllMocks());

const RUNNING = [...approvedAt(60), noReturnAt(80), stepDone('scale-out', 200, 'skipped')];
const ENDED = [...RUNNING, operationEnded('failed', 400)];
const fakeServices = (desiredCount: number, runningCount: number) =>
  fakeAws({
    DescribeServices: { services: [{ status: 'ACTIVE', desiredCount, runningCount }] },
    DescribeScalableTargets: { ScalableTargets: [] },
    DescribeTargetHealth: {},
    UpdateService: {},
  });

test('the reconciler completes a skipped scale-out only once', async () => {
  stubPlacement(AWAY);
  const { run, runAgain, listNewEvents } = await setUpReconciler(ENDED, 460, APPROVING_VOTES);
  const calls = fakeServices(1, 1);
  await run(retryScaleOut);
  expect(listInputs(calls, 'UpdateService')).toMatchObject([
    { service: 'web', desiredCount: 6 },
    { service: 'orders' },
  ]);
  fakeServices(6, 1);
  await runAgain(retryScaleOut);
  expect(listNewEvents()).toMatchObject(Array(2).fill({ data: { note: { kind: 'capacity-set' } } }));
  const laterCalls = fakeServices(2, 1);
  await runAgain(retryScaleOut);
  expect(listInputs(laterCalls, 'UpdateService')).toEqual([]);
});

test.each([
  ['people have moved the writer back', AT_HOME, ENDED, 460],
  ['the move has not reached the users', AWAY, RUNNING, 260],
  ['a day has passed', AWAY, ENDED, 90_000],
] as const)('the reconciler does not complete a skipped scale-out if %s', async (_, where, events, now_s) => {
  stubPlacement(where);
  const calls = fakeServices(1, 1);
  await (await setUpReconciler(events, now_s, APPROVING_VOTES)).run(retryScaleOut);
  expect(listInputs(calls, 'UpdateService')).toEqual([]);
});
