import { expect, test } from 'vitest';
import { type CheckOutcome, markNotChecked, PASS } from '../../../core/checks/check.ts';
import { areRightsDue, keepLastResult } from '../../../core/checks/own-rights.ts';
import { EMPTY_READINESS, type Readiness } from '../../../core/events/readiness.ts';
import { applyCheckResults, isSameReadiness } from '../../../core/readiness/ready.ts';

const NOW = '2026-11-20T03:00:00.000Z';
const UNANSWERED = keepLastResult(
  { verdict: 'unknown', id: 'silent iam@us-east-1', what: 'iam in us-east-1 does not answer', fix: '' },
  'Muster’s rights',
);

const apply = (previous: Readiness, outcome: CheckOutcome): Readiness =>
  applyCheckResults(previous, new Map([['own-rights', [PASS, outcome]]]), NOW, NOW);
const isDue = (state: Readiness): boolean => areRightsDue(state, Date.parse(NOW), NOW);

test('rights that were left open stay due until a run checks them, whatever the stored words are', () => {
  const open = { ...apply(EMPTY_READINESS, UNANSWERED), notChecked: ['other words'] };
  const checked = apply(open, markNotChecked('other words'));
  expect([open, checked].map(isDue)).toEqual([true, false]);
  expect(isSameReadiness(open, checked)).toBe(false);
});
