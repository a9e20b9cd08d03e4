import { afterEach, describe, expect, test, vi } from 'vitest';
import { hashPlan } from '../../../core/plan/plan.ts';
import { createTerms, type Terms } from '../../../core/plan/terms.ts';
import type { StepDependencies } from '../../../lambdas/runner/dependencies.ts';
import type { Decision, Step, StepContext } from '../../../lambdas/runner/step.ts';
import { requireOperation } from '../../../lambdas/runner/step-events.ts';
import { FAILOVER, PUT_FLAG } from '../../core/acts.ts';
import {
  buildPlanAndFacts,
  buildTerms,
  buildTestConfig,
  castVote,
  eventAt,
  getShop,
  hashText,
  listRequestEvents,
  OPERATION_ID,
  timeAt,
} from '../../core/fixture.ts';
import { stepDone } from '../steps/fixture.ts';
import { began, changes, clearPerformed, failing, from, performed, run, step, tried } from './one-change.ts';
import { setUpLedger } from './set-up-ledger.ts';

afterEach(clearPerformed);

test('a step that does not apply to the plan finishes as `not-needed` without calling AWS', async () => {
  const terms = buildTerms({ ...getShop(), services: [] });
  const { plan, facts } = buildPlanAndFacts('lost', { terms });
  const begin = listRequestEvents(plan, facts, 'ana', terms);
  const { world, listNewEventTypes, outcome } = setUpLedger([], 100, [castVote('bo', 'approve', 59, plan)], begin);
  const looked = vi.fn(async () => null);
  expect(await run({ ...step(changes, undefined), observe: looked }, world)).toMatchObject({ status: 'done' });
  expect(looked).not.toHaveBeenCalled();
  expect(listNewEventTypes()).toEqual(['step-done']);
  expect(outcome()).toMatchObject({ outcome: 'not-needed', detail: expect.any(String) });
});

describe('the configuration used by a step', () => {
  const terms = createTerms(buildTestConfig(), 'promote', 'shop');
  const bound = buildPlanAndFacts('lost', { terms });
  const approvals = [castVote('bo', 'approve', 59, bound.plan)];
  const under = (carried: Terms) =>
    setUpLedger([], 100, approvals, listRequestEvents(bound.plan, bound.facts, 'ana', carried));
  const target = (world: StepDependencies): { readonly traffic: { readonly standby: { target: string } } } =>
    world.config.applications['shop'] as never;

  test('a step uses the approved configuration, even after a new one is deployed', async () => {
    const { world } = under(terms);
    target(world).traffic.standby.target = 'other-usw2.us-west-2.elb.amazonaws.com';
    const seen: string[] = [];
    const looks = async ({ app }: StepContext): Promise<null> => {
      seen.push(app.traffic.standby.target);
      return null;
    };
    expect(await run({ ...step(changes, undefined), observe: looks }, world)).toMatchObject({ status: 'again' });
    expect(new Set(seen)).toEqual(new Set([getShop().traffic.standby.target]));
    expect(performed).toEqual(['x']);
  });
  test('a step stops if its configuration does not match the approved hash', async () => {
    const { world, listNewEventTypes } = under({ ...terms, rule: { ...terms.rule, people: 1 } });
    expect(await run(step(changes, undefined), world)).toMatchObject({ status: 'stop' });
    expect(listNewEventTypes()).toEqual([]);
    expect(performed).toEqual([]);
  });
});

test('a change is in the ledger before it is made', async () => {
  const { world, listNewEventTypes } = setUpLedger([], 100);
  expect(await run(step(changes, undefined), world)).toMatchObject({ status: 'again' });
  expect(listNewEventTypes()).toEqual(['step-started', 'step-acting', 'step-accepted']);
  expect(performed).toEqual(['x']);
});

test('a retried change is recorded in the ledger only once', async () => {
  const { world, listNewEventTypes } = setUpLedger(tried, 110);
  await run(step(changes, undefined), world);
  expect([listNewEventTypes(), performed]).toEqual([['step-accepted'], ['x']]);
});

test('a change is not made after an abort', async () => {
  const abort = [castVote('bo', 'approve', 59, from.plan), castVote('chen', 'abort', 99, from.plan)];
  const { world } = setUpLedger([], 100, abort);
  expect(await run(step(changes, undefined), world)).toMatchObject({ status: 'stop' });
  expect(performed).toEqual([]);
});

test('a step records the rejection and pauses when AWS rejects its first attempt', async () => {
  const { world, listNewEventTypes } = setUpLedger([began], 101);
  await run(step(changes, failing('InvalidStateFault', 400, 1)), world);
  expect(listNewEventTypes()).toEqual(['step-acting', 'step-refused', 'step-paused']);
});

test('a rejected retry is not recorded as having had no effect', async () => {
  const { world, listNewEventTypes } = setUpLedger(tried, 140);
  await run(step(changes, failing('InvalidStateFault', 400, 1)), world);
  expect(listNewEventTypes()).toEqual(['step-paused']);
});

test('a step checks AWS again instead of pausing when an SDK retry is rejected', async () => {
  const { world, listNewEventTypes } = setUpLedger([began], 101);
  expect(await run(step(changes, failing('InvalidStateFault', 400, 2)), world)).toMatchObject({ status: 'again' });
  expect(listNewEventTypes()).toEqual(['step-acting']);
});

test.each([
  ['throttled', failing('ThrottlingException', 400, 4)],
  ['failing', failing('InternalFailure', 500, 4)],
  ['silent', Object.assign(new Error('no'), { name: 'TimeoutError' })],
])('a step retries while AWS is %s and pauses at its time limit', async (_, error) => {
  const early = setUpLedger(tried, 650);
  expect(await run(step(changes, error), early.world)).toMatchObject({ status: 'again' });
  const late = setUpLedger(tried, 700);
  await run(step(changes, error), late.world);
  expect([early.listNewEventTypes(), late.listNewEventTypes(), performed]).toEqual([
    ['step-looked'],
    ['step-paused'],
    ['x'],
  ]);
});

test('a change that keeps failing names its error, also in the pause at the time limit', async () => {
  const failingStep = step(changes, failing('InternalFailure', 500, 4));
  const { world, outcome } = setUpLedger(tried, 650);
  await run(failingStep, world);
  expect(outcome()).toMatchObject({ says: expect.stringContaining('InternalFailure'), isChangeFailing: true });
  await run(failingStep, { ...world, getNow_ms: () => Date.parse(timeAt(700)) });
  expect(outcome()).toMatchObject({ why: expect.stringContaining('InternalFailure') });
});

test('a best-effort step finishes instead of pausing at its time limit', async () => {
  const { world, listNewEventTypes } = setUpLedger(tried, 700);
  expect(await run(step(changes, undefined, 'go-on'), world)).toMatchObject({ status: 'done' });
  expect(listNewEventTypes()).toEqual(['step-done']);
});

test('a step’s time limit restarts after a new approval', async () => {
  const { plan } = from;
  const asked = {
    round: 2,
    planHash: hashPlan(plan, hashText),
    deadline: timeAt(9_000),
    why: 'home is ready',
    nonce: 'n',
  };
  const before = [
    began,
    eventAt({ type: 'approval-asked', by: 'step:scale-out', data: { ...asked, isRenewal: true } }, 110),
    eventAt(
      {
        type: 'approval-decided',
        by: 'muster',
        data: { round: 2, decision: 'approved', by: ['ana', 'bo'], votes: { seq: 0, mac: '' } },
      },
      900,
    ),
  ];
  const votes = (['ana', 'bo'] as const).map((who, nth) => castVote(who, 'approve', 880 + nth, plan, { round: 2 }));
  const waits = { do: 'wait', why: 'not yet' } as const;
  expect(await run(step(waits, undefined), setUpLedger(before, 1_400, votes).world)).toMatchObject({ status: 'again' });
  const late = setUpLedger(before, 1_501, votes);
  await run(step(waits, undefined), late.world);
  expect(late.listNewEventTypes()).toEqual(['step-paused']);
});

test('a change gets its first attempt even after the step’s time limit', async () => {
  const { world, listNewEventTypes } = setUpLedger([began], 5000);
  await run(step({ do: 'change', changes: [{ action: 'x', act: PUT_FLAG }] }, undefined), world);
  expect(listNewEventTypes()[0]).toBe('step-acting');
  expect(performed).toEqual(['x']);
});

test('a finished step returns `done` again without making any change', async () => {
  const { world, listNewEventTypes } = setUpLedger([stepDone('scale-out', 100)], 110);
  expect(await run(step(changes, undefined), world)).toMatchObject({ status: 'done' });
  expect([listNewEventTypes(), performed]).toEqual([[], []]);
});

test('a new observation is in the ledger before the step acts on it', async () => {
  const { world, listNewEventTypes } = setUpLedger([began], 101);
  const news = () => [
    {
      type: 'step-noted',
      by: 'step:scale-out',
      data: { step: 'scale-out', note: { kind: 'health-check-pinned' } },
    } as const,
  ];
  await run({ ...step(changes, undefined), listEventsToRecord: news }, world);
  expect(listNewEventTypes()).toEqual(['step-noted', 'step-acting', 'step-accepted', 'step-noted']);
});

const again: Step<null, string> = {
  ...step(changes, failing('InvalidStateFault', 400, 1)),
  handleRefusal: () => ({ do: 'retry', note: { kind: 'recreation-waits' } }),
};

test('repeated rejections of a retried call are recorded only once', async () => {
  const { world, listNewEventTypes, outcome } = setUpLedger([began], 101);
  expect(await run(again, world)).toMatchObject({ status: 'again' });
  expect(listNewEventTypes()).toEqual(['step-acting', 'step-noted']);
  expect(outcome()).toMatchObject({ refused: FAILOVER });
  await run(again, world);
  expect(listNewEventTypes()).toEqual(['step-acting', 'step-noted']);
});

test('a call that AWS only refuses still counts as refused after its progress is reported', async () => {
  const { world, listNewEventTypes } = setUpLedger([began], 101);
  await run(again, world);
  await run(again, { ...world, getNow_ms: () => Date.parse(timeAt(200)) });

  const state = (await requireOperation(world, OPERATION_ID)).steps.get('scale-out');
  expect(listNewEventTypes()).toEqual(['step-acting', 'step-noted', 'step-looked']);
  expect([state?.acts[0]?.refusedAt, state?.failedChange]).toEqual([timeAt(101), undefined]);
});

test('a call’s rejection is recorded again after a new approval', async () => {
  const data = { step: 'scale-out', act: FAILOVER, error: 'it had no effect until the approval was too old' } as const;
  const noted = { step: 'scale-out', note: { kind: 'recreation-waits' }, refused: FAILOVER } as const;
  const before = [
    ...tried,
    eventAt({ type: 'step-noted', by: 'step:scale-out', data: noted }, 102),
    eventAt({ type: 'step-refused', by: 'step:scale-out', data }, 103),
  ];
  const { world, listNewEventTypes, outcome } = setUpLedger(before, 104);
  await run(again, world);
  expect(listNewEventTypes()).toEqual(['step-acting', 'step-noted']);
  expect(outcome()).toMatchObject({ refused: FAILOVER });
});

test('a call that allows aborts between retries records a point of no return for each attempt', async () => {
  const note = { kind: 'recreation-waits' } as const;
  const free: Step<null, string> = {
    ...again,
    handleRefusal: () => ({ do: 'retry', note, allowsAbortUntilRetry: true }),
  };
  const { world, listNewEventTypes, aborts } = setUpLedger([began], 101);
  for (let nth = 0; nth < 2; nth += 1) await run(free, world);
  expect(performed).toHaveLength(2);
  expect(aborts()).toEqual(['no-return', 'no-return-withdrawn', 'no-return', 'no-return-withdrawn']);
  expect(listNewEventTypes()).toEqual(['step-acting', 'step-noted']);
});

test('an irreversible call that AWS accepted is never repeated, whatever is observed', async () => {
  const taken = eventAt(
    { type: 'step-accepted', by: 'step:scale-out', data: { step: 'scale-out', act: FAILOVER } },
    102,
  );
  const { world, listNewEventTypes } = setUpLedger([...tried, taken], 500);
  expect(await run(step(changes, undefined), world)).toMatchObject({ status: 'again' });
  expect([listNewEventTypes(), performed]).toEqual([[], []]);
});

test('a permanently rejected retry requests approval for the step’s alternative plan', async () => {
  const { plan, facts } = from;
  const gone: Step<null, string> = {
    ...step(changes, failing('InvalidStateFault', 400, 1)),
    handleRefusal: () => ({ do: 'ask', why: 'no', plan, facts, surelyHadNoEffect: true }),
  };
  const { world, listNewEventTypes } = setUpLedger(tried, 300);
  await run(gone, world);
  expect(listNewEventTypes()).toEqual(['step-refused', 'approval-asked']);
});

test('a step records the cancellation and pauses when AWS cancels a database move', async () => {
  const { world, listNewEventTypes } = setUpLedger(tried, 300);
  await run(step({ do: 'pause', why: 'AWS gave it up', cancelled: FAILOVER }, undefined), world);
  expect(listNewEventTypes()).toEqual(['step-cancelled', 'step-paused']);
});

/** The call was made, and its entry stands against an abort. */
const final = [
  began,
  eventAt(
    {
      type: 'step-acting',
      by: 'step:scale-out',
      data: { step: 'scale-out', act: FAILOVER, noReturn: true },
    },
    100,
  ),
];

test('a step continues when AWS cancels one database move and another is already approved', async () => {
  const { world, listNewEventTypes, aborts } = setUpLedger(final, 300);
  const gone: Decision<string> = { do: 'cancelled', cancelled: FAILOVER, why: 'AWS gave it up' };
  expect(await run(step(gone, undefined), world)).toMatchObject({ status: 'again' });
  expect(listNewEventTypes()).toEqual(['step-cancelled']);
  expect(aborts().at(-1)).toBe('no-return-withdrawn');
});

test('a paused step updates its reason when AWS cancels the database move', async () => {
  const data = { step: 'scale-out', why: 'stuck', deadline: timeAt(9_000), nonce: 'n' } as const;
  const paused = eventAt({ type: 'step-paused', by: 'step:scale-out', data }, 200);
  const looking = (decision: Decision<string>): Step<null, string> => ({
    ...step(decision, undefined),
    pollsWhilePaused: true,
  });
  for (const gone of [
    { do: 'cancelled', cancelled: FAILOVER, why: 'AWS gave it up' },
    { do: 'pause', cancelled: FAILOVER, why: 'AWS gave it up' },
  ] as const) {
    const { world, listNewEventTypes, aborts, outcome } = setUpLedger([...final, paused], 300);
    await run(looking(gone), world);
    expect(listNewEventTypes()).toEqual(['step-cancelled', 'step-paused']);
    expect(outcome()).toMatchObject({ why: expect.stringContaining(gone.why) });
    expect(aborts().at(-1)).toBe('no-return-withdrawn');
  }
  const { world, listNewEventTypes } = setUpLedger([...final, paused], 300);
  await run(looking({ do: 'pause', why: 'stuck as before' }), world);
  expect(listNewEventTypes()).toEqual([]);
});

describe('a paused step that keeps polling', () => {
  const paused = eventAt(
    {
      type: 'step-paused',
      by: 'step:scale-out',
      data: { step: 'scale-out', why: 'it hangs', deadline: timeAt(9_000), nonce: 'n' },
    },
    200,
  );
  const looking = (decision: Decision<string>): Step<null, string> => ({
    ...step(decision, undefined),
    pollsWhilePaused: true,
  });
  test('a paused step that keeps polling finishes once the problem is resolved', async () => {
    const { world, listNewEventTypes } = setUpLedger([...tried, paused], 300);
    const done = { do: 'done', outcome: 'done', detail: 'it is there' } as const;
    expect(await run(looking(done), world)).toMatchObject({ status: 'done' });
    expect(listNewEventTypes()).toEqual(['step-done']);
  });
  test('a paused step that keeps polling makes no changes', async () => {
    const { world, listNewEventTypes } = setUpLedger([...tried, paused], 300);
    expect(await run(looking(changes), world)).toMatchObject({ status: 'again' });
    expect([listNewEventTypes(), performed]).toEqual([[], []]);
  });
  test.each([
    ['nothing has happened', undefined, true],
    [
      'someone has chosen Skip',
      castVote('bo', 'skip', 299, buildPlanAndFacts('lost').plan, { step: 'scale-out' }).event,
      false,
    ],
    ['another run has replaced it', { ...paused.event, data: { ...paused.event.data, nonce: 'other' } }, false],
  ])('a new question replaces the old one only if that is still open: %s', async (_, meanwhile, isReplaced) => {
    const { world, outcome } = setUpLedger([...tried, paused], 300);
    const observe = async ({ operation }: StepContext): Promise<null> => {
      const stream = world.ledger[meanwhile?.type === 'vote' ? 'vote' : 'op'](operation.id);
      await world.ledger.append(stream, () => meanwhile as never);
      return null;
    };
    await run({ ...looking({ do: 'pause', why: 'run it again', replacesPause: true }), observe }, world);
    expect(JSON.stringify(outcome()).includes('run it again')).toBe(isReplaced);
  });
  test('a new question does not replace a pause that has another cause', async () => {
    const data = {
      step: 'scale-out',
      why: 'confirm it',
      deadline: timeAt(9_000),
      nonce: 'n',
      isQuestion: true,
    } as const;
    const { world, listNewEventTypes } = setUpLedger(
      [...tried, eventAt({ type: 'step-paused', by: 'step:scale-out', data }, 200)],
      300,
    );
    await run(looking({ do: 'pause', why: 'run it again', replacesPause: true }), world);
    expect(listNewEventTypes()).toEqual([]);
  });
  test('a paused step does not poll by default', async () => {
    const { world } = setUpLedger([...tried, paused], 300);
    const looked = vi.fn(async () => null);
    await run({ ...step(changes, undefined), observe: looked }, world);
    expect(looked).not.toHaveBeenCalled();
  });
});
