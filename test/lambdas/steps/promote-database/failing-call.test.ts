import { expect, test } from 'vitest';
import { known } from '../../../../core/base/observed.ts';
import type { DatabasePlan } from '../../../../core/data/database-plan.ts';
import type { Operation } from '../../../../core/operation/operation.ts';
import { isAbortOpen } from '../../../../core/operation/stall.ts';
import { toCallFailure } from '../../../../lambdas/base/errors.ts';
import { shouldYieldLock } from '../../../../lambdas/flows/operation-lock.ts';
import { handlePromotionRefusal } from '../../../../lambdas/steps/promote-database/refused.ts';
import { decidePromotion } from '../../../../lambdas/steps/promote-database/step.ts';
import { FAILOVER, SWITCHOVER } from '../../../core/acts.ts';
import { eventAt, HOME, observedDatabase, timeAt } from '../../../core/fixture.ts';
import { clientError } from '../../aws.ts';
import { listDecidedActs, stepDone } from '../fixture.ts';
import {
  callAcceptedAt,
  databaseObservedAt,
  FORCED_PROMOTE,
  PLANNED_PROMOTE,
  resumed,
  WRITER_AT_HOME,
} from '../promotion.ts';
import {
  asked,
  buildPromotionContext,
  databaseCalledAt,
  decided,
  type History,
  homeAnswered,
  noted,
} from '../promotion-events.ts';

const [step, by] = ['promote-database', 'step:promote-database'] as const;
const reported = (says: string, seconds: number, more = {}) =>
  eventAt({ type: 'step-looked', by, data: { step, says, ...more } }, seconds);
const ERROR = reported('the last try failed: InternalFailure', 130, { isChangeFailing: true });
const FENCED = stepDone('fence', 95, 'done', { fence: 'unreachable' });
const FAILING = [FENCED, databaseCalledAt(FAILOVER, 100), ERROR];
const STALLED = [
  ...FAILING,
  eventAt(
    { type: 'step-paused', by, data: { step, why: '', deadline: timeAt(9000), nonce: 'n', isStalled: true } },
    280,
  ),
];

function at(seconds: number, events: History, more: Partial<Operation> = {}) {
  const context = buildPromotionContext(FORCED_PROMOTE, events, seconds);
  const noReturn = { how: 'called', act: FAILOVER, at: timeAt(100) } as const;
  return { ...context, operation: { ...context.operation, noReturn, standingNoReturns: [noReturn], ...more } };
}

test.each<[string, History, number]>([
  ['three minutes after the first try', FAILING, 280],
  ['no later if the step has resumed after a crash', [...FAILING, noted({ kind: 'pause-ended' }, 250)], 280],
  ['no later if the step has waited between two tries', [...FAILING, reported('no data point', 270)], 280],
  ['two minutes after Retry', [...STALLED, resumed(300)], 420],
])('people are asked about a failing call %s', (_, events, due_s) => {
  expect([due_s - 1, due_s].map((seconds) => decidePromotion(WRITER_AT_HOME, at(seconds, events)).do)).toEqual([
    'change',
    'ask',
  ]);
});

test('time alone proves no failure', () => {
  expect(listDecidedActs(decidePromotion(WRITER_AT_HOME, at(400, [FENCED, databaseCalledAt(FAILOVER, 100)])))).toEqual([
    FAILOVER,
  ]);
});

test('served users hold the tries at once, and end the approval only if they stay served', () => {
  const users = { at: timeAt(300), canWrite: 'all', regions: [HOME], routedTo: [HOME], writer: HOME } as const;
  const decide = (seconds: number) =>
    decidePromotion(WRITER_AT_HOME, at(seconds, [...STALLED, homeAnswered(300)], { users: [users] }));

  expect(decide(449)).toMatchObject({ changes: [{ whyHeld: `${HOME} serves users` }] });
  expect(decide(450)).toMatchObject({
    changes: [{ whyHeld: undefined, whyUnapproved: expect.stringMatching(/Abort keeps users.*InternalFailure/) }],
  });
});

test('a pending abort withdraws the call 30 s after the step has stopped trying', () => {
  const pendingAbort = { identity: 'bo', slackUser: 'U0BO', reason: undefined, at: timeAt(290), clickId: 'c' };
  const stopped = [...STALLED, noted({ kind: 'abort-pending', since: pendingAbort.at }, 400)];
  const decide = (seconds: number, events: History) =>
    decidePromotion(WRITER_AT_HOME, at(seconds, events, { pendingAbort })).do;

  expect([decide(400, STALLED), decide(429, stopped), decide(430, stopped)]).toEqual(['wait', 'wait', 'cancelled']);
  expect(decide(430, [...stopped, callAcceptedAt(FAILOVER, 401)])).toBe('wait');
});

test.each<[string, History, boolean]>([
  ['before the stall', FAILING, false],
  ['in the stall', STALLED, true],
  ['after Retry', [...STALLED, resumed(290)], true],
  ['once AWS has accepted a try', [...STALLED, callAcceptedAt(FAILOVER, 290)], false],
  ['once RDS shows a move', [...STALLED, databaseObservedAt(HOME, 'moving', 290)], false],
  ['while people vote', [...STALLED, asked(FORCED_PROMOTE.plan, 290)], false],
])('whether Abort is open %s', (_, events, isOpen) => {
  expect(isAbortOpen(at(300, events).operation)).toBe(isOpen);
});

test('no failback replaces a promote that still tries its call', () => {
  expect(shouldYieldLock(at(300, STALLED).operation, 'failback')).toBe(false);
});

test('the first refusal after minutes of errors opens no abort, because a try may have begun the move', () => {
  const failure = toCallFailure(clientError('InvalidGlobalClusterStateFault'));
  expect(
    handlePromotionRefusal({ plan: FORCED_PROMOTE.plan.database as DatabasePlan }, failure, at(900, STALLED)),
  ).toEqual({
    do: 'retry',
    note: expect.objectContaining({ kind: 'move-refused' }),
  });
});

const switching = known(observedDatabase({ status: 'switching-over', failover: { status: 'switching-over' } }));

test.each<[string, History, string]>([
  ['while Muster still tries', [databaseCalledAt(SWITCHOVER, 100), ERROR], 'pause'],
  ['after Muster gave it up', [ERROR, noted({ kind: 'call-given-up' }, 300)], 'pause'],
  [
    'after the failover was approved',
    [databaseCalledAt(SWITCHOVER, 100), ERROR, asked(FORCED_PROMOTE.plan, 280), decided('approved', 300)],
    'change',
  ],
  [
    'after both',
    [ERROR, asked(FORCED_PROMOTE.plan, 280), decided('approved', 300), noted({ kind: 'call-given-up' }, 420)],
    'change',
  ],
])('a switchover that begins late, %s, gets its full time', (_, events, next) => {
  const decide = (seconds: number, seen: History) =>
    decidePromotion(switching, buildPromotionContext(PLANNED_PROMOTE, [FENCED, ...events, ...seen], seconds)).do;
  const shown = [databaseObservedAt(HOME, 'moving', 1000)];

  expect([decide(1000, []), decide(1599, shown), decide(1600, shown)]).toEqual(['wait', 'wait', next]);
});
