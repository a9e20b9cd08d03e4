import type { Operation } from '../../../core/operation/operation.ts';
import { getLatestFenceVerdict } from '../../../core/steps/fence/verdict.ts';
import { ACCOUNT, type World } from '../../world/world.ts';
import {
  ANA,
  approve,
  approveWhileAsked,
  askForPromote,
  askForUnfence,
  BO,
  byHand,
  confirmApproval,
  HOME,
  promoteByTwo,
  watchFor,
} from '../actions.ts';
import type { Scenario } from '../scenario.ts';
import { offers } from '../seen.ts';
import { changeShop } from './aws.ts';
import { requested, until } from './people.ts';
import { stopExecution } from './reconciler.ts';

const REASON = { reason: 'us-east-1 does not answer' };
const LISTENER =
  'arn:aws:elasticloadbalancing:us-east-1:111122223333:listener/app/shop-use1/3c1f0f3e8d6b5a49/9a8b7c6d5e4f3a2b';

/** Adds `fence.listeners` to the shop, so that home's load balancer rejects users while home is fenced. */
export const withListener: NonNullable<Scenario['config']> = (config) =>
  changeShop(config, (shop) => ({
    ...shop,
    fence: { listeners: [LISTENER.replace(ACCOUNT, shop.account?.id ?? ACCOUNT)] },
  }));

const fenceOf = (world: World): string | undefined => {
  const operation = requested(world);
  return operation === undefined ? undefined : getLatestFenceVerdict(operation)?.fence;
};
const hasEnded = (world: World): boolean => requested(world)?.ended !== undefined;

/** Aurora's failover takes 15 minutes, and the home region recovers 2 minutes into it. */
export const homeWakesDuringFailover: Scenario = {
  name: 'home-wakes-during-failover',
  says: 'home comes back two minutes into a long failover: it is made quiet within a minute, while the operation runs',
  application: 'shop',
  // What the standby's own tasks write to home's writer through the global endpoint is another matter.
  changes: { writesThrough: 'own-cluster' },
  disaster: (world) => {
    world.lose(HOME);
    world.environment.fix('rds.failover', 15 * 60_000);
  },
  people: async (world, script) => {
    await promoteByTwo(world, script, REASON);
    await watchFor(world, 'the database is on its way', () => requested(world)?.noReturn !== undefined);
    await world.clock.sleep(120_000);
    world.wake(HOME);
  },
};

/** Tasks behind the load balancer drain for five minutes. The promote does not wait for them. */
export const fenceConfirmedByListener: Scenario = {
  name: 'fence-confirmed-by-listener',
  says: 'a home that still serves is left by force: its load balancer turns users away at once, its tasks drain for minutes',
  application: 'shop',
  config: withListener,
  changes: { drains: true },
  people: async (world, script) => {
    // Tasks that are not behind the load balancer stop at once.
    world.environment.fix('ecs.task-stop', 3_000);
    await askForPromote(script, world.person(ANA), { reason: 'one request in five fails', method: 'failover' });
    await approve(script, world.person(BO));
    await until(world, () => hasEnded(world), 2 * 3600, 'the promote ends');
    await until(world, () => fenceOf(world) === 'fenced', 1_200, 'the last task at home has stopped');
  },
};

/** Muster suspends everything that would start home again by itself, and undoes a person's change within a minute. */
export const scheduledActionLiftsHome: Scenario = {
  name: 'scheduled-action-lifts-home',
  says: 'a scheduled action would start home again at dawn, and an engineer does so by hand: neither works beside the standby',
  application: 'shop',
  disaster: (world) => {
    world.lose(HOME);
    // Home is fenced until it follows the new writer.
    world.environment.fix('rds.resync', 2 * 3_600_000);
  },
  people: async (world, script) => {
    await promoteByTwo(world, script, REASON);
    await until(world, () => hasEnded(world), 2 * 3600, 'the promote ends');
    world.wake(HOME);
    await until(world, () => fenceOf(world) === 'fenced', 1_200, 'home is fenced');
    const dawn_ms = world.clock.now_ms() + 10 * 60_000;
    await byHand(world, 'chen', HOME, world.services.scaling.service, 'PutScheduledAction', {
      ServiceNamespace: 'ecs',
      ResourceId: 'service/shop/web',
      ScalableDimension: 'ecs:service:DesiredCount',
      ScheduledActionName: 'dawn',
      Schedule: `at(${new Date(dawn_ms).toISOString().slice(0, 19)})`,
      ScalableTargetAction: { MinCapacity: 4, MaxCapacity: 24 },
    });
    await world.clock.sleep(15 * 60_000);
    const count = { cluster: 'shop', service: 'web', desiredCount: 2 };
    await byHand(world, 'dee', HOME, world.services.ecs.service, 'UpdateService', count);
    await world.clock.sleep(150_000);
    await until(world, () => fenceOf(world) === 'fenced', 1_200, 'home is fenced again');
  },
};

/** No person acts after the failure, so the reconciler must fence home when it wakes up. */
export const failedAfterNoReturnIsFenced: Scenario = {
  name: 'failed-after-no-return-is-fenced',
  says: 'the operation fails after its point of no return; home wakes up later and is fenced all the same',
  application: 'shop',
  disaster: (world) => {
    world.lose(HOME);
    // Users are still led home. Muster opens it for them once Aurora has given up the old volume.
    world.environment.fix('rds.rescue-snapshot-late', 3_600_000);
  },
  people: async (world, script) => {
    await promoteByTwo(world, script, REASON);
    await until(world, () => requested(world)?.noReturn !== undefined, 1_800, 'the database is on its way');
    await stopExecution(world);
    await until(world, () => hasEnded(world), 300, 'the lock is released');
    await script.pause(900, 1_200);
    world.wake(HOME);
    await until(world, () => fenceOf(world) === 'fenced', 1_200, 'home is fenced');
    await world.person(BO).type('/dr status shop details');
    await script.pause(10, 15);
    await world.person(BO).type('/dr status');
    await script.pause(10, 15);
  },
};

/** Home's database is healthy, and serves some users until people have approved the fallback. Then nothing more is written there. */
export const switchoverStuckHomeHealthy: Scenario = {
  name: 'switchover-stuck-home-healthy',
  says: 'half of the requests fail, the switchover is stuck and its fallback is approved: home is fenced before the failover',
  application: 'shop',
  disaster: (world) =>
    world.applications.find(({ name }) => name === 'shop')?.fail(HOME, { status: 503, share: 0.5, inTurn: true }),
  config: withListener,
  changes: { drains: true },
  people: async (world, script) => {
    world.environment.fix('ecs.task-stop', 3_000);
    world.environment.fix('rds.switchover', Number.POSITIVE_INFINITY);
    const [ana, bo] = [world.person(ANA), world.person(BO)];
    await askForPromote(script, ana, { reason: 'half of the requests fail' });
    await approve(script, bo);
    await approveWhileAsked(world, script);
  },
};

/** Aurora cancels the failover and home remains the only writer, so Muster undoes the fence. */
export const cancelledFailoverRestoresHome: Scenario = {
  name: 'cancelled-failover-restores-home',
  says: 'the operation fails, Aurora cancels its failover, and home is the only writer: home gets back what the fence took',
  application: 'shop',
  config: withListener,
  people: async (world, script) => {
    world.services.rds.faults.turnOn('failover-cancelled', { after_ms: 120_000 });
    await askForPromote(script, world.person(ANA), { reason: 'one request in five fails', method: 'failover' });
    await approve(script, world.person(BO));
    await watchFor(world, 'the database is on its way', () => requested(world)?.noReturn !== undefined);
    await stopExecution(world);
    await until(world, () => isRestored(requested(world)), 1_800, 'home is set back');
    const isBack = () => world.services.ecs.runningTasks(HOME, 'shop', 'web').length >= 6;
    await watchFor(world, 'home to have its tasks back', isBack);
  },
};

/** Two people approve an unfence to restart home's tasks, although the writer is in the standby. */
export const unfencedByTwo: Scenario = {
  name: 'unfenced-by-two',
  says: 'the writer is in the standby, and two people approve that home is no longer fenced: it gets back its tasks',
  application: 'shop',
  config: withListener,
  people: async (world, script) => {
    const [ana, bo] = [world.person(ANA), world.person(BO)];
    await askForPromote(script, ana, { reason: 'one request in five fails', method: 'failover' });
    await approve(script, bo);
    await until(world, () => hasEnded(world), 2 * 3600, 'the promote ends');
    await until(world, () => fenceOf(world) === 'fenced', 1_200, 'home is fenced');
    await askForUnfence(script, bo, { reason: 'home serves the archive' });
    await ana.waitForMessage(offers('approve'), { timeout_s: 300 });
    await confirmApproval(script, ana);
    await until(world, () => isRestored(requested(world)), 300, 'home is set back');
    const isBack = () => world.services.ecs.runningTasks(HOME, 'shop', 'web').length >= 6;
    await watchFor(world, 'home to have its tasks back', isBack);
  },
};

export const isRestored = (operation: Operation | undefined): boolean => operation?.home.restoration?.left.length === 0;
