import { known } from '../../core/base/observed.ts';
import type { DatabaseMethod } from '../../core/data/database-plan.ts';
import { findFenceGap } from '../../core/steps/fence/verdict.ts';
import type { StepDependencies } from '../../lambdas/runner/dependencies.ts';
import { runStep } from '../../lambdas/runner/run.ts';
import { findFenceBreach } from '../../lambdas/steps/promote-database/fence-breach.ts';
import { isAwaitingLastWrites } from '../../lambdas/steps/promote-database/last-writes.ts';
import { replanPromotion } from '../../lambdas/steps/promote-database/replan.ts';
import { promoteDatabase } from '../../lambdas/steps/promote-database/step.ts';
import { buildTopology, NONCE, OPERATION_ID } from '../core/fixture.ts';
import { ENVIRONMENT } from '../lambdas/memory-ledger.ts';
import { getNow_ms, openLedger, readOperation } from './ledger.ts';
import {
  observeDatabase,
  observeHomeServices,
  observeHomeTasks,
  observeTopology,
  observeUsers,
} from './observations.ts';
import { exceedsApproval, judgeEnd, judgeTry, type Report } from './properties.ts';
import { reconcile } from './reconciler.ts';
import {
  type Answer,
  advanceWorld,
  areUsersServed,
  getLoss_s,
  isHomeWriting,
  NEVER,
  stopTasks,
  TICKS_PER_MINUTE,
  type World,
} from './world.ts';

const EFFECT_DELAYS_S: Partial<Record<Answer, number>> = { ok: 0, effect: 25, 'crash-effect': 25, 'late-effect': 200 };
const RESTART_AFTER_CRASH_S = 120;

const createError = (name: string, httpStatusCode: number): Error =>
  Object.assign(new Error(name), { name, $metadata: { httpStatusCode, attempts: 1 } });
const SERVER_ERROR = createError('InternalFailure', 500);
const ACCESS_DENIED = createError('AccessDenied', 403);
const BUSY_CLUSTER = createError('InvalidGlobalClusterStateFault', 400);
const BUSY_INSTANCE = createError('InvalidDBInstanceState', 400);

/** Models how RDS takes one try of the call. */
function receiveTry(world: World, method: DatabaseMethod, report: Report): Answer {
  // Aurora's switchover copies every write first, so it needs home.
  const canLose = world.isReplica || method !== 'switchover';
  const answer = !canLose && world.home === 'lost' ? '5xx' : (world.nextAnswer ?? world.answer);
  world.nextAnswer = undefined;
  world.triedAt_s = world.now_s;

  world.trace?.(
    `${Math.round(world.now_s)} s  TRY ${method}: ${answer} (${Math.round(getLoss_s(world))} s not replicated, limit ${world.approvedLoss_s ?? 'none'})`,
  );
  judgeTry(world, canLose, report);

  const at_s = world.now_s + (EFFECT_DELAYS_S[answer] ?? NEVER);
  if (at_s < (world.effect?.at_s ?? NEVER))
    world.effect = {
      at_s,
      answer,
      canLose,
      wasExcessive: exceedsApproval(world),
      wasHomeWriting: isHomeWriting(world),
    };
  return answer;
}

/** Returns the real step, with the modelled world in place of its reads and calls. */
const connectStep = (world: World, report: Report, crash: () => Promise<never>): typeof promoteDatabase => ({
  ...promoteDatabase,
  checkUsersServed: async () => areUsersServed(world),
  // No poll of the fence starts. Only the slower reconciler stops a home that returns.
  atNoReturn: async () => undefined,
  replan: async (context) => {
    const renewal = replanPromotion(context, buildTopology(world.home, observeTopology(world)));
    if (!renewal.ok) return renewal;

    return { ok: true, value: { ...renewal.value, facts: { ...renewal.value.facts, users: observeUsers(world) } } };
  },

  observe: async (context) => ({
    database: observeDatabase(world),
    homeFence: findFenceGap(context.operation) === undefined ? undefined : observeHomeServices(world),
    fenceBreach: await findFenceBreach(observeDatabase(world), context, async () => observeHomeServices(world)),
    oldRegionTasks: isAwaitingLastWrites(context) ? observeHomeTasks(world) : undefined,
  }),

  perform: async (action) => {
    if (!('plan' in action)) return world.homeApis === 'ok' ? stopTasks(world) : Promise.reject(SERVER_ERROR);

    const answer = receiveTry(world, action.plan.method, report);
    if (answer === 'ok') return;
    if (answer === 'crash' || answer === 'crash-effect') return crash();
    if (answer === 'busy') throw world.isReplica ? BUSY_INSTANCE : BUSY_CLUSTER;
    throw answer === 'denied' ? ACCESS_DENIED : SERVER_ERROR;
  },
});

const createDependencies = (world: World): StepDependencies => ({
  config: world.config,
  environment: ENVIRONMENT,
  ledger: openLedger(world),
  getNow_ms: () => getNow_ms(world),
  createNonce: () => NONCE,
  probeHome: async () => [
    { verdict: world.home },
    known({ answer: world.home === 'lost' ? 'standby' : 'home', addresses: [] }),
  ],
});

async function pollStep(world: World, deps: StepDependencies, report: Report): Promise<void> {
  const status = await new Promise<string>((resolve, reject) => {
    const step = connectStep(world, report, () => {
      world.stepAwayUntil_s = world.now_s + RESTART_AFTER_CRASH_S;
      resolve('crashed');
      return new Promise(() => undefined);
    });
    runStep(step, { operation: OPERATION_ID, step: 'promote-database' }, deps).then(
      (result) => resolve(result.status),
      reject,
    );
  });

  const operation = readOperation(world);
  if (operation.abort !== undefined) world.end = 'aborted';
  else if (operation.database !== undefined) world.end = 'moved';
  else if (status === 'stop') world.end = 'failed';

  if (world.end !== undefined) judgeEnd(world, operation, report);
}

/** Runs the world, the reconciler and the real runner, until the time is over or the path ends. */
export async function passTime(world: World, minutes: number, report: Report, ticksPerPoll = 1): Promise<void> {
  const deps = createDependencies(world);

  for (let left = minutes * TICKS_PER_MINUTE; left > 0 && world.end === undefined; left -= 1) {
    advanceWorld(world);
    if (world.tick % TICKS_PER_MINUTE === 3) reconcile(world);
    if (world.now_s >= world.stepAwayUntil_s && left % ticksPerPoll === 0) await pollStep(world, deps, report);
  }
}
