import { expect, test } from 'vitest';
import { scaleOut as definition } from '../../../../core/steps/scale-out/definition.ts';
import { requireOperation } from '../../../../lambdas/engine/runner/entries.ts';
import { runStep } from '../../../../lambdas/engine/runner/run.ts';
import type { Step } from '../../../../lambdas/engine/runner/step.ts';
import { ID, later, timed } from '../../../core/fixture.ts';
import { ended } from '../../steps/fixture.ts';
import { ledgerWith } from './ledger-with.ts';

const [step, by] = ['scale-out', 'step:scale-out'] as const;
const looked = (seconds: number) => timed({ type: 'step-looked', by, data: { step, says: 'it starts' } }, seconds);
const paused = (seconds: number, cause: object = {}) =>
  timed(
    { type: 'step-paused', by, data: { step, why: 'it waits', deadline: later(90_000), nonce: 'n', ...cause } },
    seconds,
  );
const retried = (seconds: number) =>
  timed({ type: 'step-resumed', by: 'bo', data: { step, choice: 'retry', by: 'bo' } }, seconds);

test.each([
  ['nothing was recorded for hours', [looked(100)], true],
  ['another event came first after the gap', [looked(100), looked(9_990)], true],
  ['people retried a pause that did not name the gap', [looked(100), paused(9_900), retried(9_990)], true],
  ['people retried its own pause', [looked(100), paused(9_900, { isAfterInterruption: true }), retried(9_990)], false],
  ['people slept through a pause', [looked(100), paused(110), retried(9_990)], false],
  ['the step has waited for hours', Array.from({ length: 10 }, (_, index) => looked(1_000 * (index + 1))), false],
])('only an interruption holds a step: %s', async (_, events, isHeld) => {
  const { world } = ledgerWith([ended('preflight', 62), ...events], 10_000);
  let hasObserved = false;
  const waiting: Step<null, never> = {
    definition,
    limit_s: () => 86_400,
    atLimit: 'go-on',
    observe: async () => {
      hasObserved = true;
      return null;
    },
    decide: () => ({ do: 'wait', why: 'it is under way' }),
    perform: () => Promise.resolve(),
  };
  await runStep(waiting, { operation: ID, step }, world);
  const { pause } = (await requireOperation(world, ID)).steps.get(step) ?? {};
  expect([hasObserved, pause?.isAfterInterruption === true]).toEqual([!isHeld, isHeld]);
});
