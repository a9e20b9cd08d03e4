import { describe, expect, test } from 'vitest';
import { isSameAct } from '../../../../core/aws/acts.ts';
import { DETACH_REFUSAL_NOTICE, ENDPOINT_CHANGE_NOTICE } from '../../../../core/data/aurora-global/moves.ts';
import type { WriterMovement } from '../../../../core/data/database-state.ts';
import type { MovePlan, PlanFacts } from '../../../../core/plan/plan.ts';
import { formatLoss } from '../../../../core/wording/loss.ts';
import { escalateIfStuck, proposeFallback } from '../../../../lambdas/steps/promote-database/stuck.ts';
import { FAILOVER, move } from '../../../core/acts.ts';
import { buildPlanAndFacts, eventAt, HOME, timeAt } from '../../../core/fixture.ts';
import { textContaining } from '../../../core/text-containing.ts';
import { buildStepContext, stepDone } from '../fixture.ts';

const STEP = 'promote-database';
const BY = 'step:promote-database';
const observed = (movement: WriterMovement, seconds: number) =>
  eventAt({ type: 'database-observed', by: BY, data: { step: STEP, writer: HOME, movement, says: '' } }, seconds);
/** An approved failover, called at 100 s while a switchover hangs. */
const called = eventAt({ type: 'step-acting', by: BY, data: { step: STEP, act: FAILOVER, noReturn: true } }, 100);
const refused = eventAt(
  {
    type: 'step-noted',
    by: BY,
    data: { step: STEP, note: { kind: 'failover-waits-for-switchover' }, refused: FAILOVER },
  },
  101,
);
const accepted = eventAt({ type: 'step-accepted', by: BY, data: { step: STEP, act: FAILOVER } }, 101);
const movesSince = [observed('cancelling', 900), observed('moving', 914)];

/** Whether people are asked, so many seconds after the start, that the call hangs. */
function isAskedAbout(seconds: number, events: readonly (typeof called)[]) {
  const context = buildStepContext(STEP, seconds, { events, from: buildPlanAndFacts('lost') });
  const newest = context.state?.acts.findLast(({ act }) => isSameAct(act, FAILOVER));
  return escalateIfStuck(context, newest, 'something moves') !== undefined;
}

describe('escalateIfStuck', () => {
  test('a failover counts as stuck ten minutes after AWS accepted it', () => {
    const events = [called, accepted, ...movesSince];
    expect([isAskedAbout(700, events), isAskedAbout(701, events)]).toEqual([false, true]);
  });
  test('a refused failover escalates ten minutes after the writer is next seen moving', () => {
    const events = [called, refused, ...movesSince];
    expect([isAskedAbout(915, events), isAskedAbout(1513, events), isAskedAbout(1514, events)]).toEqual([
      false,
      false,
      true,
    ]);
  });
});

test.each([
  ['healthy', 'switchover', 'failover'],
  ['lost', 'failover', 'detach'],
] as const)('when a move from a %s home hangs, proposes replacing the %s with a %s', (verdict, method, next) => {
  const act = eventAt({ type: 'step-acting', by: BY, data: { step: STEP, act: move(method), noReturn: true } }, 100);
  const context = buildStepContext(STEP, 701, { events: [act], from: buildPlanAndFacts(verdict) });
  const asked = escalateIfStuck(context, context.state?.acts[0], 'it moves');
  expect(asked).toMatchObject({
    do: 'ask',
    why: textContaining(method, '10 minutes'),
    plan: { forced: true, maxLoss_s: null, database: { method: next, callRegion: 'us-west-2' } },
  });
});

describe('the data loss in the request to approve a fallback', () => {
  const silent = stepDone('preflight', 70, 'done', { home: 'silent', silentSince: timeAt(3) });
  const answered = eventAt({ type: 'home-observed', by: 'x', data: { verdict: 'healthy', says: '' } }, 90);
  const fenced = eventAt({ type: 'fence-observed', by: 'x', data: { fence: 'fenced', detail: '' } }, 203);
  function ask(seconds: number, events: readonly (typeof called)[], writesAcross: string | null = null) {
    const { operation, ...context } = buildStepContext(STEP, seconds, { events });
    const facts = { ...operation.facts, writesAcross };
    const question = proposeFallback({ ...context, operation: { ...operation, facts } }, 'it hangs');
    if (question?.do !== 'ask') throw new Error('no question');
    return question;
  }
  const getLoss_s = (...args: Parameters<typeof ask>) => ask(...args).facts.lossIfStillDown_s;

  test('the data loss estimate for a home that stays down does not grow over time', () => {
    const { plan, facts } = ask(700, [silent]);
    expect(getLoss_s(1_500, [silent])).toBe(facts.lossIfStillDown_s);
    expect(facts.expectedLoss_s).toEqual({ known: true, value: (facts.lossIfStillDown_s ?? 0) + 1_597 + 30 * 60 });
    expect(formatLoss(plan as MovePlan, facts, timeAt(0))).toContain('if us-east-1 stays down');
  });
  test('a fallback’s data loss includes the move if Muster cannot stop home', () => {
    const { operation, ...context } = buildStepContext(STEP, 700, { events: [] });
    const facts = { ...operation.facts, unfenced_s: 400 };
    expect(proposeFallback({ ...context, operation: { ...operation, facts } }, 'it hangs')).toMatchObject({
      facts: { expectedLoss_s: ask(700 + 400, []).facts.expectedLoss_s },
    });
  });
  test('a fallback’s data loss stays unknown when the plan could not estimate it', () => {
    const { operation, ...context } = buildStepContext(STEP, 700, { events: [silent] });
    const facts = { ...operation.facts, expectedLoss_s: { known: false, why: 'it is not synchronised' } as const };
    expect(proposeFallback({ ...context, operation: { ...operation, facts } }, 'it hangs')).toMatchObject({
      facts: { expectedLoss_s: facts.expectedLoss_s, lossIfStillDown_s: undefined },
    });
  });
  test('a fallback’s data loss counts a recovered home’s writes until it was fenced', () => {
    expect(getLoss_s(700, [silent, answered, fenced])).toBe((getLoss_s(700, [silent]) ?? 0) + 200);
    expect(getLoss_s(700, [silent, answered])).toBeUndefined();
    expect(getLoss_s(700, [silent, answered, fenced], 'it writes through the global endpoint')).toBeUndefined();
  });
});

describe('the warnings in the request to approve a fallback', () => {
  function ask(verdict: 'healthy' | 'lost', change: Partial<PlanFacts>): PlanFacts {
    const { operation, ...context } = buildStepContext(STEP, 700, { from: buildPlanAndFacts(verdict) });
    const facts = { ...operation.facts, ...change };
    const question = proposeFallback({ ...context, operation: { ...operation, facts } }, 'it hangs');
    return question?.do === 'ask' ? question.facts : expect.unreachable();
  }

  test('a fallback request lists its own warnings before earlier ones, without duplicates', () => {
    const earlier = ['Users cannot move.', ENDPOINT_CHANGE_NOTICE];
    const warnings = [ENDPOINT_CHANGE_NOTICE, DETACH_REFUSAL_NOTICE, 'Users cannot move.'];
    expect(ask('lost', { warnings: earlier, notices: [...earlier, 'A detail.'] })).toMatchObject({
      warnings,
      notices: [...warnings, 'A detail.'],
    });
  });
  test('a fallback request warns that forwarded writes would also be lost', () => {
    expect(ask('healthy', { warnings: [], writesAcross: 'it forwards writes' }).warnings).toEqual([
      expect.stringContaining('during the move would be lost too'),
    ]);
    expect(ask('healthy', { warnings: [], writesAcross: null }).warnings).toEqual([]);
  });
});

describe('the advice to cancel a stuck move', () => {
  const escalate = (method: 'switchover' | 'failover', events: readonly (typeof called)[], hasFallback = true) => {
    const act = eventAt({ type: 'step-acting', by: BY, data: { step: STEP, act: move(method), noReturn: true } }, 100);
    const from = buildPlanAndFacts(method === 'switchover' ? 'healthy' : 'lost');
    const plan = { ...from.plan, database: { ...from.plan.database, ...(!hasFallback && { fallback: null }) } };
    const context = buildStepContext(STEP, 701, {
      events: [act, ...events],
      from: { ...from, plan: plan as MovePlan },
    });
    return escalateIfStuck(context, context.state?.acts[0], 'it moves');
  };
  const moving = observed('moving', 110);

  test.each([true, false])('is in the first sentence, and is called unconfirmed (fallback: %s)', (hasFallback) => {
    expect(escalate('switchover', [moving], hasFallback)).toMatchObject({
      do: 'pause',
      why: expect.stringMatching(/^[^.;:]*may be able to cancel it in RDS.*unconfirmed.*"Cancel a switchover"$/),
    });
  });

  test.each([
    ['a failover', 'failover', [moving]],
    ['a switchover that RDS does not show', 'switchover', []],
    ['a switchover that is being cancelled', 'switchover', [moving, observed('cancelling', 650)]],
    [
      'a switchover from a lost region',
      'switchover',
      [moving, eventAt({ type: 'home-observed', by: BY, data: { verdict: 'lost', says: 'no answer' } }, 200)],
    ],
  ] as const)('is left out for %s', (_, method, events) => {
    expect(escalate(method, events)?.why).toMatch(/stuck for 10 minutes \(it moves\)(?!.*ancel)/);
  });
});
