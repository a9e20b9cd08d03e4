import { expect, test } from 'vitest';
import { shouldPostponeChecks } from '../../../core/readiness/postpone.ts';
import { approvedOperation, eventAt, timeAt } from '../fixture.ts';
import { buildFailbackPlanAndFacts } from '../way-home.ts';

test.each([
  ['recreate-home', 'running', 50, true],
  ['snapshot-stale', 'running', 70, false],
  ['delete-stale', 'running', 70, false],
  ['recreate-home', 'running', 70, false],
  ['await-sync', 'running', 70, false],
  ['scale-out', 'running', 70, true],
  ['scale-out', 'paused', 50, true],
  ['scale-out', 'paused', 70, false],
] as const)('%s is %s after %i minutes, so the hourly checks wait: %s', (step, status, age_minutes, isPostponed) => {
  const start = eventAt({ type: 'step-started', by: 'x', data: { step, region: 'us-east-1' } }, 100);
  const pause = eventAt(
    { type: 'step-paused', by: 'x', data: { step, why: '', deadline: timeAt(9_999), nonce: 'n' } },
    200,
  );
  const operation = approvedOperation(status === 'paused' ? [start, pause] : [start], buildFailbackPlanAndFacts());
  expect(shouldPostponeChecks(operation, Date.parse(timeAt(age_minutes * 60)))).toBe(isPostponed);
});
