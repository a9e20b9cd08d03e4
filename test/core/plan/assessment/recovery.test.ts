import { expect, test } from 'vitest';
import { isRecoveryNews } from '../../../../core/plan/assessment/recovery.ts';
import { buildPlanAndFacts } from '../../fixture.ts';

const [lost, healthy] = [buildPlanAndFacts('lost'), buildPlanAndFacts('healthy')];

test.each([
  ['is news to a forced plan', [lost], true],
  ['is news if a planned move became a forced one', [healthy, lost], true],
  ['is news only once', [lost, healthy, lost], false],
  ['is no news to people who force a healthy home', [buildPlanAndFacts('healthy', { choice: 'failover' })], false],
  ['does not concern a planned move', [healthy], false],
])('a recovery %s', (_, rounds, isNews) => {
  expect(isRecoveryNews(rounds)).toBe(isNews);
});
