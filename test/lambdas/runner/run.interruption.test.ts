import { expect, test } from 'vitest';
import { scaleOut as definition } from '../../../core/steps/scale-out/definition.ts';
import { runStep } from '../../../lambdas/runner/run.ts';
import type { Step } from '../../../lambdas/runner/step.ts';
import { requireOperation } from '../../../lambdas/runner/step-events.ts';
import { eventAt, OPERATION_ID, timeAt } from '../../core/fixture.ts';
import { stepDone } from '../steps/fixture.ts';
import { setUpLedger } from './set-up-ledger.ts';

const [step, by] = ['scale-out', 'step:scale-out'] as const;
const looked = (seconds: number) => eventAt({ type: 'step-looked', by, data: { step, says: 'it starts' } }, seconds);
const paused = (seconds: number, cause: object = {}) =>
  eventAt(
    { type: 'step-paused', by, data: { step, why: 'it waits', deadline: timeAt(90_000), nonce: 'n', ...cause } },
    seconds,
  );
const retried = (seconds: number) =>
  eventAt({ type: 'step-resumed', by: 'bo', data: { step, choice: 'retry', by: 'bo' } }, seconds);

const ran = (seconds: number) => eventAt({ type: 'reconciler-ran', by: 'muster:reconciler', data: {} }, seconds);
const checked = (seconds: number, sign: string | null, observed = seconds - 5) =>
  eventAt(
    { type: 'interruption-checked', by: 'muster:reconciler', data: { observedAt: timeAt(observed), sign } },
    seconds,
  );
const everyMinute = (from: number) => Array.from({ length: (1_000 - from) / 60 }, (_, nth) => ran(from + 60 * nth));
const HOME = 'the writer is in us-east-1';

test.each([
  ['nothing was recorded for 3 minutes', [...everyMinute(100).slice(0, -2)], 'waits'],
  ['another event came first after the gap', [looked(100), looked(990)], 'waits'],
  ['people retried a pause that the gap fell into', [paused(100), retried(990)], 'waits'],
  ['the check is from before the gap', [looked(100), checked(990, null, 110)], 'waits'],
  ['the reconciler does not tell', [looked(100), ...everyMinute(820)], 'asks'],
  ['the application may be home', [looked(100), checked(990, HOME)], 'asks'],
  ['it was home, and a later check differs', [looked(100), checked(930, HOME), checked(990, null)], 'asks'],
  ['it is home while the step asks something else', [paused(100), checked(990, HOME)], 'asks'],
  ['it does not tell while the step asks something else', [paused(100), ...everyMinute(820)], 'asks'],
  [
    'it tells after people were asked',
    [looked(100), ran(700), paused(860, { isAfterInterruption: true }), checked(990, null)],
    'runs',
  ],
  ['the application is not home', [looked(100), checked(990, null)], 'runs'],
  [
    'people retried its own pause',
    [checked(900, HOME), paused(910, { isAfterInterruption: true }), retried(990)],
    'runs',
  ],
  ['people slept through a pause', [paused(90), ...everyMinute(100), retried(990)], 'runs'],
])('a step that may have been interrupted waits, asks or continues as appropriate: %s', async (_, events, expected) => {
  const { world } = setUpLedger([stepDone('preflight', 62), ...events], 1_000);
  let hasObserved = false;
  const waiting: Step<null, never> = {
    definition,
    getTimeLimit_s: () => 86_400,
    atLimit: 'go-on',
    observe: async () => {
      hasObserved = true;
      return null;
    },
    decide: () => ({ do: 'wait', why: 'it is under way' }),
    perform: () => Promise.resolve(),
  };
  await runStep(waiting, { operation: OPERATION_ID, step }, world);
  const { pause } = (await requireOperation(world, OPERATION_ID)).steps.get(step) ?? {};
  expect([hasObserved, pause?.cause === 'interrupted']).toEqual([expected === 'runs', expected === 'asks']);
});
