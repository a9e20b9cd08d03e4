import { RDSClient } from '@aws-sdk/client-rds';
import { afterEach, describe, expect, test, vi } from 'vitest';
import type { DatabasePlan } from '../../../../core/data/database-plan.ts';
import { MUSTER_IDENTITY } from '../../../../core/operation/armed.ts';
import type { Operation } from '../../../../core/operation/operation.ts';
import { toCallFailure } from '../../../../lambdas/base/errors.ts';
import type { StepContext } from '../../../../lambdas/runner/step.ts';
import { escalateIfCallFails } from '../../../../lambdas/steps/promote-database/failing-call.ts';
import { shouldOverrideStuckMove } from '../../../../lambdas/steps/promote-database/override.ts';
import { listPendingAbortEvents } from '../../../../lambdas/steps/promote-database/pending-abort.ts';
import { handlePromotionRefusal, isCallRetryDue } from '../../../../lambdas/steps/promote-database/refused.ts';
import { decidePromotion, promoteDatabase } from '../../../../lambdas/steps/promote-database/step.ts';
import { withdrawObsoleteQuestion } from '../../../../lambdas/steps/promote-database/withdrawal.ts';
import { DETACH, FAILOVER, SWITCHOVER } from '../../../core/acts.ts';
import {
  castVote,
  eventAt,
  foldEvents,
  HOME,
  HOME_CLUSTER,
  listRequestEvents,
  observedDatabase,
  timeAt,
} from '../../../core/fixture.ts';
import { ask, decide } from '../../../core/operation/rounds-fixture.ts';
import { clientError } from '../../aws.ts';
import { listDecidedActs, stepDone } from '../fixture.ts';
import { callAcceptedAt, FORCED_PROMOTE, PLANNED_PROMOTE, WRITER_AT_HOME, WRITER_IN_STANDBY } from '../promotion.ts';
import {
  asked,
  buildPromotionContext,
  databaseCalledAt,
  decided,
  type History,
  homeAnswered,
  noted,
  type Planned,
  refused,
} from '../promotion-events.ts';

const changePlan = (change: object): Planned['plan'] => ({
  ...FORCED_PROMOTE.plan,
  database: { ...FORCED_PROMOTE.plan.database, ...change },
});

const ACTION = { plan: FORCED_PROMOTE.plan.database as DatabasePlan };
const DETACH_PLAN = changePlan({ method: 'detach' });
const OFFER = asked(DETACH_PLAN, 280);
const FENCED = stepDone('fence', 95, 'done', { fence: 'unreachable' });
const ERROR = eventAt(
  {
    type: 'step-looked',
    by: 'muster',
    data: { step: 'promote-database', says: 'InternalFailure', isChangeFailing: true },
  },
  130,
);
const FAILING = [FENCED, databaseCalledAt(FAILOVER, 100), ERROR];
const SERVED = {
  users: [{ at: timeAt(300), canWrite: 'all', regions: [HOME], routedTo: [HOME], writer: HOME }],
} as const;

function createMoment(
  at_s: number,
  events: History,
  change: Partial<Operation> = {},
  from = FORCED_PROMOTE,
): StepContext {
  const context = buildPromotionContext(from, events, at_s);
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

  expect(
    listDecidedActs(decidePromotion(WRITER_IN_STANDBY, createMoment(130, [databaseCalledAt(act, 100)], { plan }))),
  ).toEqual([act]);
  expect(
    decidePromotion(
      WRITER_IN_STANDBY,
      createMoment(130, [databaseCalledAt(act, 100), callAcceptedAt(act, 101)], { plan }),
    ).do,
  ).toBe('done');
});

const ARMED = foldEvents(
  [...listRequestEvents(FORCED_PROMOTE.plan, FORCED_PROMOTE.facts), decide(1, 'approved', 70)],
  [castVote(MUSTER_IDENTITY, 'armed', 70, FORCED_PROMOTE.plan)],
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
  ['a detach follows Muster’s own failover', 'detach', [databaseCalledAt(FAILOVER, 100)], true],
  ['no detach follows a failover by hand', 'detach', [], false],
  [
    'an accepted detach is not repeated',
    'detach',
    [databaseCalledAt(FAILOVER, 100), databaseCalledAt(DETACH, 800), callAcceptedAt(DETACH, 801)],
    false,
  ],
  ['no switchover follows', 'switchover', [databaseCalledAt(FAILOVER, 100)], false],
  ['no second failover follows', 'failover', [databaseCalledAt(SWITCHOVER, 100)], false],
])('while RDS shows a failover, %s', (_, method, events, isCalled) => {
  const context = createMoment(900, events);
  const plan = { ...ACTION.plan, method };
  expect(
    shouldOverrideStuckMove(plan, observedDatabase({ status: 'failing-over' }), context.state?.acts[1], context),
  ).toBe(isCalled);
});

describe('a try without an answer keeps Abort closed', () => {
  test('for two minutes after its fallback was approved', () => {
    const events = [...FAILING, OFFER, decided('approved', 300)];
    expect([419, 420].map((at_s) => decidePromotion(WRITER_AT_HOME, createMoment(at_s, events)).do)).toEqual([
      'change',
      'cancelled',
    ]);
  });

  test('even if AWS refuses a later try while people vote', () => {
    const failure = toCallFailure(clientError('InvalidGlobalClusterStateFault'));
    const handle = (events: History) => handlePromotionRefusal(ACTION, failure, createMoment(300, [...events, OFFER]));

    expect(handle(FAILING)).not.toHaveProperty('allowsAbortUntilRetry');
    expect(handle([databaseCalledAt(FAILOVER, 100), refused(FAILOVER, 101)])).toHaveProperty('allowsAbortUntilRetry');
  });

  test('until this abort has had its own wait, whatever an earlier one had', () => {
    const pendingAbort = { identity: 'bo', slackUser: 'U0BO', reason: undefined, at: timeAt(600), clickId: 'c' };
    const context = createMoment(601, [...FAILING, noted({ kind: 'abort-pending', since: timeAt(290) }, 291)], {
      pendingAbort,
    });

    expect(decidePromotion(WRITER_AT_HOME, context).do).toBe('wait');
    expect(listPendingAbortEvents(context)).toMatchObject([{ data: { note: { since: timeAt(600) } } }]);
  });
});

describe('the offer of a fallback for a failing call', () => {
  test.each<[string, History, string | undefined]>([
    ['comes while home is lost', [], 'ask'],
    ['does not come once AWS has accepted a try', [callAcceptedAt(FAILOVER, 390)], undefined],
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
    const events = [databaseCalledAt(SWITCHOVER, 100), ERROR, asked(FORCED_PROMOTE.plan, 280)];
    const stoppedByMuster = { users: [{ ...SERVED.users[0], canWrite: 'none' }] } as const;

    expect(withdrawObsoleteQuestion(WRITER_AT_HOME, createMoment(310, [...FAILING, OFFER]))).toBeUndefined();
    expect(
      withdrawObsoleteQuestion(WRITER_AT_HOME, createMoment(310, events, stoppedByMuster, PLANNED_PROMOTE)),
    ).toMatchObject({
      closesRound: 2,
    });
  });

  test('even the last one is withdrawn once users stay served', () => {
    const events = [...FAILING, OFFER, decided('declined', 285), ask(3, 290, { plan: DETACH_PLAN }), homeAnswered(300)];
    expect(withdrawObsoleteQuestion(WRITER_AT_HOME, createMoment(450, events, SERVED))).toMatchObject({
      closesRound: 3,
    });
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
  const observation = { database: WRITER_AT_HOME, homeFence: undefined, blocker: { why: 'a backup runs' } };
  expect(promoteDatabase.decide(observation, createMoment(450, [...FAILING, homeAnswered(300)], SERVED))).toMatchObject(
    {
      changes: [{ whyUnapproved: expect.any(String) }],
    },
  );
});
