import fc from 'fast-check';
import { afterAll, beforeEach, describe, expect, test, vi } from 'vitest';
import type { Config } from '../../../core/base/config/schema.ts';
import { known } from '../../../core/base/observed.ts';
import { buildFailbackTopology, movedAtHome } from '../../core/way-home.ts';
import { fakeAws } from '../aws.ts';
import { AWAKE, afterSecondApproval, alone, anyMoves, type Moves, STARTS } from './rules/draws.ts';
import { Model } from './rules/model.ts';
import { DEFECTS, type Planted } from './rules/planted.ts';
import { BEGINNINGS, WAYS, type Way } from './rules/ways.ts';
import { RulesWorld } from './rules/world.ts';

/** What a planted defect makes of the rules; nothing, but for the tests at the end of this file. */
const planted = vi.hoisted(() => ({ by: {} as Planted, isEvaluatingVote: false }));
vi.mock('../../../core/approvals/votes.ts', async (load) => {
  const real = await load<typeof import('../../../core/approvals/votes.ts')>();
  const evaluateVote: typeof real.evaluateVote = (...all) => {
    planted.isEvaluatingVote = true;
    try {
      return (planted.by.judgeVote?.(real.evaluateVote) ?? real.evaluateVote)(...all);
    } finally {
      planted.isEvaluatingVote = false;
    }
  };
  return { ...real, evaluateVote };
});
vi.mock('../../../core/approvals/quorum.ts', async (load) => {
  const real = await load<typeof import('../../../core/approvals/quorum.ts')>();
  const evaluateQuorum: typeof real.evaluateQuorum = (...all) => {
    // Votes are judged by the real quorum, so that a defect must show in what Muster does, and not just in a refusal.
    if (planted.isEvaluatingVote) return real.evaluateQuorum(...all);
    return (planted.by.quorum?.(real.evaluateQuorum) ?? real.evaluateQuorum)(...all);
  };
  return { ...real, evaluateQuorum };
});
vi.mock('../../../core/plan/targets.ts', async (load) => {
  const real = await load<typeof import('../../../core/plan/targets.ts')>();
  const targetsOf = (...all: Parameters<typeof real.applyPlanToApp>) =>
    (planted.by.targetsOf?.(CONFIG) ?? real.applyPlanToApp)(...all);
  return { ...real, applyPlanToApp: targetsOf };
});
vi.mock('../../../core/approvals/freshness.ts', async (load) => {
  const real = await load<typeof import('../../../core/approvals/freshness.ts')>();
  const tooOld = (...all: Parameters<typeof real.findStaleApprovalReason>) =>
    (planted.by.tooOld?.(real.findStaleApprovalReason) ?? real.findStaleApprovalReason)(...all);
  return { ...real, findStaleApprovalReason: tooOld };
});
vi.mock('../../../core/operation/folds/abort.ts', async (load) => {
  const real = await load<typeof import('../../../core/operation/folds/abort.ts')>();
  const foldAbort = (...all: Parameters<typeof real.foldAbort>) =>
    (planted.by.foldAbort?.(real.foldAbort) ?? real.foldAbort)(...all);
  return { ...real, foldAbort };
});
vi.mock('../../../lambdas/runner/no-return.ts', async (load) => {
  const real = await load<typeof import('../../../lambdas/runner/no-return.ts')>();
  const takeBackRefused = (...all: Parameters<typeof real.withdrawRefusedCall>) =>
    (planted.by.takeBackRefused?.(real.withdrawNoReturn) ?? real.withdrawRefusedCall)(...all);
  return { ...real, withdrawRefusedCall: takeBackRefused };
});

vi.mock('../../../lambdas/runner/step.ts', async (load) => {
  const real = await load<typeof import('../../../lambdas/runner/step.ts')>();
  const isOrdered = (...all: Parameters<typeof real.isOrderedWithAbort>) =>
    (planted.by.isOrdered?.(real.isOrderedWithAbort) ?? real.isOrderedWithAbort)(...all);
  return { ...real, isOrderedWithAbort: isOrdered };
});
vi.mock('../../../lambdas/steps/preflight/step.ts', async (load) => {
  const { preflight: real } = await load<typeof import('../../../lambdas/steps/preflight/step.ts')>();
  const observe: typeof real.observe = (...all) => (planted.by.preflight?.(real) ?? real).observe(...all);
  return { preflight: { ...real, observe } };
});

/** Home is ready, and its database follows the writer. */
vi.mock('../../../lambdas/plan/observe.ts', () => ({
  observeForNewRound: async () => buildFailbackTopology(),
  observeAppDatabase: async () => known(movedAtHome()),
}));
vi.mock('../../../lambdas/plan/check-home.ts', () => ({ checkHome: async () => [] }));
vi.mock('../../../lambdas/plan/health-observer.ts', () => ({
  HealthObserver: class {
    probeHome = async () => ({ result: 'ok' });
  },
}));
vi.mock('../../../lambdas/steps/gate/objection.ts', async (load) => ({
  ...(await load<typeof import('../../../lambdas/steps/gate/objection.ts')>()),
  findObjection: async () => undefined,
}));
/** Asked once more, people are asked about what is needed by then. */
const needed = vi.hoisted(() => ({ now: (): unknown => undefined }));
vi.mock('../../../lambdas/steps/plan-again.ts', async (load) => ({
  ...(await load<typeof import('../../../lambdas/steps/plan-again.ts')>()),
  planRepeatedRound: () => needed.now(),
  planAgain: () => ({ ok: true, value: needed.now() }),
}));

/** Deploys change it in place: the functions hold this very object. */
const CONFIG = {} as Config;

vi.useFakeTimers({ toFake: ['Date'] });
afterAll(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});
beforeEach(() => {
  planted.by = {};
  // The report finds nothing in AWS.
  fakeAws({ SendTaskSuccess: {}, Publish: {} });
});

const property = (ways: readonly Way[], moves: fc.Arbitrary<Moves>) =>
  fc.asyncProperty(fc.constantFrom('ana', 'ana', 'dee'), fc.constantFrom(...ways), moves, fc.scheduler(), judged);

const movedWays = new Set<Way>();

async function judged(requester: string, way: Way, all: Moves, order: fc.Scheduler): Promise<void> {
  reset(CONFIG, BEGINNINGS[way].config);
  const world = new RulesWorld(CONFIG, BEGINNINGS[way], requester, (now_ms) => vi.setSystemTime(now_ms));
  const model = new Model(requester, way);
  needed.now = () => world.aws.needed();
  let told = 0;
  const judge = (): void => {
    for (; told < world.history.length; told += 1) {
      const happened = world.history[told];
      const wrong = happened === undefined ? undefined : model.next(happened);
      if (wrong !== undefined) throw new Error(wrong);
    }
  };
  // People are asked before anything else can happen.
  await world.together([alone({ do: 'machine' })], order);
  judge();
  for (const actors of all) {
    const expected = model.expects(actors, world.now, CONFIG);
    await world.together(actors, order);
    judge();
    const answered = world.history.findLast(({ what }) => what === 'answered');
    if (expected === undefined || answered?.what !== 'answered') continue;
    const isAccepted = answered.refusal === undefined;
    if (isAccepted !== (expected === 'accepted')) throw new Error(`${answered.refusal ?? 'accepted'}, not ${expected}`);
  }
  // With AWS well it comes to an end: without people, unless it is paused behind the point of no return; with them; and
  // without them once more, who may be too few to approve what they ask for again.
  world.aws.answers = 'takes';
  for (const turn of Array(100).keys()) {
    if (model.isOver) break;
    const awake = turn < 30 || turn >= 60 ? [] : AWAKE;
    for (const one of [{ do: 'machine' } as const, ...awake]) await world.together([alone(one)], order);
    world.pass(turn % 2 === 0 ? 60 : 1_000);
    judge();
  }
  const wrong = model.isOver ? model.atRest(world.aws.hasMoved) : 'it never came to an end';
  if (wrong !== undefined) throw new Error(wrong);
  if (world.aws.hasMoved) movedWays.add(way);
}

function reset(config: Config, fresh: Config): void {
  for (const key of Object.keys(config)) Reflect.deleteProperty(config, key);
  Object.assign(config, structuredClone(fresh));
}

/** `RUNS=20000 SEED=7 npx vitest run test/lambdas/functions/rules.slow.test.ts` draws more. */
const RUNS = Number(process.env['RUNS'] ?? 600);
const SEED = Number(process.env['SEED'] ?? 20261128);

test(`voting, quorum and abort rules hold in ${RUNS} random interleavings`, async () => {
  await fc.assert(property(WAYS, anyMoves), { numRuns: RUNS, seed: SEED });
  await fc.assert(property(['failback'], afterSecondApproval), { numRuns: Math.ceil(RUNS / 6), seed: SEED });
  // A stand-in that no longer fits would stop a way early, and every rule would hold.
  expect(movedWays).toEqual(new Set(WAYS));
});

describe('deliberate defects', () => {
  test.each(Object.entries(DEFECTS))(
    'the property test detects the defect: %s',
    async (_, { way, from, ...defect }) => {
      planted.by = defect;
      const drawn = property(way === undefined ? WAYS : [way], from === undefined ? anyMoves : STARTS[from]);
      const { failed, errorInstance } = await fc.check(drawn, { numRuns: 6_000, seed: SEED, endOnFailure: true });
      expect(failed).toBe(true);
      // By a rule of the model, and not because something broke.
      expect(String(errorInstance)).toMatch(/^Error: /);
    },
  );
});
