import { afterEach, describe, expect, test, vi } from 'vitest';
import type { Operation } from '../../../core/engine/operation.ts';
import { COUNTED_CHECKS } from '../../../core/plan/health/checks.ts';
import type { Plan } from '../../../core/plan/plan.ts';
import { endBake, rollBackEndedOperation } from '../../../lambdas/reconciler/adjust.ts';
import { cleanUpDrills } from '../../../lambdas/reconciler/clean-drills.ts';
import { END, resource } from '../../core/acts.ts';
import { approvedOperation, HOME, planned, STANDBY } from '../../core/fixture.ts';
import type { Where } from '../../core/placed.ts';
import { fakeAws, inputsOf } from '../aws.ts';
import { place } from '../place.ts';
import { acted, ended } from '../steps/fixture.ts';
import { found } from './found.ts';
import { end, IDLE, operationWith, scaledForTest } from './operations.ts';

afterEach(() => vi.restoreAllMocks());

const withPlan = (operation: Operation, plan: Partial<Plan>): Operation => ({
  ...operation,
  plan: { ...operation.plan, forced: false, ...plan },
});
const scaledAtHome = acted('scale-out', END, 70, {
  resource: resource('ecs web'),
  region: HOME,
  before: IDLE,
  after: { desired: 3 },
});
const DRILL = withPlan(operationWith([scaledForTest(60), end('failed', 400)]), { kind: 'drill', from: STANDBY });
const FAILBACK = withPlan(operationWith([scaledAtHome, end('aborted', 400)]), {
  kind: 'failback',
  from: STANDBY,
  to: HOME,
});
const MOVE = approvedOperation([ended('verify', 390), end('succeeded', 400)], planned('healthy'));
const ANSWERS = {
  DescribeServices: ({ services }: { services: string[] }) => ({
    services: services.map((serviceName) => ({ serviceName, status: 'ACTIVE', desiredCount: 9, runningCount: 9 })),
  }),
  DescribeScalableTargets: {},
  DescribeTargetHealth: {},
  RegisterScalableTarget: {},
  UpdateService: {},
};

describe.each([
  ['a drill', cleanUpDrills, DRILL, 'standby', 3],
  ['an aborted failback', rollBackEndedOperation, FAILBACK, 'home', 3],
  ['the bake', endBake, MOVE, 'home', 1],
] as const)('after %s, a count that people have raised', (_, duty, operation, idleSide, ownCount) => {
  const [idle, active, activeSide] = idleSide === 'home' ? [HOME, STANDBY, 'standby'] : [STANDBY, HOME, 'home'];
  const OUTAGE = { [activeSide]: 'lost' };

  async function reconcile(where: Partial<Where>) {
    const observations = place({ writer: active, users: [active], [idleSide]: { web: 9 }, ...where });
    const calls = fakeAws(ANSWERS);
    const { run, told } = await found([], 20_000);
    await run(duty, { operations: [operation] });

    const left = told().flatMap(({ data }) => ('left' in data ? data.left : []));
    return {
      counts: inputsOf(calls, 'UpdateService').flatMap(({ service, desiredCount }) =>
        service === 'web' ? [desiredCount] : [],
      ),
      isNamed: left.some((entry) => entry?.resource.name === 'web'),
      checkCount: observations.mock.lastCall?.[1],
    };
  }

  test.each<[string, Partial<Where>]>([
    ['users are down', OUTAGE],
    ['users are there', { users: [idle] }],
    ['some users are there', { users: [HOME, STANDBY] }],
    ['users may be there', { users: 'unknown' }],
    ['the writer is there', { writer: idle }],
    ['the writer is moving', { writer: null }],
    ['users are down, and it cannot be read', { ...OUTAGE, [idleSide]: 'apis-silent' }],
  ])('stays while %s', async (_, where) => {
    expect(await reconcile(where)).toMatchObject({ counts: [], isNamed: true });
  });
  test('is lowered once several checks show that the other region serves', async () => {
    expect(await reconcile({})).toEqual({ counts: [1], isNamed: false, checkCount: COUNTED_CHECKS });
  });
  test('holds nothing up once it is back at Muster’s own, even while users are down', async () => {
    expect(await reconcile({ ...OUTAGE, [idleSide]: { web: ownCount } })).toMatchObject({ counts: [1] });
  });
});
