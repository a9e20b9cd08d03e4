import { expect, test, vi } from 'vitest';
import { scaleOut as definition } from '../../../core/steps/scale-out/definition.ts';
import { runStep } from '../../../lambdas/runner/run.ts';
import type { Decision, Step } from '../../../lambdas/runner/step.ts';
import { requireOperation } from '../../../lambdas/runner/step-events.ts';
import { FAILOVER } from '../../core/acts.ts';
import { eventAt, OPERATION_ID, STANDBY, timeAt } from '../../core/fixture.ts';
import { stepDone } from '../steps/fixture.ts';
import { setUpLedger } from './set-up-ledger.ts';

const [step, by] = ['scale-out', 'step:scale-out'] as const;
const WRITER_MOVED = stepDone('promote-database', 100, 'done');
const ASKED = eventAt(
  { type: 'step-paused', by, data: { step, why: 'asked', deadline: timeAt(9_000), nonce: 'n', isStalled: true } },
  220,
);
const STALLED: Decision = { do: 'wait', why: 'no capacity', isStalled: true };
const CHANGE: Decision = { do: 'change', changes: [{ action: null, act: FAILOVER }], canStall: true };

/** Makes one attempt at second 230, and returns the step's state. */
async function attempt(events: readonly ReturnType<typeof eventAt>[], decision: Decision, more: Partial<Step> = {}) {
  const { world } = setUpLedger(
    [eventAt({ type: 'step-started', by, data: { step, region: STANDBY } }, 70), ...events],
    230,
  );
  const base: Step = {
    definition,
    getTimeLimit_s: () => 900,
    atLimit: 'pause',
    observe: async () => null,
    decide: () => decision,
    perform: async () => undefined,
  };
  await runStep({ ...base, ...more }, { operation: OPERATION_ID, step }, world);
  return (await requireOperation(world, OPERATION_ID)).steps.get(step);
}

test('a stalled step pauses two minutes after the writer has moved, with the reason for the wait or failure', async () => {
  expect((await attempt([WRITER_MOVED], STALLED))?.pause).toMatchObject({ cause: 'stalled', why: 'no capacity' });
  const state = await attempt([WRITER_MOVED], CHANGE, { perform: () => Promise.reject(new Error('ECS is down')) });
  expect(state?.pause).toMatchObject({ cause: 'stalled', why: expect.stringContaining('ECS is down') });
});

test.each([
  ['the writer has not moved', []],
  ['the writer has just moved', [stepDone('promote-database', 120, 'done')]],
  ['the stall is new', [WRITER_MOVED, eventAt({ type: 'step-looked', by, data: { step, says: 'no task yet' } }, 150)]],
  [
    'people have just chosen Retry',
    [WRITER_MOVED, ASKED, eventAt({ type: 'step-resumed', by, data: { step, choice: 'retry', by } }, 225)],
  ],
])('a waiting step does not pause as stalled if %s', async (_, events) => {
  expect(await attempt(events, STALLED)).toMatchObject({
    status: 'running',
    progress: events.length > 2 ? undefined : { isStalled: true },
  });
});

test('a step paused as stalled keeps retrying and resumes when it succeeds', async () => {
  const more = { perform: vi.fn(async () => undefined), getTimeLimit_s: () => 60 };
  for (const decision of [STALLED, CHANGE])
    expect((await attempt([WRITER_MOVED, ASKED], decision, more))?.pause?.why).toBe('asked');
  expect(more.perform).toHaveBeenCalledOnce();
  expect(await attempt([WRITER_MOVED, ASKED], { do: 'done', outcome: 'done', detail: '' }, more)).toMatchObject({
    status: 'done',
    pause: undefined,
  });
});

test('a step paused as stalled records its progress only if its evidence has changed', async () => {
  const shortages = [{ service: 'web', count: 2 }];
  const looked = eventAt({ type: 'step-looked', by, data: { step, says: 'late', isStalled: true, shortages } }, 190);
  const findProgress = async (evidence: object) =>
    (await attempt([WRITER_MOVED, looked, ASKED], { ...STALLED, evidence }))?.progress;

  expect(await findProgress({ shortages })).toMatchObject({ says: 'late' });
  expect(await findProgress({ shortages, failing: 'starts' })).toMatchObject({
    says: 'no capacity',
    failing: 'starts',
  });
  expect(await findProgress({ shortages: [{ service: 'web', count: 5 }] })).toMatchObject({
    shortages: [{ count: 5 }],
  });
});
