import { expect, test } from 'vitest';
import { mayLackWriter } from '../../../core/aws/answer-meaning.ts';
import type { HealthAnswer } from '../../../core/plan/health/health-answer.ts';
import { mergeHealthAnswers } from '../../../lambdas/plan/health-requests.ts';

const BUSY: HealthAnswer = { result: 'failing', detail: 'HTTP 503' };
const REJECTED: HealthAnswer = { result: 'failing', detail: 'HTTP 404', isRejected: true };
const DROPPED: HealthAnswer = { result: 'silent', detail: 'no connection', isTurnedAway: true };

test.each([
  [1, REJECTED, 'HTTP 503', true],
  [2, REJECTED, 'HTTP 404', false],
  [5, DROPPED, 'HTTP 503', false],
])('among server errors, %i of 10 answers %j mean the same in any order', (count, other, detail, isExcusable) => {
  const answers = Array.from({ length: 10 }, (_, nth) => (nth < count ? other : BUSY));
  for (const batch of [answers, answers.toReversed()]) {
    const merged = mergeHealthAnswers(batch, 3_000);
    expect([merged?.detail, merged && mayLackWriter(merged)]).toEqual([detail, isExcusable]);
  }
});
