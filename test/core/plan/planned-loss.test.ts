import { describe, expect, test } from 'vitest';
import { known, unknown } from '../../../core/base/observed.ts';
import { findApprovalInvalidation } from '../../../core/plan/approval.ts';
import { getLatestReplicatedUntil } from '../../../core/plan/loss.ts';
import type { PlanWithFacts } from '../../../core/plan/plan.ts';
import { buildPlanAndFacts, getShop, HOME, observedDatabase, START_TIME, timeAt } from '../fixture.ts';
import { homeOf } from '../homes.ts';

/** Checks the approval so many seconds after the plan. Nothing was replicated in between. */
const checkAfter = ({ plan, facts }: PlanWithFacts, after_s: number): string | undefined =>
  findApprovalInvalidation(plan, facts, {
    database: known(observedDatabase({ lag: known({ lag_ms: 200, age_s: 10 + after_s }) })),
    at: timeAt(after_s),
    homeResponse: 'not-asked',
  });

const unread = { homeServices: [unknown('no answer')] };

describe('a home that Muster cannot stop', () => {
  test('adds the longest move to the bound, in the plan and after the approval', () => {
    const move = buildPlanAndFacts('impaired', { topology: unread });
    expect(move.plan.maxLoss_s).toBe(71 + move.facts.expectedDowntime_s[1]);
    expect(move.facts.warnings).toContainEqual(expect.stringContaining(`Muster cannot stop ${HOME}`));
    expect(checkAfter(move, 60)).toBeUndefined();
    expect(checkAfter(move, 62)).toMatch(/may be lost now/);
  });
  test('includes an application without services and listeners', () => {
    const { fence: _, ...app } = getShop();
    const { plan, facts } = buildPlanAndFacts('impaired', { app: { ...app, services: [] } });
    expect(plan.maxLoss_s).toBe(71 + facts.expectedDowntime_s[1]);
  });
  test('adds nothing if home is lost', () => {
    expect(buildPlanAndFacts('lost', { topology: unread }).facts.expectedLoss_s).toEqual(known(13.2));
  });
});

describe('the time that approvers have', () => {
  const approvalTime_s = 2_400;
  const writerDown = { approvalTime_s, home: homeOf({ database: 'lost' }, START_TIME) };

  test.each([
    ['RDS shows the writer as down', writerDown],
    ['a test write fails', { approvalTime_s, write: known({ isAccepted: false, detail: 'HTTP 500' }) }],
  ])('is in the bound if %s', (_, topology) => {
    const move = buildPlanAndFacts('impaired', { topology });
    expect(move.facts.lossIfStillDown_s).toBe(13.2);
    expect(checkAfter(move, approvalTime_s + 100)).toBeUndefined();
    expect(checkAfter(move, approvalTime_s + 200)).toMatch(/may be lost now/);
  });
  test.each(['lost', 'impaired'] as const)('is in the bound of a new round if home is %s', (verdict) => {
    const move = buildPlanAndFacts(verdict, { topology: { approvalTime_s, isReplanning: true } });
    expect(checkAfter(move, approvalTime_s)).toBeUndefined();
  });
  test('is not in the first bound of a lost home, which an armed promote compares with its limit', () => {
    expect(buildPlanAndFacts('lost', { topology: { ...unread, approvalTime_s } }).facts.expectedLoss_s).toEqual(
      known(13.2),
    );
  });
  test('does not let a replica’s lag of 0 lower the loss of a dead source', () => {
    const { facts } = buildPlanAndFacts('impaired', { topology: writerDown });
    const lag = known({ lag_ms: 0, age_s: 0, newest_ms: 0 });
    expect(getLatestReplicatedUntil(facts, lag, timeAt(2_000))).toEqual(known(timeAt(-10.2)));
  });
});

test('the lag from before an outage of days gives the same bound as a recent one', () => {
  const lostFor_s = 3 * 86_400;
  const lastLag = { lag: known({ lag_ms: 200, age_s: lostFor_s + 12 }), readAt: timeAt(2) };
  const topology = {
    database: known(observedDatabase({ lag: unknown('no data point') })),
    since: { homeLost: timeAt(-lostFor_s), lastLag },
  };
  expect(buildPlanAndFacts('lost', { topology }).facts.expectedLoss_s).toEqual(known(13.2));
});
