import { describe, expect, test } from 'vitest';
import { listApprovalRecords } from '../../../core/approvals/evidence.ts';
import type { Plan, PlanFacts } from '../../../core/plan/plan.ts';
import { scaleOut as definition } from '../../../core/steps/scale-out/definition.ts';
import { runStep } from '../../../lambdas/runner/run.ts';
import type { RenewalResult, Step } from '../../../lambdas/runner/step.ts';
import { repeatIn, requireOperation } from '../../../lambdas/runner/step-events.ts';
import { FAILOVER } from '../../core/acts.ts';
import {
  buildPlanAndFacts,
  castVote,
  chainEvents,
  eventAt,
  HOME,
  listRequestEvents,
  OPERATION_ID,
  STANDBY,
  timeAt,
} from '../../core/fixture.ts';
import { stepActing, stepDone } from '../steps/fixture.ts';
import { setUpLedger } from './set-up-ledger.ts';

type Timed = ReturnType<typeof eventAt>;
const healthy = buildPlanAndFacts('healthy');
const forced = buildPlanAndFacts('lost');
const failback = { ...healthy, plan: { ...healthy.plan, from: STANDBY, to: HOME } };

/** A new plan that is still forced, although home answers in part. */
const replanWithApis = (verdict: 'healthy' | 'lost') => async (): Promise<RenewalResult> => {
  const home = { parts: [{ part: 'controlPlane', verdict, says: '', since: null }], lookedAt: [] } as const;
  return { ok: true, value: { plan: forced.plan, facts: { ...forced.facts, verdict: 'impaired', home } } };
};

const observed = (isLost: boolean, seconds: number) =>
  eventAt({ type: 'region-observed', by: 'muster:reconciler', data: { region: HOME, isLost } }, seconds);
const LOST = observed(true, 110);
const asked = (seconds: number) => {
  const cause = { why: 'it is lost', isRenewal: true, lostRegion: HOME } as const;
  const data = { round: 2, planHash: 'h2', deadline: timeAt(9_000), nonce: 'n', plan: forced.plan, ...cause };
  return eventAt({ type: 'approval-asked', by: 'step:scale-out', data }, seconds);
};
const decided = (decision: 'declined' | 'expired') =>
  eventAt(
    { type: 'approval-decided', by: 'muster', data: { round: 2, decision, by: [], votes: { seq: 0, mac: '' } } },
    130,
  );
const paused = (seconds: number, cause: object = { lostRegion: HOME }) => {
  const data = { step: 'scale-out', why: 'it waits', deadline: timeAt(9_000), nonce: 'n', ...cause } as const;
  return eventAt({ type: 'step-paused', by: 'step:scale-out', data }, seconds);
};
const retried = (seconds: number) =>
  eventAt({ type: 'step-resumed', by: 'bo', data: { step: 'scale-out', choice: 'retry', by: 'bo' } }, seconds);

/** Makes one attempt at second 200 of a step that would wait. */
async function attempt(
  events: readonly Timed[],
  of: { plan: Plan; facts: PlanFacts } = healthy,
  change: Partial<Step<null, never>> = {},
  begin = listRequestEvents(of.plan, of.facts),
) {
  const { world } = setUpLedger(events, 200, [castVote('bo', 'approve', 59, of.plan)], begin);
  let hasObserved = false;
  const step: Step<null, never> = {
    definition,
    getTimeLimit_s: () => 3_600,
    atLimit: 'pause',
    observe: async () => {
      hasObserved = true;
      return null;
    },
    decide: () => ({ do: 'wait', why: 'it is under way' }),
    perform: () => Promise.resolve(),
    needsOldRegion: () => true,
    replan: async (): Promise<RenewalResult> => ({ ok: true, value: forced }),
    ...change,
  };
  await runStep(step, { operation: OPERATION_ID, step: 'scale-out' }, world);
  const { rounds, steps } = await requireOperation(world, OPERATION_ID);
  return { hasObserved, rounds, pause: steps.get('scale-out')?.pause };
}

describe('loss of the source region during a planned move', () => {
  test('a step that needs the lost source region requests approval for a forced move', async () => {
    const { rounds, hasObserved } = await attempt([LOST]);
    expect(rounds[1]).toMatchObject({ plan: { forced: true }, lostRegion: HOME, isRenewal: true, decision: undefined });
    expect(hasObserved).toBe(false);
  });
  test.each<[string, Parameters<typeof attempt>]>([
    ['it answers', [[]]],
    ['it answers again', [[LOST, observed(false, 120)]]],
    ['the step does not need it', [[LOST], healthy, { needsOldRegion: () => false }]],
    ['a new observation finds it well', [[LOST], healthy, { replan: async () => ({ ok: true, value: healthy }) }]],
    ['a new observation finds that its APIs answer', [[LOST], healthy, { replan: replanWithApis('healthy') }]],
    ['the move is forced', [[LOST], forced]],
  ])('no forced move away from the source region is proposed if %s', async (_, given) => {
    expect(await attempt(...given)).toMatchObject({ hasObserved: true, rounds: [{ round: 1 }], pause: undefined });
  });
  test('the request for a forced move says when only the AWS APIs are still failing', async () => {
    const { rounds } = await attempt([LOST], healthy, { replan: replanWithApis('lost') });
    expect(rounds[1]).toMatchObject({ why: expect.stringContaining('APIs in us-east-1 still fail'), lostRegion: HOME });
  });
  test('an application that waits for an earlier wave requests the forced move at once', async () => {
    const members = [
      { application: 'blog', wave: 1, operation: 'promote-blog-1' },
      { application: 'shop', wave: 2, operation: OPERATION_ID },
    ];
    const group = { id: 'promote-all-1', name: 'all', members, leftOut: [] };
    const begin = listRequestEvents(healthy.plan, healthy.facts).map((one) =>
      one.event.type === 'operation-requested' ? eventAt({ ...one.event, data: { ...one.event.data, group } }, 5) : one,
    );
    const waiting = { awaitEarlierWaves: async () => repeatIn(5) };
    expect(await attempt([], healthy, waiting, begin)).toMatchObject({ hasObserved: false, rounds: [{ round: 1 }] });
    const { rounds } = await attempt([LOST], healthy, waiting, begin);
    expect(rounds[1]).toMatchObject({ plan: { forced: true }, lostRegion: HOME });
  });
  test('a step keeps running while a forced move awaits approval', async () => {
    expect(await attempt([LOST, asked(120)])).toMatchObject({ hasObserved: true, rounds: [{}, { round: 2 }] });
  });
  test.each(['declined', 'expired'] as const)(
    'a step pauses after a forced move is %s, and Retry requests it again',
    async (how) => {
      const answered = [LOST, asked(120), decided(how)];
      expect(await attempt(answered)).toMatchObject({ rounds: [{}, {}], pause: { lostRegion: HOME } });
      expect((await attempt([...answered, paused(131), retried(190)])).rounds).toHaveLength(3);
    },
  );
  test('the step pauses with the reason if no plan is possible', async () => {
    const { pause } = await attempt([LOST], healthy, { replan: async () => ({ ok: false, failure: 'RDS is silent' }) });
    expect(pause).toMatchObject({ why: expect.stringMatching(/^RDS is silent/), lostRegion: HOME });
  });
});

describe('loss of the target region', () => {
  test.each(['pause', 'go-on'] as const)(
    'a step with `atLimit: %s` pauses immediately when the target region is lost',
    async (atLimit) => {
      const { pause, hasObserved } = await attempt([LOST], failback, { atLimit });
      expect(pause).toMatchObject({ why: expect.stringContaining('Abort'), lostRegion: HOME });
      expect(hasObserved).toBe(false);
    },
  );
  test('losing the target region after the point of no return advises a promote instead of an abort', async () => {
    const { pause } = await attempt([stepActing('promote-database', FAILOVER, 105, undefined, true), LOST], failback);
    expect(pause?.why).toContain('If users are not served in us-west-2, type /dr promote shop');
    expect(pause?.why).not.toContain('Abort');
  });
  const writer = { step: 'promote-database', writer: HOME, movement: 'settled', says: '' } as const;
  test.each([
    ['Users are sent there', stepDone('switch-traffic', 108)],
    ['The writer is there', eventAt({ type: 'database-observed', by: 'step:promote-database', data: writer }, 108)],
  ])('losing the target region of a failback always advises a promote when: %s', async (fact, event) => {
    const { pause } = await attempt(
      [stepActing('promote-database', FAILOVER, 105, undefined, true), event, LOST],
      failback,
    );
    expect(pause?.why).toContain(`${fact}, so type /dr promote shop`);
  });
  test('a take-out of the standby pauses and advises a promote when home is lost', async () => {
    const rotation = { isOut: true, region: STANDBY, healthCheckId: 'c' };
    const plan = { ...failback.plan, kind: 'take-out', from: HOME, database: { method: 'none' }, rotation } as Plan;
    const { pause } = await attempt([LOST], { ...failback, plan });
    expect(pause?.why).toContain('type /dr promote shop, which ends this operation');
  });
  test('after Retry, a step tries the lost region for two minutes before pausing again', async () => {
    const lost = [observed(true, 70), paused(71)];
    expect(await attempt([...lost, retried(81)], failback)).toMatchObject({ hasObserved: true, pause: undefined });
    expect((await attempt([...lost, retried(80)], failback)).pause).toBeDefined();
  });
});

test.each([
  ['home', HOME],
  ['the standby', STANDBY],
])('a reprotect of %s pauses when home is lost', async (_, region) => {
  const database = { method: 'none', targetArn: 'new', writerArn: 'writer', rebuild: { stale: null } } as const;
  const plan = { ...healthy.plan, kind: 'reprotect', from: region, to: region, database } as Plan;
  expect(await attempt([LOST], { ...healthy, plan })).toMatchObject({
    hasObserved: false,
    pause: { lostRegion: HOME },
  });
});

describe('recovery of a lost region', () => {
  test.each([
    ['before', [LOST, asked(120), observed(false, 130)]],
    ['just after', [LOST, observed(false, 119), asked(120)]],
  ])('a forced move requested %s the region recovers is withdrawn', async (_, events) => {
    expect((await attempt(events)).rounds[1]?.decision?.outcome).toBe('not-needed');
  });
  test.each([
    ['before', [LOST, paused(120), observed(false, 130)]],
    ['just after', [LOST, observed(false, 119), paused(120)]],
  ])('a step that paused %s the region recovered resumes by itself', async (_, events) => {
    expect(await attempt(events, failback)).toMatchObject({ hasObserved: true, pause: undefined });
  });
  test('a region’s recovery does not resume a step that paused for another reason', async () => {
    expect((await attempt([LOST, paused(120, {}), observed(false, 130)], failback)).pause).toBeDefined();
  });
});

test('approval verification covers the ledger event that recorded the region’s loss', () => {
  const events = chainEvents(`op#us-west-2#${OPERATION_ID}`, [LOST, asked(120)]);
  expect(listApprovalRecords({ opRecords: events, voteRecords: [] }, 2)).toEqual(events);
});
