import { expect, test } from 'vitest';
import { rescueSnapshot } from '../../../../lambdas/steps/rescue-snapshot/step.ts';
import { approvedOperation, eventAt, timeAt } from '../../../core/fixture.ts';
import { buildFailbackPlanAndFacts } from '../../../core/way-home.ts';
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

test.each([
  ['none', 'done'],
  ['some', 'wait'],
  ['all', 'wait'],
] as const)('if %s of the users can write, the first look without a snapshot ends with %s', (canWrite, decision) => {
  const data = { at: timeAt(900), canWrite, regions: [], routedTo: [], writer: null };
  const users = eventAt({ type: 'users-observed', by: 'muster:reconciler', data }, 900);
  const operation = approvedOperation([users], buildFailbackPlanAndFacts());
  const context = { ...buildObserveContext('rescue-snapshot', 0).context, operation, elapsed_s: 0 };
  expect(rescueSnapshot.decide({ snapshots: [], homeLastWriterAt: undefined }, context).do).toBe(decision);
});
