import { describe, expect, test } from 'vitest';
import type { EventType, NewEvent } from '../../../core/events/events.ts';
import { foldAbort } from '../../../core/operation/folds/abort.ts';
import { hashPlan } from '../../../core/plan/plan.ts';
import { promoteDatabase } from '../../../core/steps/promote-database/definition.ts';
import type { StepDependencies } from '../../../lambdas/runner/dependencies.ts';
import { tryPassNoReturn, withdrawRefusedCall } from '../../../lambdas/runner/no-return.ts';
import { applyPauseVerdict } from '../../../lambdas/runner/paused.ts';
import { recordRoundIfDecided } from '../../../lambdas/runner/round.ts';
import { runStep } from '../../../lambdas/runner/run.ts';
import type { Decision, Step } from '../../../lambdas/runner/step.ts';
import { finishStep, pauseStep, requireOperation } from '../../../lambdas/runner/step-events.ts';
import { move } from '../../core/acts.ts';
import { buildPlanAndFacts, castVote, hashText, listRequestEvents, OPERATION_ID, timeAt } from '../../core/fixture.ts';
import { clientError } from '../aws.ts';
import { createMemoryLedger, type MemoryLedger } from '../memory-ledger.ts';
import { accepted, by, CALL, ended, from, overNow, type Point, STEP, world } from './races-world.ts';

/**
 * What others write between two points of one round: each test names the point. The interleavings of abort and point of
 * no return are all played in run.abort-order.slow.test.ts; here is what the runner makes of one that is already there.
 */

/** Makes one change, and is done once it was accepted. */
function mover({ noReturn = true, ends }: { noReturn?: boolean; ends?: Error } = {}) {
  const called: string[] = [];
  const step: Step<null, string> = {
    definition: promoteDatabase,
    getTimeLimit_s: () => 3600,
    atLimit: 'pause',
    observe: async () => null,
    decide: (): Decision<string> =>
      called.length > 0 && ends === undefined
        ? { do: 'wait', why: 'it moves' }
        : { do: 'change', changes: [{ action: 'x', act: CALL, ...(noReturn ? { noReturn } : {}) }] },
    perform: async (action) => {
      called.push(action);
      if (ends !== undefined) throw ends;
    },
  };
  return { step, called };
}
const run = (step: Step<null, string>, of: StepDependencies) =>
  runStep(step, { operation: OPERATION_ID, step: STEP }, of);
/** Once, right after the step wrote down what it is about to do. */
const afterEntry = (write: (ledger: MemoryLedger) => void): Point => {
  let isDone = false;
  return (point, ledger, record) => {
    if (isDone || point !== 'appended' || record?.event.type !== 'step-acting') return;
    isDone = true;
    write(ledger);
  };
};

test.each([
  ['before', [false, true]],
  ['after', [true, false]],
])('a rejected call still blocks aborts if another invocation made the same call %s it', async (_, tries) => {
  const { of, aborts } = world(undefined, [by({ act: CALL, noReturn: true }, 'step-acting')]);
  const operation = await requireOperation(of, OPERATION_ID);
  const refused = () => withdrawRefusedCall(of, operation, STEP, CALL, 'it moves already', { isFirstTry: true });
  for (const isFirstTry of tries) await tryPassNoReturn(of, operation, STEP, CALL, 'called', { isFirstTry });
  expect(await refused()).toBe(false);
  expect(aborts()).toEqual(['no-return', 'no-return']);
});

describe('races between recording a call and making it', () => {
  test.each([true, false])('a recorded call is made when nothing intervenes (irreversible: %s)', async (noReturn) => {
    const { of, told } = world();
    const { step, called } = mover({ noReturn });
    await run(step, of);
    expect(called).toEqual(['x']);
    expect(told()).toEqual(noReturn ? ['step-acting', 'step-accepted'] : ['step-acting']);
  });

  test.each([true, false])(
    'an abort prevents a call that is recorded but not yet made (irreversible: %s)',
    async (noReturn) => {
      const { of, told, aborts } = world(afterEntry((ledger) => ledger.put(ledger.abort(OPERATION_ID), accepted)));
      const { step, called } = mover({ noReturn });
      expect(await run(step, of)).toMatchObject({ status: 'stop' });
      expect(called).toEqual([]);
      // The call was not made, so the abort holds and the record is withdrawn.
      expect(aborts()).toEqual(['abort-accepted']);
      expect(told()).toEqual(['step-acting', 'step-refused']);
      expect((await requireOperation(of, OPERATION_ID)).steps.get(STEP)?.acts).toEqual([]);
      expect((await requireOperation(of, OPERATION_ID)).noReturn).toBeUndefined();
    },
  );

  test.each([true, false])(
    'ending the operation prevents a call that is recorded but not yet made (irreversible: %s)',
    async (noReturn) => {
      const { of } = world(afterEntry((ledger) => ledger.put(ledger.op(OPERATION_ID), ended)));
      const { step, called } = mover({ noReturn });
      expect(await run(step, of)).toMatchObject({ status: 'stop' });
      expect(called).toEqual([]);
    },
  );

  test('a traffic change blocks aborts until it times out without effect', async () => {
    const step: Step<null, string> = {
      ...mover().step,
      decide: () => ({ do: 'change', changes: [{ action: 'x', act: CALL, closesAbort: true }] }),
      perform: () => Promise.reject(new Error('S3 does not answer')),
    };
    const first = world();
    await run(step, first.of);
    expect([first.told(), first.aborts()]).toEqual([['step-acting'], ['no-return']]);
    const late = world(undefined, [by({ act: CALL }, 'step-acting')]);
    late.ledger.put(late.ledger.abort(OPERATION_ID), by({ act: CALL, how: 'called' }, 'no-return'));
    await run({ ...step, getTimeLimit_s: () => 0 }, late.of);
    expect([late.told(), late.aborts()]).toEqual([
      ['step-noted', 'step-refused', 'step-paused'],
      ['no-return', 'no-return-withdrawn'],
    ]);
    expect((await requireOperation(late.of, OPERATION_ID)).noReturn).toBeUndefined();
  });

  test('an operation whose end is only partly recorded makes no irreversible call', async () => {
    const { of, aborts } = world(afterEntry((ledger) => ledger.put(ledger.abort(OPERATION_ID), overNow)));
    const { step, called } = mover();
    expect(await run(step, of)).toMatchObject({ status: 'stop' });
    expect([called, aborts()]).toEqual([[], ['no-return']]);
  });

  test('an abort that is written before the point of no return wins', async () => {
    let isDone = false;
    const { of, aborts } = world((point, ledger) => {
      // The next append is the point of no return: everything before it was read.
      if (
        isDone ||
        point !== 'append' ||
        ledger.streams.get(ledger.op(OPERATION_ID))?.at(-1)?.event.type !== 'step-acting'
      )
        return;
      isDone = true;
      ledger.put(ledger.abort(OPERATION_ID), accepted);
    });
    const { step, called } = mover();
    expect(await run(step, of)).toMatchObject({ status: 'stop' });
    expect([isDone, called, aborts()]).toEqual([true, [], ['abort-accepted']]);
  });

  test('an abort prevents both of two concurrent irreversible changes', async () => {
    const { of } = world(afterEntry((ledger) => ledger.put(ledger.abort(OPERATION_ID), accepted)));
    const { step, called } = mover();
    const both: Step<null, string> = {
      ...step,
      decide: () => ({
        do: 'change',
        changes: ['x', 'y'].map((action) => ({ action, act: move('failover', action), noReturn: true })),
      }),
    };
    expect(await run(both, of)).toMatchObject({ status: 'stop' });
    expect(called).toEqual([]);
  });
});

describe('a refused call', () => {
  const refused = () => mover({ ends: clientError('InvalidParameterValue') });
  const open = ({ ledger }: Pick<ReturnType<typeof world>, 'ledger'>) =>
    foldAbort((ledger.streams.get(ledger.abort(OPERATION_ID)) ?? []).map(({ event }) => event)).standingNoReturns.map(
      ({ act }) => act,
    );

  test('a call is retried without pausing when AWS is only busy', async () => {
    const of = world();
    const { step, called } = mover({ ends: clientError('ScalingActivityInProgressFault') });
    expect(await run(step, of.of)).toMatchObject({ status: 'again' });
    await run(step, of.of);
    expect([called.length, of.told(), open(of)]).toEqual([2, ['step-acting'], [CALL]]);
  });
  test('an abort is possible again after AWS rejects a call’s only attempt', async () => {
    const of = world();
    await run(refused().step, of.of);
    expect([of.told(), of.aborts(), open(of)]).toEqual([
      ['step-acting', 'step-refused', 'step-paused'],
      ['no-return', 'no-return-withdrawn'],
      [],
    ]);
  });
  test('a rejected call still blocks aborts if AWS accepted it from another invocation', async () => {
    const of = world(
      afterEntry((ledger) => {
        ledger.put(ledger.op(OPERATION_ID), by({ act: CALL, noReturn: true }, 'step-acting'));
        ledger.put(ledger.abort(OPERATION_ID), by({ act: CALL, how: 'called' }, 'no-return'));
        ledger.put(ledger.op(OPERATION_ID), by({ act: CALL }, 'step-accepted'));
      }),
    );
    await run(refused().step, of.of);
    expect(of.aborts()).toEqual(['no-return', 'no-return']);
    expect(open(of)).toEqual([CALL]);
    expect(of.told()).not.toContain('step-refused');
    expect((await requireOperation(of.of, OPERATION_ID)).noReturn).toMatchObject({ act: CALL });
  });
  test('a rejected call does not withdraw a different call’s point of no return', async () => {
    const other = 'switchover of shop';
    const of = world(undefined, [
      by({ act: other, noReturn: true }, 'step-acting'),
      by({ act: other }, 'step-accepted'),
    ]);
    of.ledger.put(of.ledger.abort(OPERATION_ID), by({ act: other, how: 'called' }, 'no-return'));
    await run(refused().step, of.of);
    expect(open(of)).toEqual([other]);
  });
  test('a rejected call still blocks aborts if it was attempted before', async () => {
    const of = world(undefined, [by({ act: CALL, noReturn: true }, 'step-acting')]);
    of.ledger.put(of.ledger.abort(OPERATION_ID), by({ act: CALL, how: 'called' }, 'no-return'));
    await run(refused().step, of.of);
    expect([of.told(), open(of)]).toEqual([['step-paused'], [CALL]]);
  });
  test.each([2, 3])('a rejected call still blocks aborts if the SDK made %i attempts', async (attempts) => {
    const of = world();
    await run(mover({ ends: clientError('InvalidParameterValue', attempts) }).step, of.of);
    expect([of.told(), open(of)]).toEqual([['step-acting'], [CALL]]);
  });
});

describe('repeated approval rounds', () => {
  const ask = (plan = from.plan): Step<null, string> => ({
    ...mover().step,
    decide: () => ({ do: 'ask', why: 'another plan', plan, facts: from.facts }),
  });
  const hash = hashPlan(from.plan, hashText);
  const round = (nth: number, more: object = {}): NewEvent[] => [
    {
      type: 'approval-asked',
      by: 'muster',
      data: { round: nth, planHash: hash, deadline: timeAt(9_000), why: 'again', ...more, nonce: 'n' },
    },
    {
      type: 'approval-decided',
      by: 'muster',
      data: { round: nth, decision: 'approved', by: ['ana', 'bo'], votes: { seq: 0, mac: '' } },
    },
  ];
  const votes = ({ ledger }: ReturnType<typeof world>, ...rounds: number[]) => {
    for (const nth of rounds)
      for (const who of ['ana', 'bo'])
        ledger.put(ledger.vote(OPERATION_ID), castVote(who, 'approve', 61 + nth, from.plan, { round: nth }).event);
  };
  const asked = (of: ReturnType<typeof world>) =>
    (of.ledger.streams.get(of.ledger.op(OPERATION_ID)) ?? []).flatMap(({ event }) =>
      event.type === 'approval-asked' ? [event.data.round] : [],
    );

  test('a step fails instead of requesting a fourth approval round', async () => {
    const third = world(undefined, round(2));
    votes(third, 2);
    await run(ask(), third.of);
    expect(asked(third)).toEqual([1, 2, 3]);
    const fourth = world(undefined, [...round(2), ...round(3)]);
    votes(fourth, 2, 3);
    expect(await run(ask(), fourth.of)).toMatchObject({ status: 'stop' });
    expect([asked(fourth), fourth.told()]).toEqual([[1, 2, 3], ['step-done']]);
    expect((await requireOperation(fourth.of, OPERATION_ID)).steps.get(STEP)).toMatchObject({
      outcome: 'failed',
    });
  });
  test('a request that turns a forced move into a planned one gives home’s recovery as its reason', async () => {
    const decide = () => ({ do: 'ask', why: 'more writes may be lost', ...buildPlanAndFacts('healthy') }) as const;
    const { of } = world();
    await run({ ...ask(), decide }, of);
    expect((await requireOperation(of, OPERATION_ID)).rounds.at(-1)?.why).toMatch(/^us-east-1 [\w ]+ again$/);
  });
  test('renewing a stale approval does not count towards the limit of three rounds', async () => {
    const of = world(undefined, [...round(2, { isRenewal: true }), ...round(3)]);
    votes(of, 2, 3);
    await run(ask(), of.of);
    expect(asked(of)).toEqual([1, 2, 3, 4]);
  });
  test('two concurrent invocations of a step open only one approval round', async () => {
    let isDone = false;
    const [other] = round(2);
    const of = world((point, ledger) => {
      if (isDone || point !== 'append' || other === undefined) return;
      isDone = true;
      ledger.put(ledger.op(OPERATION_ID), other);
    });
    await run(ask(), of.of);
    expect([isDone, asked(of)]).toEqual([true, [1, 2]]);
  });
  test('a step stops if its plan does not match the approved hash', async () => {
    const other = { ...from.plan, maxLoss_s: 9_999 };
    const of = world(undefined, [
      {
        type: 'approval-asked',
        by: 'muster',
        data: {
          round: 2,
          planHash: hash,
          deadline: timeAt(9_000),
          why: 'x',
          plan: other,
          facts: from.facts,
          nonce: 'n',
        },
      },
      ...round(2).slice(1),
    ]);
    votes(of, 2);
    const { step, called } = mover();
    let looked = 0;
    const looking: Step<null, string> = {
      ...step,
      observe: async () => {
        looked += 1;
        return null;
      },
    };
    expect(await run(looking, of.of)).toMatchObject({ status: 'stop' });
    expect([called, looked, of.told()]).toEqual([[], 0, []]);
  });
});

describe('concurrent writes of decisions, results and pauses', () => {
  /** Another invocation writes the same event just before. */
  const first = (write: (ledger: MemoryLedger) => void): Point => {
    let isDone = false;
    return (point, ledger) => {
      if (isDone || point !== 'append') return;
      isDone = true;
      write(ledger);
    };
  };
  const count = ({ ledger }: ReturnType<typeof world>, type: EventType) =>
    (ledger.streams.get(ledger.op(OPERATION_ID)) ?? []).filter(({ event }) => event.type === type).length;

  test('a step’s result is recorded only once when two invocations race', async () => {
    const done = by({ outcome: 'done', detail: 'by another' }, 'step-done');
    const of = world(first((ledger) => ledger.put(ledger.op(OPERATION_ID), done)));
    await finishStep(of.of, await requireOperation(of.of, OPERATION_ID), STEP, 'failed', 'by me');
    expect(count(of, 'step-done')).toBe(1);
    expect((await requireOperation(of.of, OPERATION_ID)).steps.get(STEP)?.outcome).toBe('done');
  });
  test('an approval decision is recorded only once, and never after the operation has ended', async () => {
    const ledger: MemoryLedger = createMemoryLedger({ now: () => timeAt(70) });
    const of = world().of;
    const fresh = async (other: NewEvent | undefined) => {
      ledger.streams.clear();
      for (const { event } of listRequestEvents(from.plan, from.facts)) ledger.put(ledger.op(OPERATION_ID), event);
      ledger.put(ledger.vote(OPERATION_ID), castVote('bo', 'approve', 59, from.plan).event);
      const operation = await requireOperation({ ...of, ledger }, OPERATION_ID);
      if (other !== undefined) ledger.put(ledger.op(OPERATION_ID), other);
      await recordRoundIfDecided({ ...of, ledger }, operation);
      return (ledger.streams.get(ledger.op(OPERATION_ID)) ?? []).slice(3).map(({ event }) => event.type);
    };
    expect(await fresh(undefined)).toEqual(['approval-decided']);
    expect(
      await fresh({
        type: 'approval-decided',
        by: 'muster',
        data: { round: 1, decision: 'declined', by: ['chen'], votes: { seq: 0, mac: '' } },
      }),
    ).toEqual(['approval-decided']);
    expect(await fresh(ended)).toEqual(['operation-ended']);
  });

  const pausedNow = async (more: readonly NewEvent[] = []) => {
    const of = world(undefined, more);
    await pauseStep(of.of, await requireOperation(of.of, OPERATION_ID), STEP, 'why', Date.parse(timeAt(120)));
    return of;
  };
  test('a pause is recorded with a four-hour deadline and a nonce', async () => {
    const of = await pausedNow();
    expect(of.ledger.streams.get(of.ledger.op(OPERATION_ID))?.at(-1)?.event.data).toEqual({
      step: STEP,
      why: 'why',
      deadline: timeAt(120 + 14_400),
      nonce: 'n0nce',
    });
  });
  test.each(['retry', 'skip'] as const)('applying the `%s` decision twice ends a pause only once', async (choice) => {
    const of = await pausedNow();
    const operation = await requireOperation(of.of, OPERATION_ID);
    const pressed = { ...castVote('bo', choice, 130, from.plan).event.data, at: timeAt(130), reason: 'sure' };
    const verdict = { do: 'resume', choice, vote: pressed } as unknown as Parameters<typeof applyPauseVerdict>[0];
    await applyPauseVerdict(verdict, of.of, operation, STEP);
    await applyPauseVerdict(verdict, of.of, operation, STEP);
    // One event each: between two another invocation would run what is skipped.
    expect([count(of, 'step-resumed'), count(of, 'step-done')]).toEqual(choice === 'skip' ? [0, 1] : [1, 0]);
  });
  test('a step that another invocation has ended does not pause', async () => {
    const of = await pausedNow([by({ outcome: 'done', detail: 'there' }, 'step-done')]);
    expect(count(of, 'step-paused')).toBe(0);
  });
  test('a decision about an earlier pause does not skip a step that has paused again', async () => {
    const of = await pausedNow();
    const operation = await requireOperation(of.of, OPERATION_ID);
    of.ledger.put(of.ledger.op(OPERATION_ID), by({ choice: 'retry', by: 'bo' }, 'step-resumed'));
    of.ledger.put(
      of.ledger.op(OPERATION_ID),
      by({ why: 'another', deadline: timeAt(15_000), nonce: 'another' }, 'step-paused'),
    );
    const pressed = { ...castVote('bo', 'skip', 130, from.plan).event.data, at: timeAt(130) };
    await applyPauseVerdict(
      { do: 'resume', choice: 'skip', vote: pressed } as unknown as Parameters<typeof applyPauseVerdict>[0],
      of.of,
      operation,
      STEP,
    );
    expect([count(of, 'step-resumed'), count(of, 'step-done')]).toEqual([1, 0]);
  });
});
