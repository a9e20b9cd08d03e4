import { describe, expect, test } from 'vitest';
import type { ApplicationLoad } from '../../../../core/aws/load.ts';
import { known, unknown } from '../../../../core/base/observed.ts';
import { type ReadAws, ReadError } from '../../../../core/checks/check.ts';
import { listMinimumsToRelease } from '../../../../core/operation/held-minimums.ts';
import { formatServiceGrowth } from '../../../../core/plan/capacity/load.ts';
import type { Topology } from '../../../../core/plan/placement/topology.ts';
import { sampleFleetLoad } from '../../../../core/readiness/load.ts';
import { planAgain } from '../../../../lambdas/steps/plan-again.ts';
import { scaleOut } from '../../../../lambdas/steps/scale-out/step.ts';
import { buildStepContext, stepActing, stepDone } from '../../../lambdas/steps/fixture.ts';
import {
  approvedOperation,
  buildPlanAndFacts,
  buildTerms,
  buildTestConfig,
  buildTopology,
  getShop,
  HOME,
  observedService,
  STANDBY,
  timeAt,
} from '../../fixture.ts';

const sampled = (count: number, more = {}) => ({
  loadSamples: known([{ service: 'web', counts: [7, count, 8], ...more }]),
});
const running = (desired: number) => ({ homeServices: [known(observedService({ region: HOME, desired }))] });
const plan = (change: Partial<Topology>) => buildPlanAndFacts('lost', { topology: change });

describe('the task count of a plan', () => {
  test.each([
    ['a sample', sampled(20), 20, 'web: 20 tasks, the peak of 24 hours (muster.yaml: 6).'],
    ['home', { ...sampled(9), ...running(12) }, 12, 'web: 12 tasks, the count in us-east-1 (muster.yaml: 6).'],
    ['active.max', sampled(30), 24, 'web gets 24 of 30 tasks, capped by active.max.'],
    [
      'the quota',
      { ...sampled(20, { share: 0.5 }), ...running(22) },
      13,
      'web gets 13 of 22 tasks, capped by the Fargate quota.',
    ],
  ])('the planned task count is determined by %s', (_, change, count, notice) => {
    const { plan: made, facts } = plan(change);
    expect(made.capacity[0]).toEqual({ service: 'web', min: count, desired: count, max: 24 });
    expect(facts.load?.grown.map(formatServiceGrowth).join()).toContain(`web: ${count} tasks`);
    expect(facts.notices).toContain(notice);
    expect(facts.warnings?.includes(notice)).toBe(notice.includes('capped'));
  });

  test('without load samples, the plan uses the configured task count and says so', () => {
    const [none, silent] = [
      plan({ loadSamples: known([]), ...running(2) }),
      plan({ loadSamples: unknown('no answer') }),
    ];
    expect([none.plan, silent.plan]).toEqual([buildPlanAndFacts().plan, buildPlanAndFacts().plan]);
    expect(none.facts.notices.join()).toContain('no sample');
    expect(silent.facts.notices.join()).toContain('could not read its samples');
  });

  test('the plan uses the configured task count with `followLoad: false`', () => {
    const withKey = (followLoad: unknown) =>
      getShop(buildTestConfig((raw) => Object.assign(raw.applications.shop, { followLoad })));
    expect(buildPlanAndFacts('lost', { app: withKey(false), topology: sampled(20) }).plan.capacity[0]?.desired).toBe(6);
    expect(() => withKey('often')).toThrow(/applications\.shop\.followLoad.*true/s);
  });

  test.each([{}, sampled(20)])('replanning for a later approval round keeps the task count', (change) => {
    const operation = approvedOperation([], plan(change));
    expect(planAgain(operation, getShop(), buildTopology('lost', running(23)))).toMatchObject({
      value: { plan: operation.plan },
    });
  });
});

test.each([
  ['lost', 119, 'wait'],
  ['lost', 120, 'done'],
  ['healthy', 600, 'wait'],
] as const)(
  'with home %s and 5 of 20 tasks running after %i s, the scale-out step returns `%s`',
  (verdict, elapsed_s, what) => {
    const context = buildStepContext('scale-out', 100 + elapsed_s, {
      from: buildPlanAndFacts(verdict, { topology: sampled(20) }),
    });
    const web = observedService({ min: 20, desired: 20, max: 24, running: 5, healthy: 5 });
    const orders = observedService({ name: 'orders', min: 3, desired: 3, max: 12, running: 3, healthy: undefined });
    expect(scaleOut.decide([known(web), known(orders)], context as never).do).toBe(what);
  },
);

describe('restoring a raised minimum to `active.min`', () => {
  const raised = (from: number, to: number) => {
    const [resource, after] = [{ kind: 'ecs', name: 'web' } as const, { min: to, desired: to, max: 24 }];
    const change = { resource, region: STANDBY, before: { ...after, min: from }, after };
    return stepActing(
      'prewarm',
      { kind: 'set-capacity', service: resource, region: STANDBY, capacity: after },
      101,
      change,
    );
  };
  const moved = (events: ReturnType<typeof raised>[]) =>
    approvedOperation([...events, stepDone('verify', 200)], plan(sampled(20)));
  const expired = (to: number) => ({ ...approvedOperation([raised(1, to)]), ended: { outcome: 'expired' } }) as never;
  const at = (seconds: number) => Date.parse(timeAt(seconds));

  test('a raised minimum returns to `active.min` 15 minutes after verification', () => {
    const holder = moved([raised(1, 20)]);
    expect(listMinimumsToRelease(holder, [holder], at(1_099))).toEqual([]);
    expect(listMinimumsToRelease(holder, [holder], at(1_100))).toEqual([
      { service: 'web', heldMin: 20, minToRestore: 4 },
    ]);
  });

  test.each([
    [true, 1],
    [false, 0],
  ] as const)('a failback to both regions releases the minimum of a worker', (worker, count) => {
    const services = getShop().services.map((one) => ({ ...one, worker }));
    const terms = buildTerms({ ...getShop(), serves: 'both', services });
    const move = approvedOperation([raised(1, 20), stepDone('verify', 200)], plan(sampled(20)), terms);
    const holder = { ...move, plan: { ...move.plan, kind: 'failback' }, ended: { outcome: 'succeeded' } } as never;
    expect(listMinimumsToRelease(holder, [holder], at(1_100))).toHaveLength(count);
  });

  test('a minimum that an expired request raised also returns to `active.min`', () => {
    const [more, less] = [moved([raised(12, 20)]), moved([])];
    expect(listMinimumsToRelease(more, [more, expired(12)], at(1_100))).toEqual([
      { service: 'web', heldMin: 20, minToRestore: 4 },
    ]);
    expect(listMinimumsToRelease(less, [less, expired(22)], at(1_100))).toEqual([
      { service: 'web', heldMin: 22, minToRestore: 4 },
    ]);
  });

  test.each([
    ['kept', [], 7],
    ['restored', [{ resource: { kind: 'ecs', name: 'web' }, region: STANDBY, value: {} }], 6],
  ])('a promote lowers the minimum after an aborted drill that %s its higher one', (_, done, heldMin) => {
    const promote = approvedOperation([raised(done.length > 0 ? 4 : 7, heldMin), stepDone('verify', 300)]);
    const drill = {
      ...approvedOperation([raised(4, 7)]),
      plan: { ...promote.plan, kind: 'drill' },
      ended: { outcome: 'aborted' },
      rollback: { done, left: [] },
    } as never;
    expect(listMinimumsToRelease(promote, [promote, drill], Date.parse(timeAt(3_600)))).toEqual([
      { service: 'web', heldMin, minToRestore: 4 },
    ]);
  });
});

describe('load samples', () => {
  const fleet = { shop: getShop() };
  const sample = (before: readonly ApplicationLoad[], hour: number, count: number | 'silent') => {
    const read = (async ({ region }) => {
      if (count === 'silent' && region === HOME) throw new ReadError('silent', 'web', 'no answer', '');
      return { status: 'ACTIVE', desiredCount: region === HOME ? count : 2, Quota: { Value: 100 } };
    }) as ReadAws;
    return sampleFleetLoad(fleet, before, async () => read, timeAt(hour * 3_600));
  };
  const countsOf = (load: readonly ApplicationLoad[]) => load[0]?.services[0]?.counts;

  test('keeps up to 24 hourly samples of the busier region’s task count', async () => {
    let load = await sample(await sample([], 0, 20), 0.1, 6);
    expect(countsOf(load)).toEqual([20]);
    for (let hour = 1; hour <= 24; hour += 1) load = await sample(load, hour, 0);
    expect(countsOf(load)).toEqual(Array.from({ length: 24 }, () => 2));
  });

  test('keeps old load samples while the home region is down', async () => {
    const load = await sample([], 0, 20);
    expect(await sample(load, 48, 'silent')).toEqual(load);
  });
});
