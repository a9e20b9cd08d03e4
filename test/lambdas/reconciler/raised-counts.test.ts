import { afterEach, describe, expect, test, vi } from 'vitest';
import type { Operation } from '../../../core/operation/operation.ts';
import { COUNTED_CHECKS } from '../../../core/plan/health/checks.ts';
import type { Plan } from '../../../core/plan/plan.ts';
import { endBake, rollBackEndedOperation } from '../../../lambdas/reconciler/adjust.ts';
import { cleanUpDrills } from '../../../lambdas/reconciler/clean-drills.ts';
import { END_OPERATION, parseResource } from '../../core/acts.ts';
import { approvedOperation, buildPlanAndFacts, HOME, STANDBY } from '../../core/fixture.ts';
import type { WorkloadScene } from '../../core/placed.ts';
import { fakeAws, listInputs } from '../aws.ts';
import { stepActing, stepDone } from '../steps/fixture.ts';
import { stubPlacement } from '../stub-placement.ts';
import { buildOperation, IDLE, operationEnded, scaledForTest } from './operations.ts';
import { setUpReconciler } from './set-up-reconciler.ts';

afterEach(() => vi.restoreAllMocks());

const withPlan = (operation: Operation, plan: Partial<Plan>): Operation => ({
  ...operation,
  plan: { ...operation.plan, forced: false, ...plan },
});
const scaledAtHome = stepActing('scale-out', END_OPERATION, 70, {
  resource: parseResource('ecs web'),
  region: HOME,
  before: IDLE,
  after: { desired: 3 },
});
const DRILL = withPlan(buildOperation([scaledForTest(60), operationEnded('failed', 400)]), {
  kind: 'drill',
  from: STANDBY,
});
const FAILBACK = withPlan(buildOperation([scaledAtHome, operationEnded('aborted', 400)]), {
  kind: 'failback',
  from: STANDBY,
  to: HOME,
});
const MOVE = approvedOperation(
  [stepDone('verify', 390), operationEnded('succeeded', 400)],
  buildPlanAndFacts('healthy'),
);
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

  async function reconcile(where: Partial<WorkloadScene>) {
    const observations = stubPlacement({ writer: active, users: [active], [idleSide]: { web: 9 }, ...where });
    const calls = fakeAws(ANSWERS);
    const { run, listNewEvents } = await setUpReconciler([], 20_000);
    await run(duty, { operations: [operation] });

    const left = listNewEvents().flatMap(({ data }) => ('left' in data ? data.left : []));
    return {
      counts: listInputs(calls, 'UpdateService').flatMap(({ service, desiredCount }) =>
        service === 'web' ? [desiredCount] : [],
      ),
      isNamed: left.some((entry) => entry?.resource.name === 'web'),
      checkCount: observations.mock.lastCall?.[1],
    };
  }

  test.each<[string, Partial<WorkloadScene>]>([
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
