import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import { known, unknown } from '../../../core/base/observed.ts';
import { getStall_s } from '../../../core/operation/stall.ts';
import type { Placement } from '../../../core/plan/placement/placement.ts';
import type { PlanWithFacts } from '../../../core/plan/plan.ts';
import { isOpenForUsers, shouldFenceSpareUsers } from '../../../core/steps/fence/stranded-users.ts';
import { assessBeforeChange } from '../../../core/steps/preflight/gate-assessment.ts';
import { switchTraffic } from '../../../core/steps/switch-traffic/definition.ts';
import type { Step } from '../../../lambdas/runner/step.ts';
import { findObjection } from '../../../lambdas/steps/gate/objection.ts';
import { withGate } from '../../../lambdas/steps/gate/with-gate.ts';
import { scaleOut } from '../../../lambdas/steps/scale-out/step.ts';
import { createRoute53WaitDecision } from '../../../lambdas/steps/switch-traffic/move.ts';
import { capacityAct } from '../../core/acts.ts';
import { buildPlanAndFacts, eventAt, getShop, HOME, observedService, timeAt } from '../../core/fixture.ts';
import { buildCountedPlacement, STANDBY, withRegion } from '../../core/placements.ts';
import { fakeNetwork, stubNetwork } from '../web.ts';
import { stepActing, stepDone } from './fixture.ts';
import { buildObserveContext } from './observe-context.ts';

type Events = readonly ReturnType<typeof eventAt>[];
const STANDBY_IP = '203.0.113.1';
const bare: ApplicationConfig = { ...getShop(), database: { kind: 'none' } };
const withServices = (change: (entry: ApplicationConfig['services'][number]) => object): ApplicationConfig => ({
  ...getShop(),
  services: getShop().services.map((entry) => ({ ...entry, ...change(entry) })),
});

/** A move that was planned while so many of ten checks passed at home. */
function planInOutage(app: ApplicationConfig, ok: number, verdict: 'lost' | 'healthy' = 'lost'): PlanWithFacts {
  const { plan, facts } = buildPlanAndFacts(verdict, { app });
  const canWrite = ok === 0 ? 'none' : ok === 10 ? 'all' : 'some';
  return {
    plan,
    facts: {
      ...facts,
      verdict: 'impaired',
      users: { at: timeAt(0), canWrite, regions: [HOME], routedTo: [HOME], writer: HOME },
      home: { parts: [{ part: 'frontDoor', verdict: 'impaired', says: '', since: timeAt(0) }], lookedAt: [timeAt(0)] },
      assessment: { users: known({ ok, of: 10 }), target: unknown('not checked'), objections: [] },
    },
  };
}

const lookAt = (app: ApplicationConfig, from: PlanWithFacts, events: Events = [], seconds = 110) =>
  buildObserveContext('switch-traffic', seconds, { app, from, events: [stepDone('preflight', 100), ...events] })
    .context;

function listObjections(app: ApplicationConfig, from: PlanWithFacts, placement: Placement, events: Events = []) {
  return assessBeforeChange(lookAt(app, from, events).operation, app, { placement }).objections.map(({ says }) => says);
}

const withTasks = (placement: Placement, running: number): Placement =>
  withRegion(placement, STANDBY, { services: { web: { ...known({ desired: 6, running }), at: placement.at } } });

beforeEach(() => {
  stubNetwork();
  fakeNetwork.resolve = (_, name) => [name === getShop().traffic.standby.target ? STANDBY_IP : '192.0.2.1'];
});
afterEach(() => vi.restoreAllMocks());

describe('a target region without running tasks', () => {
  test('a target without tasks blocks the move after scale-out is skipped', () => {
    const skipped = [stepDone('scale-out', 105, 'skipped')];
    const listWith = (running: number) =>
      listObjections(
        getShop(),
        planInOutage(getShop(), 4),
        withTasks(buildCountedPlacement(4, 10 * running), running),
        skipped,
      );
    expect([listWith(0), listWith(1)]).toEqual([[expect.stringContaining('web has no task')], []]);
  });

  test('a target without tasks blocks the move if the plan found some users served', () => {
    const placement = withTasks(buildCountedPlacement(0, 0), 0);
    expect(listObjections(getShop(), planInOutage(getShop(), 1), placement)).toHaveLength(1);
    expect(listObjections(getShop(), planInOutage(getShop(), 0), placement)).toEqual([]);
  });
});

test.each([
  [7, 1, ['us-west-2 runs too few tasks so far: web 1 of 6']],
  [7, 6, []],
  [1, 1, []],
])('with %i of 10 home checks passing and %i target tasks, the objections are %j', (ok, running, expected) => {
  expect(
    listObjections(getShop(), planInOutage(getShop(), ok), withTasks(buildCountedPlacement(ok, 10), running)),
  ).toEqual(expected);
});

test('a forced move awaits capacity while users write to a home that Muster cannot stop', () => {
  const listFor = (ok: number, unfenced: { unfenced_s?: number }) => {
    const { plan, facts } = planInOutage(getShop(), ok);
    return listObjections(
      getShop(),
      { plan, facts: { ...facts, ...unfenced } },
      withTasks(buildCountedPlacement(ok, 10), 1),
    );
  };
  expect(listFor(4, { unfenced_s: 600 })).toEqual([expect.stringContaining('runs too few tasks')]);
  expect([listFor(4, {}), listFor(1, { unfenced_s: 600 })]).toEqual([[], []]);
});

test('a failing cold standby blocks a move only while home serves most users', () => {
  const cold = withServices(({ idle }) => ({ idle: { ...idle, min: 0, desired: 0 } }));
  const listFor = (app: ApplicationConfig, ok: number) =>
    listObjections(app, planInOutage(app, ok), buildCountedPlacement(ok, 0), [stepDone('scale-out', 105)]);
  for (const ok of [7, 10])
    expect(listFor(cold, ok)).toEqual([expect.stringMatching(/fails in us-west-2.*Skip if .* needs the writer/)]);
  expect([
    listFor(cold, 1),
    listFor(getShop(), 7),
    listFor({ ...cold, verify: { ...cold.verify, needsWriter: true } }, 7),
  ]).toEqual([[], [], []]);
});

describe('an application without a database', () => {
  const isSpared = (app: ApplicationConfig, ok: number) =>
    shouldFenceSpareUsers(lookAt(app, planInOutage(app, ok)).operation);

  test('the fence spares a partly working home when no database writer can move', () => {
    const ready = { on: ['promote'], title: 'Promote our database', ask: 'Done?', within_minutes: 5 };
    const withOwnStep = { ...bare, steps: { ready } } as unknown as ApplicationConfig;
    expect([isSpared(bare, 7), isSpared(bare, 0), isSpared(getShop(), 7), isSpared(withOwnStep, 7)]).toEqual([
      true,
      false,
      false,
      false,
    ]);
    expect(isOpenForUsers(lookAt(bare, planInOutage(bare, 7)).operation)).toBe(true);
  });

  test('checks the standby’s health after its listener is switched', async () => {
    const app = { ...bare, listener: { arn: 'listener', activeTargetGroupArn: 'group' } };
    const movesUsers: Step<null, null> = {
      definition: switchTraffic,
      getTimeLimit_s: () => 15,
      atLimit: 'pause',
      observe: async () => null,
      decide: () => ({ do: 'change', changes: [] }),
      perform: async () => {},
    };
    const context = lookAt(app, planInOutage(app, 4), [
      stepActing('fence', capacityAct('ecs orders', HOME, [0, 0, 2]), 101),
      stepDone('scale-out', 105),
      stepDone('switch-listener', 108),
    ]);
    const observeWith = (status: number) => {
      let asked = 0;
      fakeNetwork.ask = ({ host }) => ({ status: host === STANDBY_IP ? status : ++asked % 2 ? 503 : 200 });
      return withGate(movesUsers, 'health-pages').observe(context);
    };
    expect([await observeWith(503), await observeWith(200)]).toMatchObject([{ gate: 'closed' }, { gate: 'open' }]);
  });
});

describe('a home that has recovered since the approval', () => {
  const findAt = (seconds: number, ok: number, homeFailsAfter = Number.POSITIVE_INFINITY) => {
    vi.useFakeTimers({ toFake: ['Date'], now: new Date(timeAt(seconds)) });
    let asked = 0;
    fakeNetwork.ask = ({ host }) => ({ status: host !== STANDBY_IP && ++asked > homeFailsAfter ? 503 : 200 });
    const context = lookAt(getShop(), planInOutage(getShop(), ok, 'healthy'), [stepDone('scale-out', 105)], seconds);
    return findObjection(context, 'health-pages', false);
  };
  afterEach(() => vi.useRealTimers());

  test.each([110, 200])('blocks the move at second %i, because no approver saw it', async (seconds) => {
    expect(await findAt(seconds, 4)).toMatchObject({
      why: expect.stringContaining('Users are served again'),
      whyBesidesRecovery: '',
    });
  });

  test('passing home checks block a move only after a lasting recovery from an outage', async () => {
    expect([await findAt(200, 10), await findAt(200, 4, 10)]).toEqual([undefined, undefined]);
  });

  const listAt = (
    seconds: number,
    from: PlanWithFacts,
    events: Events = [],
    placement = buildCountedPlacement(10, 10),
  ) => listObjections(getShop(), from, { ...placement, at: timeAt(seconds) }, [stepDone('scale-out', 105), ...events]);
  const recordServed = (warning: { writeWarning?: string } = {}) => {
    const data = { at: timeAt(106), canWrite: 'all', regions: [HOME], routedTo: [HOME], writer: HOME } as const;
    return eventAt({ type: 'users-observed', by: 'muster:reconciler', data: { ...data, ...warning } }, 106);
  };

  test('says that its workers are stopped', () => {
    const stopped = stepActing('fence', capacityAct('ecs orders', HOME, [0, 0, 2]), 106);
    expect(listAt(110, planInOutage(getShop(), 4, 'healthy'), [stopped])).toEqual([
      expect.stringContaining('but Muster has stopped its workers. Abort'),
    ]);
  });

  test('while test writes still fail, stops only a forced move after its first minute, and advises no Abort', () => {
    const events = [recordServed({ writeWarning: 'HTTP 500' })];
    const listFor = (from: PlanWithFacts) => [110, 200].map((seconds) => listAt(seconds, from, events));

    expect(listFor(planInOutage(getShop(), 0, 'healthy'))).toEqual([[], []]);
    expect(listFor(planInOutage(getShop(), 0))).toEqual([
      [],
      [expect.stringMatching(/but test writes fail\. Try a write, and choose Skip if it fails too$/)],
    ]);
  });

  test('blocks a forced move whose preflight came too early to see it', () => {
    expect(listAt(110, planInOutage(getShop(), 0))).toEqual([expect.stringContaining('Users are served again')]);
  });

  test('after a failure of its database, needs the word of RDS or of the reconciler', () => {
    const { plan, facts } = planInOutage(getShop(), 0, 'healthy');
    const parts = [{ part: 'database', verdict: 'lost', says: 'rebooting', since: timeAt(0) }] as const;
    const from = { plan, facts: { ...facts, home: { parts, lookedAt: [timeAt(0)] } } };
    const unread = withRegion(buildCountedPlacement(10, 10), HOME, {
      cluster: { ...unknown('not queried'), at: timeAt(0) },
    });
    const served = [expect.stringContaining('Users are served again')];

    expect(listAt(110, from, [], unread)).toEqual([]);
    expect([listAt(110, from), listAt(110, from, [recordServed()], unread)]).toEqual([served, served]);
  });
});

test('a partly failing target does not count as better than a home that flaps', () => {
  const usersSeen = (canWrite: 'all' | 'none', seconds: number) => {
    const data = { at: timeAt(seconds), canWrite, regions: [HOME], routedTo: [HOME], writer: HOME };
    return eventAt({ type: 'users-observed', by: 'muster:reconciler', data }, seconds);
  };
  const app = { ...getShop(), verify: { ...getShop().verify, needsWriter: false } };
  const listAt = (seconds: number, targetOk: number, events: Events) =>
    listObjections(app, planInOutage(app, 0), { ...buildCountedPlacement(0, targetOk), at: timeAt(seconds) }, events);
  const flap = [usersSeen('all', 102), usersSeen('none', 105)];
  expect(listAt(110, 8, flap)).toEqual([expect.stringContaining('users recovered only minutes ago')]);
  expect([listAt(110, 8, []), listAt(110, 10, flap), listAt(705, 8, flap)]).toEqual([[], [], []]);
});

test('the gate follows the flaps of an outage that had returned before the plan', () => {
  const app = { ...getShop(), verify: { ...getShop().verify, needsWriter: false } };
  const { plan, facts } = buildPlanAndFacts('healthy', { app });
  const flap = (['none', 'all', 'none'] as const).map((canWrite, index) => {
    const data = { at: timeAt(700 + index), canWrite, regions: [HOME], routedTo: [HOME], writer: HOME };
    return eventAt({ type: 'users-observed', by: 'muster:reconciler', data }, 700 + index);
  });
  const listWith = (earlier: object) =>
    listObjections(
      app,
      { plan, facts: { ...facts, earlier } },
      { ...buildCountedPlacement(0, 4), at: timeAt(710) },
      flap,
    );
  expect(listWith({ outageReturnedAt: timeAt(0) })).toEqual([expect.stringContaining('recovered only minutes ago')]);
  expect(listWith({})).toEqual([]);
});

test('an objection to a partly failing target stands when its later checks prove nothing', async () => {
  let asked = 0;
  // Five checks pass, then none. A health endpoint that fails every check may only need the writer.
  fakeNetwork.ask = ({ host }) => ({ status: host === STANDBY_IP && ++asked > 5 ? 503 : 200 });
  const context = lookAt(getShop(), planInOutage(getShop(), 4), [stepDone('scale-out', 105)]);
  expect(await findObjection(context, 'health-pages', true)).toMatchObject({
    why: expect.stringContaining('The application fails in us-west-2'),
  });
});

test('scale-out does not wait for worker services when home is impaired', () => {
  const app = withServices(({ name }) => ({ worker: name === 'orders' }));
  const services = [
    known(observedService({ min: 6, desired: 6, max: 24, running: 6, healthy: 6 })),
    known(observedService({ name: 'orders', min: 3, desired: 3, max: 12, running: 0, healthy: undefined })),
  ];
  const decideFor = (from: PlanWithFacts) => scaleOut.decide(services, lookAt(app, from, [stepDone('fence', 105)])).do;
  expect([decideFor(planInOutage(app, 0)), decideFor(buildPlanAndFacts('lost', { app }))]).toEqual(['done', 'wait']);
});

test('a slow scale-out counts as stalled only while users’ requests are failing', () => {
  const started = eventAt({ type: 'step-started', by: 'x', data: { step: 'scale-out', region: STANDBY } }, 100);
  const getStallWith = (ok: number) => {
    const { operation, now_ms } = lookAt(getShop(), planInOutage(getShop(), ok, 'healthy'), [started], 230);
    return getStall_s(operation, operation.steps.get('scale-out'), now_ms);
  };
  expect([getStallWith(4), getStallWith(10)]).toEqual([130, undefined]);
});

test('when home is impaired, retries Route 53 every 5 seconds, then every minute', () => {
  const started = eventAt({ type: 'step-started', by: 'x', data: { step: 'switch-traffic', region: STANDBY } }, 100);
  const decideAt = (seconds: number, from: PlanWithFacts) =>
    createRoute53WaitDecision('503', lookAt(getShop(), from, [started], seconds));
  const impaired = planInOutage(getShop(), 4);
  expect([decideAt(110, impaired), decideAt(220, impaired), decideAt(110, buildPlanAndFacts('lost'))]).toMatchObject([
    { every_s: 5 },
    { every_s: 60 },
    { every_s: 60 },
  ]);
});

test('home flaps if it passed the plan’s checks under an open alert, and fails again', () => {
  const app = { ...getShop(), verify: { ...getShop().verify, needsWriter: false } };
  const { plan, facts } = planInOutage(app, 10, 'healthy');
  const users = { at: timeAt(0), canWrite: 'unknown', regions: [HOME], routedTo: [HOME], writer: HOME } as const;
  const listUnder = (isPartial: boolean) => {
    const from = { plan, facts: { ...facts, users, alert: { since: timeAt(-180), isPartial } } };
    return listObjections(app, from, { ...buildCountedPlacement(0, 4), at: timeAt(110) });
  };
  // Under an alert about some users, the plan's checks may have passed by chance.
  expect([listUnder(false), listUnder(true)]).toEqual([[expect.stringContaining('recovered only minutes ago')], []]);
});
