import { afterEach, describe, expect, test } from 'vitest';
import type { StepId } from '../../../core/base/step-rules.ts';
import type { EventData } from '../../../core/events/events.ts';
import { type Attempt, createStepContext } from '../../../lambdas/runner/attempt.ts';
import { observeAndDecide } from '../../../lambdas/runner/observe.ts';
import { applyPauseVerdict, endPause, replacePause, withdrawGatePause } from '../../../lambdas/runner/paused.ts';
import { appendUnlessEnded, finishStep, pauseStep, requireOperation } from '../../../lambdas/runner/step-events.ts';
import { FAILOVER } from '../../core/acts.ts';
import {
  approvedOperation,
  castVote,
  eventAt,
  getShop,
  HOME,
  listRequestEvents,
  OPERATION_ID,
  STANDBY,
  timeAt,
} from '../../core/fixture.ts';
import type { Timed } from '../../core/operation/rounds-fixture.ts';
import { operationEnded } from '../reconciler/operations.ts';
import { stepDone } from '../steps/fixture.ts';
import { callAcceptedAt, databaseObservedAt, PLANNED_PROMOTE } from '../steps/promotion.ts';
import { databaseCalledAt } from '../steps/promotion-events.ts';
import { began, changes, clearPerformed, from, performed, run, step } from './one-change.ts';
import { setUpLedger } from './set-up-ledger.ts';

type PauseData = Partial<EventData['step-paused']>;

const STEP = step(changes, undefined);
const APPROVAL = castVote('bo', 'approve', 59, from.plan);

afterEach(clearPerformed);

const pause = (change: PauseData = {}, at_s = 200): Timed =>
  eventAt(
    {
      type: 'step-paused',
      by: 'muster',
      data: { step: 'scale-out', why: '', deadline: timeAt(9_000), nonce: 'n', ...change },
    },
    at_s,
  );

describe('holds', () => {
  const MOVED = [databaseCalledAt(FAILOVER, 110), stepDone('promote-database', 150)];

  test('a move pauses without a call once a deploy has lowered the mode', async () => {
    const { world, listNewEventTypes } = setUpLedger([began], 300);
    await run(STEP, {
      ...world,
      config: { ...world.config, applications: { shop: { ...getShop(), mode: 'observe' } } },
    });
    expect([listNewEventTypes(), performed]).toEqual([['step-paused'], []]);
  });

  test('Abort opens again when the writer is back in the old region', async () => {
    const { world, aborts } = setUpLedger([began, ...MOVED, databaseObservedAt(HOME, 'settled', 250)], 300);
    await run(STEP, world);
    expect([aborts(), performed]).toEqual([['no-return', 'no-return-withdrawn'], []]);
  });

  test('Abort stays closed during another hold', async () => {
    const checked = eventAt(
      { type: 'interruption-checked', by: 'muster', data: { observedAt: timeAt(985), sign: 'DNS leads home' } },
      990,
    );
    const { world, listNewEventTypes, aborts } = setUpLedger(
      [stepDone('preflight', 70), began, ...MOVED, checked],
      1_000,
    );
    await run(STEP, world);
    expect([listNewEventTypes(), aborts()]).toEqual([['step-paused'], ['no-return']]);
  });

  test('a step after verify ends without a call if the writer is back', async () => {
    const { world, outcome } = setUpLedger(
      [began, ...MOVED, stepDone('verify', 200), databaseObservedAt(HOME, 'settled', 250)],
      300,
    );
    await run(STEP, world);
    expect([outcome(), performed]).toMatchObject([{ outcome: 'unconfirmed' }, []]);
  });
});

describe('a decision about a pause', () => {
  async function applyChoice(
    choice: 'retry' | 'skip',
    id: StepId,
    flags: PauseData,
    now_s = 300,
  ): Promise<readonly string[]> {
    const { world, listNewEventTypes } = setUpLedger(
      [pause({ step: id, ...flags })],
      now_s,
      [],
      listRequestEvents(PLANNED_PROMOTE.plan, PLANNED_PROMOTE.facts),
    );
    const decision = {
      identity: 'bo',
      slackUser: 'U0BO',
      choice,
      at: timeAt(290),
      reason: '',
      step: id,
      pausedAt: timeAt(200),
    };
    await applyPauseVerdict(
      { do: 'resume', choice, vote: decision },
      world,
      await requireOperation(world, OPERATION_ID),
      id,
    );
    return listNewEventTypes();
  }

  test.each<[StepId, PauseData, string]>([
    ['promote-database', { isGate: true }, 'step-resumed'],
    ['promote-database', { isOfWave: true }, 'wave-released'],
    ['preflight', { waitsFor: 'route53-api' }, 'step-resumed'],
  ])('Skip of %s with %j ends only the wait, and the step still runs', async (id, flags, type) => {
    expect(await applyChoice('skip', id, flags)).toEqual([type]);
  });

  test('people are asked again if Muster stood still after their Retry', async () => {
    expect(await applyChoice('retry', 'scale-out', { isAfterInterruption: true })).toEqual(['step-resumed']);
    expect(await applyChoice('retry', 'scale-out', { isAfterInterruption: true }, 1_200)).toEqual(['step-paused']);
  });
});

describe('the ledger changes while a step observes', () => {
  /** Returns an attempt that has read only the pause, and a ledger that has gone on since. */
  function createRace(events: readonly Timed[], votes: readonly Timed[] = []) {
    const { world: deps, listNewEventTypes } = setUpLedger([began, pause(), ...events], 300, [APPROVAL, ...votes]);
    const attempt: Attempt = {
      step: { ...STEP, findPauseWithdrawal: async () => stepDone('scale-out', 300).event },
      input: { operation: OPERATION_ID, step: 'scale-out' },
      deps,
      operation: approvedOperation([began, pause()]),
      now_ms: deps.getNow_ms(),
    };
    return { attempt, context: createStepContext(attempt, getShop()), listNewEventTypes };
  }

  test.each<[string, typeof withdrawGatePause]>([
    ['a resumption', (attempt) => endPause(attempt)],
    ['a withdrawal at the gate', withdrawGatePause],
  ])('%s ends only the pause that it has checked', async (_, endIt) => {
    const races = [createRace([]), createRace([pause({}, 299)])];
    for (const { attempt, context } of races) await endIt(attempt, context);
    expect(races.map(({ listNewEventTypes }) => listNewEventTypes().length)).toEqual([1, 0]);
  });

  test('a pause does not end by itself once a person has chosen Skip', async () => {
    const { attempt, listNewEventTypes } = createRace(
      [],
      [castVote('bo', 'skip', 299, from.plan, { step: 'scale-out' })],
    );
    await endPause(attempt);
    expect(listNewEventTypes()).toEqual([]);
  });

  test('a step that sees the writer move stops if an abort came first', async () => {
    const { attempt, context } = createRace([], [castVote('bo', 'abort', 299, from.plan)]);
    const observer = { ...STEP, listEventsToRecord: () => [databaseObservedAt(STANDBY, 'settled', 300).event] };
    expect((await observeAndDecide({ ...attempt, step: observer }, context)).decision).toEqual({ do: 'stop' });
  });

  test('an operation that has ended records only AWS’s answers', async () => {
    const { attempt, listNewEventTypes } = createRace([operationEnded('aborted', 299)]);
    const { deps, operation, now_ms } = attempt;

    await replacePause(attempt, 'another question');
    await pauseStep(deps, operation, 'scale-out', 'another question', now_ms);
    await finishStep(deps, operation, 'scale-out', 'done', '');
    for (const { event } of [databaseCalledAt(FAILOVER, 300), callAcceptedAt(FAILOVER, 300)])
      await appendUnlessEnded(deps, operation, event);
    expect(listNewEventTypes()).toEqual(['step-accepted']);
  });
});
