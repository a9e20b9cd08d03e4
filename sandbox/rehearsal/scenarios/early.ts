import type { World } from '../../world/world.ts';
import { approveAgain, HOME, promoteByTwo, runningOperation, watchFor } from '../actions.ts';
import type { Scenario, Script } from '../scenario.ts';
import { changeShop } from './aws.ts';
import { giveNewEndpoint } from './database-grey.ts';
import { isRestored } from './fence.ts';
import { throughCluster } from './loss.ts';
import { requested } from './people.ts';
import { stopExecution } from './reconciler.ts';

/** Home is silent, and each region's tasks write to their own cluster: nothing that users do early can reach the old writer. */
const own: Pick<Scenario, 'application' | 'config' | 'changes'> = {
  application: 'shop',
  config: (config) => changeShop(config, (shop) => ({ ...shop, database: throughCluster(shop.database) })),
  changes: { writesThrough: 'own-cluster' },
};
const byTwo = (world: World, script: Script): Promise<void> =>
  promoteByTwo(world, script, { reason: 'us-east-1 does not answer' });

export const trafficTravelsEarly: Scenario = {
  ...own,
  name: 'traffic-travels-early',
  says: 'home is lost: users travel to the standby while Aurora fails over',
  disaster: (world) => world.lose(HOME),
  people: byTwo,
};

/** Home takes no writes while Aurora switches over, so no user loses a write if traffic moves meanwhile. */
export const plannedTravelsEarly: Scenario = {
  ...own,
  name: 'planned-travels-early',
  says: 'a planned move of tasks that write to their own region’s cluster: users travel while Aurora switches over',
  people: (world, script) => promoteByTwo(world, script, { reason: 'power maintenance in us-east-1' }),
};

/** Home recovers during the failover, after traffic has moved, and Aurora cancels the failover. */
export const failoverCancelledEarly: Scenario = {
  ...own,
  name: 'failover-cancelled-early',
  says: 'users were sent early, home comes back and Aurora gives the failover up: they are sent home again',
  disaster: (world) => {
    world.lose(HOME);
    world.services.rds.faults.turnOn('failover-cancelled', { after_ms: 150_000 });
  },
  people: async (world, script) => {
    await byTwo(world, script);
    await watchFor(world, 'users to be led early', () => isLed(world));
    await script.pause(10, 20);
    world.wake(HOME);
    const tasks = () => world.services.ecs.runningTasks(HOME, 'shop', 'web').length;
    await watchFor(world, 'home to have its tasks back', () => runningOperation(world) === undefined && tasks() >= 6);
    // Resolvers follow within their own time.
    await script.pause(240, 260);
  },
};

/** The execution is dead, so only the reconciler can route users back. */
export const diedWithUsersLedEarly: Scenario = {
  ...failoverCancelledEarly,
  name: 'died-with-users-led-early',
  says: 'users were sent early, the execution dies, and Aurora gives the failover up: the reconciler sends them home again',
  people: async (world, script) => {
    await byTwo(world, script);
    await watchFor(world, 'users to be led early', () => isLed(world));
    await script.pause(10, 20);
    world.wake(HOME);
    await stopExecution(world);
    await watchFor(world, 'home to be set back', () => isRestored(requested(world)));
    const tasks = () => world.services.ecs.runningTasks(HOME, 'shop', 'web').length;
    await watchFor(world, 'home to have its tasks back', () => tasks() >= 6);
    await script.pause(240, 260);
  },
};

export const homeWakesWhileFailingOver: Scenario = {
  ...own,
  name: 'home-wakes-while-failing-over',
  says: 'users were sent early, and home comes back while Aurora works: it is kept quiet, and users stay in the standby',
  disaster: (world) => {
    world.lose(HOME);
    world.environment.fix('rds.failover', 400_000);
  },
  people: async (world, script) => {
    await byTwo(world, script);
    await watchFor(world, 'users to be led early', () => isLed(world));
    await script.pause(60, 90);
    world.wake(HOME);
  },
};

export const failoverHangsEarly: Scenario = {
  ...own,
  name: 'failover-hangs-early',
  says: 'users were sent early, and the failover never ends: people decide to detach the standby',
  disaster: (world) => {
    world.lose(HOME);
    world.services.rds.faults.turnOn('failover-hangs', {});
    world.services.rds.faults.turnOn('detach-ends-transfer', {});
  },
  people: async (world, script) => {
    await byTwo(world, script);
    await approveAgain(world, script);
    await giveNewEndpoint(world, script);
  },
};

const isLed = (world: World): boolean => (runningOperation(world)?.steps.get('early-traffic')?.acts.length ?? 0) > 0;
