import { describe, expect, test } from 'vitest';
import type { ListenerBlockState } from '../../../../core/aws/block-rules.ts';
import type { ServiceObserved } from '../../../../core/aws/topology.ts';
import type { FenceObservation } from '../../../../core/events/fence.ts';
import { evaluateServicesFence } from '../../../../core/operation/fence/decide.ts';
import {
  decideFenceStep,
  fence,
  fence as fenceStep,
  getBestEffortFenceLimit_s,
  getFenceTimeLimit_s,
} from '../../../../lambdas/steps/fence/step.ts';
import { capacityAct } from '../../../core/acts.ts';
import { buildPlanAndFacts, buildTestConfig, getShop, HOME, observedService } from '../../../core/fixture.ts';
import { textContaining } from '../../../core/text-containing.ts';
import { buildStepContext, listDecidedActs, silent, throttled } from '../fixture.ts';

type Seen = FenceObservation['services'][number];
const lost = buildPlanAndFacts('lost');
const impaired = buildPlanAndFacts('impaired');
const at = (seconds: number, from = impaired, app = getShop()) => buildStepContext('fence', seconds, { from, app });
const ok = (change: Partial<ServiceObserved> = {}): Seen => ({
  ok: true,
  value: observedService({ region: HOME, ...change }),
});
const stopped = (name: string, running = 0): Seen => ok({ name, min: 0, desired: 0, running });
const no: Seen = { ok: false, failure: silent };
const decideFence = (
  services: readonly Seen[],
  context: ReturnType<typeof at>,
  listeners: FenceObservation['listeners'] = [],
) => decideFenceStep({ listeners, services, workers: [] }, context);

describe('evaluateServicesFence', () => {
  test.each<[string, Seen[]]>([
    ['fenced', [stopped('web'), stopped('orders')]],
    ['draining', [stopped('web', 2), stopped('orders')]],
    ['unreachable', [no, no]],
    ['unknown', [stopped('web'), no]],
    ['unknown', [ok({ desired: 1 }), stopped('orders')]],
    // No task runs yet, but ECS is starting one.
    ['unknown', [ok({ desired: 1, running: 0 }), stopped('orders')]],
    ['unknown', [{ ok: false, failure: throttled }, no]],
  ])('derives the fence state `%s` from the services’ task counts', (verdict, seen) =>
    expect(evaluateServicesFence(seen)).toBe(verdict),
  );
});

describe('the fence of a forced move', () => {
  const running = [
    ok({ min: 4, desired: 6, max: 24, running: 6 }),
    ok({ name: 'orders', min: 2, desired: 3, max: 12 }),
  ];
  test('scales every service in the home region to zero', () => {
    expect(listDecidedActs(decideFence(running, at(100)))).toEqual([
      capacityAct('ecs web', 'us-east-1', [0, 0, 24]),
      capacityAct('ecs orders', 'us-east-1', [0, 0, 12]),
    ]);
  });
  test('stops the reachable services when another service cannot be read', () => {
    expect(listDecidedActs(decideFence([no, running[1] ?? no], at(100)))).toHaveLength(1);
  });
  test('ends at its time limit if a read of home is denied, and quotes AWS', () => {
    const denied: Seen = { ok: false, failure: { kind: 'refused', text: 'AccessDenied: by policy' } };
    expect(decideFence([denied, stopped('orders')], { ...at(100), elapsed_s: 15 })).toMatchObject({
      outcome: 'unconfirmed',
      detail: expect.stringContaining('AccessDenied: by policy'),
    });
  });
  test('a wait for a worker says whether AWS refuses its read', () => {
    const worker = { kind: 'schedule', name: 'nightly' } as FenceObservation['workers'][number]['worker'];
    const decideAfter = (kind: 'refused' | 'throttled') =>
      decideFenceStep(
        {
          listeners: [],
          services: [stopped('web'), stopped('orders')],
          workers: [{ worker, result: { ok: false, failure: { kind, text: 'no' } } }],
        },
        at(100),
      );
    expect(decideAfter('refused')).toMatchObject({ do: 'wait', lacksRead: true });
    expect(decideAfter('throttled')).not.toHaveProperty('lacksRead');
  });
  test('the fence waits for draining tasks only until its time limit', () => {
    const draining = [stopped('web', 2), stopped('orders')];
    expect(decideFence(draining, at(105)).do).toBe('wait');
    expect(decideFence(draining, at(113))).toMatchObject({ outcome: 'unconfirmed', data: { fence: 'draining' } });
  });
  test('the fence changes nothing after its time limit', () => {
    expect(decideFence(running, at(115))).toMatchObject({ do: 'done', outcome: 'unconfirmed' });
  });
  test('the fence is done when no task is running', () => {
    expect(decideFence([stopped('web'), stopped('orders')], at(101))).toMatchObject({
      outcome: 'done',
    });
  });
  test('the fence gives up immediately when a lost home region does not answer', () => {
    expect(decideFence([no, no], at(100, lost))).toMatchObject({
      outcome: 'unconfirmed',
      data: { fence: 'unreachable' },
    });
  });
  test('the fence polls a recently reachable home region until its time limit', () => {
    expect(decideFence([no, no], at(103)).do).toBe('wait');
    expect(decideFence([no, no], at(113))).toMatchObject({ outcome: 'unconfirmed', data: { fence: 'unreachable' } });
  });
  test('the fence’s time limit is 3 seconds for a lost home and 15 otherwise', () => {
    expect(getBestEffortFenceLimit_s(at(100, lost).operation)).toBe(3);
    expect(getBestEffortFenceLimit_s(at(100).operation)).toBe(15);
  });
});

describe('the fence of a home whose load balancer Muster may close', () => {
  const LISTENER =
    'arn:aws:elasticloadbalancing:us-east-1:111122223333:listener/app/shop-use1/50dc6c495c0c9188/f2f7dc8efc522ab2';
  const closable = getShop(
    buildTestConfig((raw) => {
      raw.applications.shop['fence'] = { listeners: [LISTENER] };
    }),
  );
  const door = (change: Partial<ListenerBlockState> = {}): FenceObservation['listeners'][number] => ({
    ok: true,
    value: { arn: LISTENER, isBlocking: false, blocker: undefined, ...change },
  });
  const closed = door({ isBlocking: true });
  const atHome = (seconds: number) => at(seconds, impaired, closable);

  test('blocks the listener and stops the tasks in one batch', () => {
    const decision = decideFence([ok({ min: 4, desired: 6, max: 24, running: 6 }), stopped('orders')], atHome(100), [
      door(),
    ]);
    expect(listDecidedActs(decision)).toEqual([
      { kind: 'close-listener', listener: LISTENER },
      capacityAct('ecs web', 'us-east-1', [0, 0, 24]),
    ]);
  });
  test('a blocked listener confirms the fence while the tasks behind it still drain', () => {
    expect(decideFence([stopped('web', 6), stopped('orders')], atHome(101), [closed])).toMatchObject({
      do: 'done',
      outcome: 'done',
      data: { fence: 'closed' },
      detail: textContaining(503, 'web 6'),
    });
  });
  test('the fence waits for a task that is not behind the load balancer', () => {
    expect(decideFence([stopped('web', 6), stopped('orders', 1)], atHome(101), [closed]).do).toBe('wait');
  });
  test('the fence waits while the listener cannot be read', () => {
    expect(decideFence([stopped('web', 6), stopped('orders')], atHome(101), [no]).do).toBe('wait');
  });
  test('the fence waits until both listeners are confirmed blocked', () => {
    expect(decideFence([stopped('web', 6), stopped('orders')], atHome(101), [closed, no]).do).toBe('wait');
  });
  test('the fence waits while a worker service drains behind a blocked listener', () => {
    const app = { ...closable, services: closable.services.map((one) => ({ ...one, worker: true })) };
    expect(decideFence([stopped('web', 6), stopped('orders')], at(101, impaired, app), [closed]).do).toBe('wait');
  });
  test('the fence ends unconfirmed with the reason when the 503 rule cannot be created', () => {
    const barred = door({ blocker: 'priority 1 is taken by another rule: give that rule a higher number' });
    const decision = decideFence([stopped('web', 6), stopped('orders')], atHome(114), [barred]);
    expect(decision).toMatchObject({
      outcome: 'unconfirmed',
      detail: textContaining('priority 1'),
    });
  });
  test('a planned move does not block the home region’s listener', () => {
    expect(fence.definition.describe(buildPlanAndFacts('healthy').plan, closable)).toMatchObject({ applies: false });
    expect(fence.definition.describe(impaired.plan, closable)).toMatchObject({
      calls: ['elasticloadbalancing:CreateRule', 'application-autoscaling:RegisterScalableTarget', 'ecs:UpdateService'],
    });
  });
});

describe('a planned move', () => {
  const healthy = buildPlanAndFacts('healthy');
  const working = getShop(
    buildTestConfig((raw) => {
      Object.assign((raw.applications.shop['services'] as object[])[1] ?? {}, { worker: true });
    }),
  );
  test('a planned move without worker services needs no fence', () => {
    expect(fence.definition.describe(healthy.plan, getShop())).toEqual({
      applies: false,
      why: expect.any(String),
    });
  });
  test('the fence of a planned move stops only worker services', () => {
    const running = ok({ name: 'orders', min: 2, desired: 3, max: 12, running: 3 });
    const decision = decideFence([running], at(100, healthy, working));
    expect(listDecidedActs(decision)).toEqual([capacityAct('ecs orders', 'us-east-1', [0, 0, 12])]);
    expect(decideFence([stopped('orders')], at(101, healthy, working))).toMatchObject({
      outcome: 'done',
    });
  });
  test('a planned move waits for its workers to stop unless there is an outage', () => {
    const draining = [stopped('orders', 1)];
    expect(getFenceTimeLimit_s(at(100, healthy, working).operation)).toBe(130);
    expect(decideFence(draining, at(120, healthy, working)).do).toBe('wait');
    expect(decideFence(draining, at(227, healthy, working)).do).toBe('wait');
    const late = at(228, healthy, working);
    expect([decideFence(draining, late).do, decideFence([no], late).do]).toEqual(['wait', 'wait']);
    expect(fenceStep.needsDecisionAtLimit?.(late.operation)).toBe(true);
    const lost = { ...late, operation: { ...late.operation, lostRegion: { region: 'us-east-1', since: '' } } };
    expect(decideFence([no], lost)).toMatchObject({ do: 'done', outcome: 'unconfirmed' });
    const users = [{ at: '2099-01-01T00:00:00Z', canWrite: 'none', regions: [], routedTo: [], writer: null } as const];
    expect(decideFence([no], { ...late, operation: { ...late.operation, users } }).do).toBe('done');
  });
});

test('a keep pauses before it stops a standby that has served users since the last question', () => {
  const context = at(0);
  const { facts, plan } = context.operation;
  const database = { ...plan.database, choice: { kept: 'a', givenUp: 'b' } };
  const decideWithUsersIn = (region: string) =>
    decideFence([ok({ desired: 6, running: 6 })], {
      ...context,
      operation: {
        ...context.operation,
        plan: { ...plan, kind: 'failback', from: plan.to, to: plan.from, database } as typeof plan,
        facts: { ...facts, lastWriter: { side: 'standby', at: '', usersStayed: { workers: [] } } },
        users: [{ at: '', canWrite: 'all', regions: [region], routedTo: [region], writer: plan.to }],
      },
    }).do;
  expect([plan.to, plan.from].map(decideWithUsersIn)).toEqual(['pause', 'change']);
});
