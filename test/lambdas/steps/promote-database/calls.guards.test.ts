import { RDSClient } from '@aws-sdk/client-rds';
import { afterEach, describe, expect, test, vi } from 'vitest';
import type { DatabasePlan } from '../../../../core/data/database-plan.ts';
import { MUSTER_IDENTITY } from '../../../../core/engine/approvals/armed.ts';
import type { Operation } from '../../../../core/engine/operation.ts';
import { toCallFailure } from '../../../../lambdas/base/errors.ts';
import type { StepContext } from '../../../../lambdas/engine/runner/step.ts';
import { escalateIfCallFails } from '../../../../lambdas/steps/promote-database/failing-call.ts';
import { shouldOverrideStuckMove } from '../../../../lambdas/steps/promote-database/override.ts';
import { listPendingAbortEvents } from '../../../../lambdas/steps/promote-database/pending-abort.ts';
import { handlePromotionRefusal, isCallRetryDue } from '../../../../lambdas/steps/promote-database/refused.ts';
import { decidePromotion, promoteDatabase } from '../../../../lambdas/steps/promote-database/step.ts';
import { withdrawObsoleteQuestion } from '../../../../lambdas/steps/promote-database/withdrawal.ts';
import { DETACH, FAILOVER, SWITCHOVER } from '../../../core/acts.ts';
import { ask, decide } from '../../../core/engine/rounds-fixture.ts';
import { database, fold, HOME, HOME_CLUSTER, later, opening, timed, vote } from '../../../core/fixture.ts';
import { no } from '../../aws.ts';
import { actsIn, ended } from '../fixture.ts';
import { accepted, before, healthy, lost, moved } from '../promotion.ts';
import {
  asked,
  called,
  createContext,
  decided,
  type History,
  homeAnswered,
  noted,
  type Planned,
  refused,
} from '../promotion-events.ts';

const changePlan = (change: object): Planned['plan'] => ({
  ...lost.plan,
  database: { ...lost.plan.database, ...change },
});

const ACTION = { plan: lost.plan.database as DatabasePlan };
const DETACH_PLAN = changePlan({ method: 'detach' });
const OFFER = asked(DETACH_PLAN, 280);
const FENCED = ended('fence', 95, 'done', { fence: 'unreachable' });
const ERROR = timed(
  {
    type: 'step-looked',
    by: 'muster',
    data: { step: 'promote-database', says: 'InternalFailure', isChangeFailing: true },
  },
  130,
);
const FAILING = [FENCED, called(FAILOVER, 100), ERROR];
const SERVED = {
  users: [{ at: later(300), canWrite: 'all', regions: [HOME], routedTo: [HOME], writer: HOME }],
} as const;

function createMoment(at_s: number, events: History, change: Partial<Operation> = {}, from = lost): StepContext {
  const context = createContext(from, events, at_s);
  return { ...context, operation: { ...context.operation, ...change } };
}

afterEach(() => vi.restoreAllMocks());

test('the database that people give up is tagged as stale before the step ends', () => {
  const plan = changePlan({
    method: 'adopt',
    writerArn: HOME_CLUSTER,
    choice: { kept: 'shop-usw2', givenUp: 'shop-use1' },
  });
  const act = { kind: 'mark-stale', database: HOME_CLUSTER } as const;

  expect(actsIn(decidePromotion(moved, createMoment(130, [called(act, 100)], { plan })))).toEqual([act]);
  expect(decidePromotion(moved, createMoment(130, [called(act, 100), accepted(act, 101)], { plan })).do).toBe('done');
});

const ARMED = fold(
  [...opening(lost.plan, lost.facts), decide(1, 'approved', 70)],
  [vote(MUSTER_IDENTITY, 'armed', 70, lost.plan)],
);

test.each([
  ['people have approved it', createMoment(100, []), 6],
  ['Muster has approved it, and must check home before each try', createMoment(100, [], ARMED), 1],
  ['people vote on its fallback', createMoment(300, [OFFER]), 1],
  ['people may abort it', createMoment(300, FAILING), 1],
])('the SDK repeats a call only if no decision can come between: %s', async (_, context, count) => {
  const send = vi.spyOn(RDSClient.prototype, 'send').mockImplementation(async () => ({}));
  await promoteDatabase.perform(ACTION, context);

  const strategy = await (send.mock.contexts[0] as RDSClient).config.retryStrategy();
  expect(await (strategy as unknown as { maxAttempts(): Promise<number> }).maxAttempts()).toBe(count);
});

test.each<[string, DatabasePlan['method'], History, boolean]>([
  ['a detach follows Muster’s own failover', 'detach', [called(FAILOVER, 100)], true],
  ['no detach follows a failover by hand', 'detach', [], false],
  [
    'an accepted detach is not repeated',
    'detach',
    [called(FAILOVER, 100), called(DETACH, 800), accepted(DETACH, 801)],
    false,
  ],
  ['no switchover follows', 'switchover', [called(FAILOVER, 100)], false],
  ['no second failover follows', 'failover', [called(SWITCHOVER, 100)], false],
])('while RDS shows a failover, %s', (_, method, events, isCalled) => {
  const context = createMoment(900, events);
  const plan = { ...ACTION.plan, method };
  expect(shouldOverrideStuckMove(plan, database({ status: 'failing-over' }), context.state?.acts[1], context)).toBe(
    isCalled,
  );
});

describe('a try without an answer keeps Abort closed', () => {
  test('for two minutes after its fallback was approved', () => {
    const events = [...FAILING, OFFER, decided('approved', 300)];
    expect([419, 420].map((at_s) => decidePromotion(before, createMoment(at_s, events)).do)).toEqual([
      'change',
      'cancelled',
    ]);
  });

  test('even if AWS refuses a later try while people vote', () => {
    const failure = toCallFailure(no('InvalidGlobalClusterStateFault'));
    const handle = (events: History) => handlePromotionRefusal(ACTION, failure, createMoment(300, [...events, OFFER]));

    expect(handle(FAILING)).not.toHaveProperty('allowsAbortUntilRetry');
    expect(handle([called(FAILOVER, 100), refused(FAILOVER, 101)])).toHaveProperty('allowsAbortUntilRetry');
  });

  test('until this abort has had its own wait, whatever an earlier one had', () => {
    const pendingAbort = { identity: 'bo', slackUser: 'U0BO', reason: undefined, at: later(600), clickId: 'c' };
    const context = createMoment(601, [...FAILING, noted({ kind: 'abort-pending', since: later(290) }, 291)], {
      pendingAbort,
    });

    expect(decidePromotion(before, context).do).toBe('wait');
    expect(listPendingAbortEvents(context)).toMatchObject([{ data: { note: { since: later(600) } } }]);
  });
});

describe('the offer of a fallback for a failing call', () => {
  test.each<[string, History, string | undefined]>([
    ['comes while home is lost', [], 'ask'],
    ['does not come once AWS has accepted a try', [accepted(FAILOVER, 390)], undefined],
    [
      'does not come right after a renewed approval',
      [ask(2, 280, { isRenewal: true }), decided('approved', 300)],
      undefined,
    ],
    ['does not replace an open question', [OFFER], undefined],
    ['does not come again right after a decline', [OFFER, decided('declined', 300)], undefined],
  ])('it %s', (_, events, expected) => {
    expect(escalateIfCallFails(createMoment(400, [...FAILING, ...events]))?.do).toBe(expected);
  });

  test('it is withdrawn if an abort can help', () => {
    const events = [called(SWITCHOVER, 100), ERROR, asked(lost.plan, 280)];
    const stoppedByMuster = { users: [{ ...SERVED.users[0], canWrite: 'none' }] } as const;

    expect(withdrawObsoleteQuestion(before, createMoment(310, [...FAILING, OFFER]))).toBeUndefined();
    expect(withdrawObsoleteQuestion(before, createMoment(310, events, stoppedByMuster, healthy))).toMatchObject({
      closesRound: 2,
    });
  });

  test('even the last one is withdrawn once users stay served', () => {
    const events = [...FAILING, OFFER, decided('declined', 285), ask(3, 290, { plan: DETACH_PLAN }), homeAnswered(300)];
    expect(withdrawObsoleteQuestion(before, createMoment(450, events, SERVED))).toMatchObject({ closesRound: 3 });
  });

  test('the tries go on during an offer, but not during a renewal', () => {
    const questions = [OFFER, asked(DETACH_PLAN, 280, { isRenewal: true })];
    expect(questions.map((question) => isCallRetryDue(createMoment(310, [...FAILING, question])))).toEqual([
      true,
      false,
    ]);
  });
});

test('nothing delays the end of the approval once users stay served', () => {
  const observation = { database: before, homeFence: undefined, blocker: { why: 'a backup runs' } };
  expect(promoteDatabase.decide(observation, createMoment(450, [...FAILING, homeAnswered(300)], SERVED))).toMatchObject(
    {
      changes: [{ whyUnapproved: expect.any(String) }],
    },
  );
});
