import { expect, test } from 'vitest';
import { rescueSnapshot } from '../../../../lambdas/steps/rescue-snapshot/step.ts';
import { buildObserveContext } from '../observe-context.ts';

test('without a rescue snapshot, says how long the search continues after home recovers', () => {
  const { context } = buildObserveContext('rescue-snapshot', 120);
  expect(
    rescueSnapshot.decide({ snapshots: [], homeLastWriterAt: undefined }, { ...context, elapsed_s: 120 }),
  ).toMatchObject({
    outcome: 'not-needed',
    detail: expect.stringMatching(/until \d+ days? after home’s return$/),
  });
});
