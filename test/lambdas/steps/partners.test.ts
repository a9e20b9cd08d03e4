import { expect, test } from 'vitest';
import { locateOppositeMove } from '../../../lambdas/steps/partners.ts';
import { approvedOperation, buildPlanAndFacts, timeAt } from '../../core/fixture.ts';

test.each([
  ['healthy', false],
  ['lost', true],
] as const)('an older opposite move counts only if it will not wait: its source is %s', (verdict, isBehind) => {
  const older = approvedOperation([], buildPlanAndFacts(verdict));
  const own = { ...older, request: { ...older.request, draftedAt: timeAt(900) } };
  expect(locateOppositeMove(older, own)).toEqual({ isBehind });
});
