import { EventEmitter } from 'node:events';
import { Agent } from 'node:https';
import { ECSClient } from '@aws-sdk/client-ecs';
import { afterEach, describe, expect, test, vi } from 'vitest';
import type { ApplicationConfig } from '../../../../core/base/config/schema.ts';
import { formatMilliseconds } from '../../../../core/base/units.ts';
import type { FenceObservation } from '../../../../core/events/fence.ts';
import type { Operation } from '../../../../core/operation/operation.ts';
import type { Plan } from '../../../../core/plan/plan.ts';
import type { StepContext } from '../../../../lambdas/runner/step.ts';
import { withInstanceWait } from '../../../../lambdas/steps/fence/await-instance.ts';
import { applyFenceAction } from '../../../../lambdas/steps/fence/fence-home.ts';
import { getFenceScope } from '../../../../lambdas/steps/fence/scope.ts';
import { fence } from '../../../../lambdas/steps/fence/step.ts';
import { buildPlanAndFacts, eventAt, getShop, HOME, observedService, STANDBY, timeAt } from '../../../core/fixture.ts';
import { fakeAws } from '../../aws.ts';
import { silent, stepDone, throttled } from '../fixture.ts';
import { buildObserveContext } from '../observe-context.ts';
import { retried, started } from '../step-times.ts';

afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

const DAY_S = 24 * 3600;
const plain = getShop();
const app = { ...plain, services: plain.services.map((one) => ({ ...one, worker: one.name === 'orders' })) };
const healthy = buildPlanAndFacts('healthy', { app });
type Events = ReturnType<typeof eventAt>[];

/** The step begins at second 100. */
const begin = (from: typeof healthy, events: Events = [], of: ApplicationConfig = app): StepContext =>
  buildObserveContext('fence', 100, { from, app: of, events: [started('fence', 100), ...events] }).context;
const elapse = (elapsed_s: number, context: StepContext) => ({
  ...context,
  elapsed_s,
  now_ms: Date.parse(timeAt(100 + elapsed_s)),
});
const altered = (context: StepContext, change: Partial<Operation>) => ({
  ...context,
  operation: { ...context.operation, ...change },
});
const withDatabase = (from: typeof healthy, change: object) => ({
  ...from,
  plan: { ...from.plan, database: { ...from.plan.database, ...change } } as Plan,
});
const judged = (verdict: Operation['facts']['verdict'], from: typeof healthy) => ({
  ...from,
  facts: { ...from.facts, verdict },
});
const users = (...answers: ('all' | 'some')[]) => ({
  users: answers.map((canWrite, index) => ({
    at: timeAt(90 + index),
    canWrite,
    regions: [],
    routedTo: [],
    writer: null,
  })),
});

const [lost, impaired] = [buildPlanAndFacts('lost', { app }), buildPlanAndFacts('impaired', { app })];
const replica = withDatabase(healthy, { kind: 'rds-replica' });
const SCALED = stepDone('scale-out', 90);
const PLANNED = begin(healthy);
const { users: _users, ...factsWithoutUsers } = healthy.facts;
const MOVES = {
  'a forced move from a lost home': begin(lost),
  'a forced move': begin(impaired),
  'a forced move from a healthy home': begin(judged('healthy', impaired)),
  'a planned move': PLANNED,
  'a planned move whose users were not observed': begin({ ...healthy, facts: factsWithoutUsers }),
  'a planned move without workers': begin(healthy, [], plain),
  'a planned move whose home is lost': altered(PLANNED, { lostRegion: { region: HOME, since: timeAt(99) } }),
  'a planned move whose users fail': altered(PLANNED, users('all', 'all', 'some')),
  'a planned move whose users fail in an impaired home': altered(begin(judged('impaired', healthy)), users('some')),
  'a planned move whose users are served again': altered(PLANNED, users('some', 'some', 'all')),
  'a planned move of a read replica': begin(judged('impaired', replica), [SCALED]),
  'a failback': altered(begin(healthy, [], plain), { plan: { ...healthy.plan, kind: 'failback' } }),
};
type Move = keyof typeof MOVES;

const seeing = (result: FenceObservation['services'][number]): FenceObservation => ({
  listeners: [],
  services: [result, result],
  workers: [],
});
const tasks = (desired: number, running: number) =>
  seeing({ ok: true, value: observedService({ region: HOME, min: 0, desired, running }) });
const HOMES = {
  runs: tasks(2, 2),
  drains: tasks(0, 2),
  'is silent': seeing({ ok: false, failure: silent }),
  throttles: seeing({ ok: false, failure: throttled }),
};

test.each<[Move, number, boolean]>([
  ['a forced move from a lost home', 3, false],
  ['a forced move', 15, false],
  ['a planned move', 130, true],
  ['a planned move whose users were not observed', 130, true],
  ['a planned move without workers', 130, false],
  ['a planned move whose home is lost', 130, false],
  ['a planned move whose users fail', 130, false],
  ['a planned move whose users are served again', 130, true],
  ['a planned move of a read replica', 430, false],
  ['a failback', 900, true],
])('the fence of %s has a limit of %i s (pauses at the limit: %s)', (move, limit_s, asks) => {
  const { operation } = MOVES[move];
  expect([fence.getTimeLimit_s(app, operation), fence.needsDecisionAtLimit?.(operation)]).toEqual([limit_s, asks]);
  expect(fence.delaysUsers?.(operation)).toBe(move === 'a failback');
});

test('the fence step is best effort and retries a throttled call', () => {
  expect(fence).toMatchObject({ atLimit: 'go-on', pollsWhilePaused: true });
  const refused = fence.handleRefusal?.({ part: 'users', listener: 'arn:listener' }, throttled, PLANNED);
  expect(refused).toMatchObject({ do: 'retry', note: { kind: 'fence-refused' } });
});

test.each<[Move, keyof typeof HOMES, string, number, string]>([
  ['a forced move from a lost home', 'runs', 'change', 3, 'unknown'],
  ['a forced move from a lost home', 'throttles', 'wait', 1, 'unknown'],
  ['a forced move', 'runs', 'change', 15, 'unknown'],
  ['a forced move from a healthy home', 'drains', 'wait', 13, 'draining'],
  ['a planned move whose users fail', 'runs', 'change', 130, 'unknown'],
  ['a planned move whose users fail', 'throttles', 'wait', 128, 'unknown'],
  ['a planned move whose home is lost', 'is silent', 'wait', 13, 'unreachable'],
  ['a planned move whose users fail in an impaired home', 'runs', 'change', 15, 'unknown'],
  ['a planned move whose users fail in an impaired home', 'throttles', 'wait', 13, 'unknown'],
  ['a planned move whose users fail in an impaired home', 'drains', 'wait', 128, 'draining'],
  ['a planned move of a read replica', 'runs', 'change', 430, 'unknown'],
  ['a planned move of a read replica', 'is silent', 'wait', 428, 'unreachable'],
])('in %s, when home %s, the fence returns `%s` for %i s, then reports `%s`', (move, home, first, end_s, state) => {
  const decide = (elapsed_s: number) => fence.decide(HOMES[home], elapse(elapsed_s, MOVES[move]));
  expect(decide(end_s - 1).do).toBe(first);
  expect(decide(end_s)).toMatchObject({ do: 'done', outcome: 'unconfirmed', data: { fence: state } });
});

test('a forced fence tries once, however late it sees a new approval', () => {
  const forced = begin(judged('impaired', buildPlanAndFacts('lost', { app })));
  const rounds = forced.operation.rounds.map((round) => ({
    ...round,
    decision: round.decision && { ...round.decision, at: timeAt(200) },
  }));
  expect(fence.decide(tasks(6, 6), elapse(160, altered(forced, { rounds }))).do).toBe('change');
});

test.each([
  ['a planned move', PLANNED],
  ['a failback', { ...MOVES['a failback'], app }],
])('the fence of %s waits until the workers have stopped', (_, context) => {
  const decide = (seen: FenceObservation) => fence.decide(seen, elapse(1_200, context));
  expect(Object.values(HOMES).map((seen) => decide(seen).do)).toEqual(['change', 'wait', 'wait', 'wait']);
  expect(decide(tasks(0, 0))).toMatchObject({ do: 'done', outcome: 'done', data: { fence: 'fenced' } });
});

test('the fence disables crons and consumers only for a planned read replica promotion', () => {
  expect(getFenceScope(MOVES['a forced move']).parts).toEqual(['users', 'services']);
  expect(getFenceScope(MOVES['a planned move of a read replica']).parts).toEqual(['users', 'services', 'workers']);
});

describe('the fence of a read replica', () => {
  const capacity = { title: 'Warm up', ask: 'Is it warm?', on: ['promote' as const], within_minutes: 10 };
  const withOwnStep = { ...app, steps: { capacity } };
  const scaled = (seconds: number) => stepDone('scale-out', seconds);

  test.each<[string, Events, ApplicationConfig]>([
    ['has not begun', [], app],
    ['is starting', [started('scale-out', 100)], app],
    ['lacks the team’s own step', [SCALED], withOwnStep],
  ])('the fence keeps home serving while the standby’s scale-up %s', (_, events, of) => {
    const context = elapse(1_000, begin(replica, events, of));
    expect(fence.decide(HOMES.runs, context)).toMatchObject({ do: 'wait', waitsForStep: true });
    expect(fence.getTimeLimit_s(of, context.operation)).toBe(430 + DAY_S);
  });
  test.each<[string, Events, ApplicationConfig, number]>([
    ['the scale-out', [scaled(700)], app, 600],
    ['a later own step', [scaled(700), stepDone('own-capacity', 900)], withOwnStep, 800],
    ['a Retry after the scale-out', [scaled(700), retried('fence', 1_200)], app, 0],
  ])('a read replica’s fence starts its time limit after %s', (_, events, of, waited_s) => {
    const context = begin(replica, events, of);
    expect(fence.getTimeLimit_s(of, context.operation)).toBe(430 + waited_s);
    const decide = (own_s: number) => fence.decide(HOMES.runs, elapse(waited_s + own_s, context)).do;
    expect([decide(429), decide(430)]).toEqual(['change', 'done']);
  });
});

describe('the fence when the standby database has no instance', () => {
  const step = withInstanceWait(fence);
  const adding = (when: string, from = impaired) =>
    withDatabase(from, { addInstance: { id: 'added', cluster: 'shop-usw2', class: 'db.r6g.large', when } });
  const headless = adding('before-move');
  const noted = (note: Extract<Events[number]['event'], { type: 'step-noted' }>['data']['note'], seconds: number) =>
    eventAt({ type: 'step-noted', by: 'step:promote-database', data: { step: 'promote-database', note } }, seconds);
  const serves = (seconds: number) => noted({ kind: 'instance-serves', instance: 'added' }, seconds);

  test('the fence keeps a reachable home running until the standby’s new instance is available', () => {
    const context = elapse(
      600,
      begin(headless, [started('promote-database', 100), noted({ kind: 'writes-again' }, 110)]),
    );
    expect(step.decide(HOMES.runs, context)).toMatchObject({ do: 'wait', waitsForStep: true });
    expect(step.getTimeLimit_s(app, context.operation)).toBe(15 + DAY_S);
  });
  test.each<[string, typeof healthy, Events, number]>([
    ['home is lost', adding('before-move', lost), [], 3],
    ['the instance comes after the move', adding('after-move'), [], 15],
    ['no instance is planned', impaired, [], 15],
    ['the writer has moved', headless, [stepDone('promote-database', 99)], 15],
    ['the instance served before it began', headless, [serves(70)], 15],
  ])('the fence does not wait for a new database instance if %s', (_, from, events, limit_s) => {
    const context = begin(from, events);
    expect(step.getTimeLimit_s(app, context.operation)).toBe(limit_s);
    const decide = (elapsed_s: number) => step.decide(HOMES.runs, elapse(elapsed_s, context)).do;
    expect([decide(limit_s - 1), decide(limit_s)]).toEqual(['change', 'done']);
  });
  test('the fence’s time limit starts once the new database instance is available', async () => {
    const context = begin(headless, [serves(500)]);
    expect(step.getTimeLimit_s(app, context.operation)).toBe(415);
    expect([414, 415].map((elapsed_s) => step.decide(HOMES.runs, elapse(elapsed_s, context)).do)).toEqual([
      'change',
      'done',
    ]);
    const observe = vi.fn(async (_: StepContext) => HOMES.runs);
    const perform = vi.fn(async (_action: unknown, _: StepContext) => undefined);
    const watched = withInstanceWait({ ...fence, observe, perform });
    await watched.observe(elapse(402, context));
    await watched.perform({ part: 'workers', worker: 'nightly' }, elapse(403, context));
    expect([observe.mock.lastCall?.[0].elapsed_s, perform.mock.lastCall?.[1].elapsed_s]).toEqual([2, 3]);
  });
});

test.each([
  [HOME, STANDBY, 'nightly-home'],
  [STANDBY, HOME, 'nightly-standby'],
])('a fence of %s disables the named worker there, and no other', async (from, to, Name) => {
  const calls = fakeAws({ DisableRule: {} });
  const workers = ['hourly', 'nightly'].map((name) => ({
    kind: 'eventbridge-rule' as const,
    name,
    home: { name: `${name}-home`, bus: 'default' },
    standby: { name: `${name}-standby`, bus: 'default' },
  }));
  const scope = { plan: { ...lost.plan, from, to }, app: { ...app, workers } };
  for (const worker of ['nightly', 'gone']) {
    await applyFenceAction({ part: 'workers', worker }, scope, PLANNED, 3_000);
  }
  expect(calls).toEqual([{ name: 'DisableRule', region: from, input: { Name, EventBusName: 'default' } }]);
});

interface RequestAgent {
  addRequest(request: object, options: object): void;
}

/** ECS's requests get no connection, so they end only by their client's time limit. Returns why each ended. */
function leaveEcsUnanswered(): readonly string[] {
  const reasons: string[] = [];
  fakeAws({ DescribeScalableTargets: {}, DescribeTargetHealth: {} });
  vi.spyOn(Agent.prototype as unknown as RequestAgent, 'addRequest').mockReturnValue();
  vi.spyOn(ECSClient.prototype, 'send').mockImplementation(async function (this: ECSClient) {
    const handler = this.config.requestHandler as unknown as { configProvider: Promise<{ httpsAgent: RequestAgent }> };
    const { httpsAgent } = await handler.configProvider;
    const error = await new Promise<Error>((destroy) =>
      httpsAgent.addRequest(Object.assign(new EventEmitter(), { destroy }), {}),
    );
    reasons.push(error.message);
    throw error;
  });
  return reasons;
}

test.each([
  [3_000, 'at most', MOVES['a forced move']],
  [2_000, 'if that is the rest of the limit', elapse(13, MOVES['a forced move'])],
  [2_000, 'also after a wait for capacity', elapse(600 + 428, begin(replica, [stepDone('scale-out', 700)]))],
  [500, 'at least', elapse(20, MOVES['a forced move'])],
])('a fence call to an unresponsive region times out after %i ms %s', async (limit_ms, _, context) => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  const reasons = leaveEcsUnanswered();
  const observation = fence.observe(context);
  await vi.runAllTimersAsync();
  expect((await observation).services[0]).toMatchObject({ failure: { kind: 'silent' } });
  expect(new Set(reasons)).toEqual(new Set([`no answer within ${formatMilliseconds(limit_ms)}`]));
});
