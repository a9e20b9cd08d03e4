import { expect, test } from 'vitest';
import { known, unknown } from '../../../../core/base/observed.ts';
import type { DatabasePlan } from '../../../../core/data/database-plan.ts';
import { predictStateAfterAbort } from '../../../../core/operation/after-abort.ts';
import { isHomeNeededToServe } from '../../../../core/operation/intent.ts';
import type { Operation } from '../../../../core/operation/operation.ts';
import { findExcessLossAtCall } from '../../../../core/steps/promote-database/loss-at-call.ts';
import { toCallFailure } from '../../../../lambdas/base/errors.ts';
import { decideIfCallObstructed } from '../../../../lambdas/steps/promote-database/last-writes.ts';
import { handlePromotionRefusal } from '../../../../lambdas/steps/promote-database/refused.ts';
import { decidePromotion } from '../../../../lambdas/steps/promote-database/step.ts';
import { DETACH, FAILOVER, SWITCHOVER } from '../../../core/acts.ts';
import { approvedOperation, eventAt, HOME, observedDatabase, timeAt } from '../../../core/fixture.ts';
import { clientError } from '../../aws.ts';
import { listDecidedActs, stepDone } from '../fixture.ts';
import {
  databaseObservedAt,
  FORCED_PROMOTE,
  PLANNED_PROMOTE,
  WRITER_AT_HOME,
  WRITER_IN_STANDBY,
} from '../promotion.ts';
import {
  asked,
  buildPromotionContext,
  databaseCalledAt,
  decided,
  type History,
  homeAnswered,
  noted,
  refused,
} from '../promotion-events.ts';

const [step, by] = ['promote-database', 'step:promote-database'] as const;
const FENCED = stepDone('fence', 95, 'done', { fence: 'fenced' });
const ERROR = eventAt({ type: 'step-looked', by, data: { step, says: 'InternalFailure', isChangeFailing: true } }, 130);
const STALL = eventAt(
  { type: 'step-paused', by, data: { step, why: '', deadline: timeAt(9000), nonce: 'n', isStalled: true } },
  280,
);
const CALLED = [FENCED, databaseCalledAt(FAILOVER, 100)];
const FAILING = [...CALLED, ERROR];
const GIVEN_UP = noted({ kind: 'call-given-up' }, 420);
const DETACH_PLAN = {
  ...FORCED_PROMOTE.plan,
  database: { ...FORCED_PROMOTE.plan.database, method: 'detach' } as DatabasePlan,
};
const DETACH_APPROVED = [asked(DETACH_PLAN, 280), decided('approved', 300)];
const SERVED = { at: timeAt(600), canWrite: 'all', regions: [HOME], routedTo: [HOME], writer: HOME } as const;

function createMoment(at_s: number, events: History, change: Partial<Operation> = {}) {
  const context = buildPromotionContext(FORCED_PROMOTE, events, at_s);
  const noReturn = { how: 'called', act: FAILOVER, at: timeAt(100) } as const;
  return { ...context, operation: { ...context.operation, noReturn, standingNoReturns: [noReturn], ...change } };
}

test.each<[string, History]>([
  ['a refusal and errors', [...CALLED, refused(FAILOVER, 101), ERROR]],
  ['those, while people vote', [...CALLED, refused(FAILOVER, 101), ERROR, asked(DETACH_PLAN, 280)]],
  ['a try without any record of its answer', CALLED],
])('a refusal after %s withdraws nothing', (_, events) => {
  const failure = toCallFailure(clientError('InvalidGlobalClusterStateFault'));
  const handling = handlePromotionRefusal(
    { plan: FORCED_PROMOTE.plan.database as DatabasePlan },
    failure,
    createMoment(900, events),
  );

  expect(handling).toEqual({ do: 'retry', note: expect.anything() });
});

test('a repeated detach that finds the cluster gone waits for RDS to show that', () => {
  const failure = { kind: 'refused', code: 'InvalidParameterValue', text: 'is not found in global cluster' } as const;
  const context = createMoment(400, [...DETACH_APPROVED, databaseCalledAt(DETACH, 340)]);

  expect(handlePromotionRefusal({ plan: DETACH_PLAN.database }, failure, context)?.do).toBe('retry');
});

test.each([
  ['healthy', 'unknown', true],
  ['healthy', 'none', false],
  ['impaired', 'unknown', false],
] as const)('home is %s and %s can write, so Abort comes before a lossy offer: %s', (verdict, canWrite, expected) => {
  const facts = { ...PLANNED_PROMOTE.facts, verdict, users: { ...SERVED, at: timeAt(0), canWrite } };
  expect(predictStateAfterAbort(approvedOperation([], { ...PLANNED_PROMOTE, facts })) === 'served').toBe(expected);
});

test.each<[History, string]>([
  [FAILING, 'pause'],
  [[...FAILING, STALL], 'wait'],
])('neither a failed read nor other clients replace a stall: %#', (events, expected) => {
  const context = createMoment(1000, events, { users: [{ ...SERVED, canWrite: 'none' }] });
  const decisions = [unknown('silent'), known([{ value: 2, age_s: 10 }])].map((oldWriterConnections) =>
    decideIfCallObstructed({ ...observedDatabase(), oldWriterConnections }, 'stopped', context.state?.acts[0], context),
  );

  expect([...decisions, decidePromotion(unknown('silent'), context)].map((one) => one?.do)).toEqual([
    expected,
    expected,
    expected,
  ]);
});

test.each([
  ['served users, and replicated nothing', [SERVED], unknown('no data point'), true],
  ['served users, and replicated their writes', [SERVED], known({ lag_ms: 0, age_s: 545 }), false],
  ['only answered', [], unknown('no data point'), false],
])('a home that %s between two failed tries', (_, users, lag, isExcess) => {
  const lostAgain = eventAt({ type: 'home-observed', by, data: { verdict: 'lost', says: '' } }, 660);
  const { operation } = createMoment(1200, [...FAILING, homeAnswered(600), lostAgain], { users });

  expect(findExcessLossAtCall(operation, lag, timeAt(1200)) !== undefined).toBe(isExcess);
});

test.each<[string, History, string]>([
  ['an unanswered failover', FAILING, 'wait'],
  ['a refused failover', [...CALLED, refused(FAILOVER, 101)], 'change'],
  ['the switchover of a lost home', [FENCED, databaseCalledAt(SWITCHOVER, 100), ERROR], 'change'],
])('the first 30 s of a fallback that replaces %s', (_, events, first) => {
  const decide = (at_s: number) =>
    decidePromotion(WRITER_AT_HOME, createMoment(at_s, [...events, ...DETACH_APPROVED])).do;
  expect([decide(329), decide(330)]).toEqual([first, 'change']);
});

test('only a person restores home after a call that may still take effect', () => {
  const events = [ERROR, GIVEN_UP, asked(FORCED_PROMOTE.plan, 421, { isRenewal: true })];

  expect(isHomeNeededToServe(approvedOperation(events))).toBe(false);
});

test('the approved detach replaces a withdrawn failover that begins late and hangs', () => {
  const hanging = known(observedDatabase({ status: 'failing-over', failover: { status: 'failing-over' } }));
  const events = [FENCED, ERROR, ...DETACH_APPROVED, GIVEN_UP, databaseObservedAt(HOME, 'moving', 500)];

  expect(decidePromotion(hanging, buildPromotionContext(FORCED_PROMOTE, events, 1099)).do).toBe('wait');
  expect(listDecidedActs(decidePromotion(hanging, buildPromotionContext(FORCED_PROMOTE, events, 1100)))).toEqual([
    DETACH,
  ]);
});

test('a late effect is not called a move from before the operation', () => {
  const text = expect.stringContaining('given up');
  expect(decidePromotion(WRITER_IN_STANDBY, buildPromotionContext(FORCED_PROMOTE, [GIVEN_UP], 500))).toMatchObject({
    detail: text,
    data: { by: null, why: text },
  });
});
