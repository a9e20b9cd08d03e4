import { afterEach, expect, test, vi } from 'vitest';
import { retryScaleOut } from '../../../lambdas/reconciler/scale-out-later.ts';
import { AT_HOME, AWAY } from '../../core/placed.ts';
import { fakeAws, inputsOf } from '../aws.ts';
import { place } from '../place.ts';
import { ended } from '../steps/fixture.ts';
import { found } from './found.ts';
import { approvals, approvedBy, end, noReturn } from './operations.ts';

afterEach(() => vi.restoreAllMocks());

const RUNNING = [...approvedBy(60), noReturn(80), ended('scale-out', 200, 'skipped')];
const ENDED = [...RUNNING, end('failed', 400)];
const fakeServices = (desiredCount: number, runningCount: number) =>
  fakeAws({
    DescribeServices: { services: [{ status: 'ACTIVE', desiredCount, runningCount }] },
    DescribeScalableTargets: { ScalableTargets: [] },
    DescribeTargetHealth: {},
    UpdateService: {},
  });

test('the reconciler completes a skipped scale-out only once', async () => {
  place(AWAY);
  const { run, runAgain, told } = await found(ENDED, 460, approvals);
  const calls = fakeServices(1, 1);
  await run(retryScaleOut);
  expect(inputsOf(calls, 'UpdateService')).toMatchObject([{ service: 'web', desiredCount: 6 }, { service: 'orders' }]);
  fakeServices(6, 1);
  await runAgain(retryScaleOut);
  expect(told()).toMatchObject(Array(2).fill({ data: { note: { kind: 'capacity-set' } } }));
  const laterCalls = fakeServices(2, 1);
  await runAgain(retryScaleOut);
  expect(inputsOf(laterCalls, 'UpdateService')).toEqual([]);
});

test.each([
  ['people have moved the writer back', AT_HOME, ENDED, 460],
  ['the move has not reached the users', AWAY, RUNNING, 260],
  ['a day has passed', AWAY, ENDED, 90_000],
] as const)('the reconciler does not complete a skipped scale-out if %s', async (_, where, events, now_s) => {
  place(where);
  const calls = fakeServices(1, 1);
  await (await found(events, now_s, approvals)).run(retryScaleOut);
  expect(inputsOf(calls, 'UpdateService')).toEqual([]);
});
