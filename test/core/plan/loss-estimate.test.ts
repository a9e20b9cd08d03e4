import { describe, expect, test } from 'vitest';
import { known } from '../../../core/base/observed.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { findLagEstimate } from '../../../core/plan/loss-estimate.ts';
import type { MovePlan } from '../../../core/plan/plan.ts';
import { toPastRunMetrics } from '../../../core/report/criteria.ts';
import { formatMeasuredLoss } from '../../../core/slack/messages/measured.ts';
import { formatLoss } from '../../../core/wording/loss.ts';
import { buildPlanAndFacts, getShop, observedDatabase, timeAt } from '../fixture.ts';
import { endedPromote } from '../messages-world.ts';

/** Plans a promote ten minutes after the watch found home lost. */
const planWithLag = (lag_s: number, age_s: number) =>
  buildPlanAndFacts('lost', {
    topology: {
      since: { homeLost: timeAt(-600) },
      database: known(observedDatabase({ lag: known({ lag_ms: lag_s * 1000, age_s }) })),
    },
  });

/** Builds an ended promote whose stored report has the plan's lag, whatever that lag is. */
function endWithLag(lag_s: number, age_s: number, report: object): Operation {
  const ended = endedPromote({}, { lag: { lag_s, at: timeAt(-age_s) }, ...report }).operation();
  return { ...ended, facts: planWithLag(lag_s, age_s).facts };
}

const judge = (operation: Operation) =>
  toPastRunMetrics(operation, { ...getShop(), targets: { rto_minutes: 15, rpo_s: 10 } })?.loss?.conclusion;

test('no view shows a lag that grew after home was lost as the loss', () => {
  const { plan, facts } = planWithLag(558, 60);
  const ended = endWithLag(558, 60, { rpo_s: 21 });

  expect(findLagEstimate(facts, null)).toBeUndefined();
  expect(formatLoss(plan as MovePlan, facts, facts.observedAt)).toMatch(
    /^at most \*21 s\* of writes \(us-west-2 has all writes until .*23:03:42 UTC>, according to the plan of/,
  );
  expect(formatMeasuredLoss(ended)).toBe('at most 21 s');
  expect(judge(ended)).toBe('not proven');
});

test('a late data point still gives the bound, with the backlog from before the loss', () => {
  expect(planWithLag(540 + 200, 60).facts.expectedLoss_s).toEqual(known(203));
});

test('a late lag below the bound is left out, and not corrected by the time since the loss', () => {
  // The loss may be a minute older than `lostSince`, so 70 - 30 s would be too low.
  expect(findLagEstimate(planWithLag(70, 570).facts, 400)).toBeUndefined();
  expect(formatMeasuredLoss(endWithLag(70, 570, { rpo_s: 400 }))).toBe('at most 6 min 40 s');
});

test('the estimate and its verdict stay if the metrics ended with home', () => {
  const ended = endWithLag(90, 630, { rpo_s: 123 });

  expect(findLagEstimate(ended.facts, 123)).toEqual({ lag_ms: 90_000, age_s: 630 });
  expect(formatMeasuredLoss(ended)).toBe('probably about 1 min 30 s, at most 2 min 3 s');
  expect(judge(ended)).toBe('missed');
});

test('a lag from before the loss is left out if the standby caught up to a lower bound', () => {
  expect(findLagEstimate(planWithLag(90, 630).facts, 40)).toBeUndefined();
  expect(formatMeasuredLoss(endWithLag(90, 630, { rpo_s: 40 }))).toBe('at most 40 s');
  expect(formatMeasuredLoss(endWithLag(90, 630, { rpo_s: 900, databaseRpo_s: 40 }))).toBe(
    'at most 40 s in the database',
  );
});

describe('without the time of the loss', () => {
  test.each([
    ['a large, current lag of a lost home', { verdict: 'lost' }, 540, 60, false],
    ['a large, current lag of a writer that is down', { verdict: 'impaired', lossIfStillDown_s: 603 }, 540, 60, false],
    ['a large lag of a metric that has ended', { verdict: 'lost' }, 540, 600, true],
    ['a small, current lag of a lost home', { verdict: 'lost' }, 0.3, 60, true],
    ['a large, current lag of a home that writes', { verdict: 'impaired' }, 540, 60, true],
  ] as const)('%s', (_, home, lag_s, age_s, isEstimate) => {
    const facts = { ...home, observedAt: timeAt(0), lag: known({ lag_ms: lag_s * 1000, age_s }) };
    expect(findLagEstimate(facts, 2_000) !== undefined).toBe(isEstimate);
  });
});
