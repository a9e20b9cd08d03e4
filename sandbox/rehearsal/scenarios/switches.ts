import { ROUTE_53_REGION } from '../../../core/aws/record-sets.ts';
import type { Side } from '../../../core/base/side.ts';
import { addIdleTargetGroup } from '../../world/idle-target-group.ts';
import { buildNameRecord } from '../../world/name-switches.ts';
import type { World } from '../../world/world.ts';
import { BO, byHand, HOME, promoteByTwo, runningOperation, STANDBY, watchFor } from '../actions.ts';
import type { Scenario } from '../scenario.ts';
import { offers } from '../seen.ts';
import { changeShop } from './aws.ts';
import { OWN_STEPS } from './own-steps.ts';
import { homeReturns } from './routing.ts';
import {
  byAccelerator,
  byTrafficFunction,
  DATABASE_NAME,
  withDatabaseName,
  withFunctionSwitch,
} from './switch-configs.ts';

const LOST_REASON = 'us-east-1 does not answer';

function turnDial(world: World, side: Side, TrafficDialPercentage: number): void {
  const { traffic } = world.config.applications['shop'] ?? {};
  if (traffic?.strategy !== 'accelerator') throw new Error('the shop has no accelerator');
  world.services.accelerator.changeGroup(traffic.endpointGroups[side], { TrafficDialPercentage });
}

const acceleratorBothOpen: Scenario = {
  name: 'accelerator-both-open',
  says: 'a planned move while both traffic dials are open: the standby answers Muster already, and Muster still closes home’s dial',
  application: 'shop',
  config: byAccelerator,
  warmUp: (world) => turnDial(world, 'standby', 100),
  people: (world, script) => promoteByTwo(world, script, { reason: 'maintenance in us-east-1 tomorrow' }),
};

const acceleratorIgnoresDial: Scenario = {
  name: 'accelerator-ignores-dial',
  says: 'home is lost, and Global Accelerator sends users to the standby at a dial of 0: Muster turns the dials, so they stay when home wakes',
  application: 'shop',
  config: byAccelerator,
  disaster: (world) => world.lose(HOME),
  people: async (world, script) => {
    await promoteByTwo(world, script, { reason: LOST_REASON });
    await homeReturns(world, HOME);
  },
};

const acceleratorUnhealthy: Scenario = {
  name: 'accelerator-unhealthy',
  says: 'another service’s empty target group makes the standby unhealthy for Global Accelerator, before a planned move and during it: Muster names the group, and waits until it is removed',
  application: 'shop',
  config: byAccelerator,
  people: async (world, script) => {
    const shop = world.applications.find(({ name }) => name === 'shop');
    if (shop === undefined) throw new Error('muster.yaml has no application shop');
    const getSteps = () => runningOperation(world)?.steps;
    const obstruct = async (step: 'preflight' | 'switch-traffic'): Promise<void> => {
      const remove = addIdleTargetGroup(world, shop, STANDBY);
      await watchFor(world, `the step ${step}`, () => getSteps()?.has(step) === true);
      await script.pause(65, 70);
      remove();
    };
    const promote = script
      .pause(40, 40)
      .then(() => promoteByTwo(world, script, { reason: 'maintenance in us-east-1 tomorrow' }));
    await Promise.all([obstruct('preflight'), promote]);
    await watchFor(world, 'the end of preflight', () => getSteps()?.get('preflight')?.status === 'done');
    await obstruct('switch-traffic');
  },
};

const pointName = (world: World, value: string): Promise<void> =>
  byHand(world, 'bo', ROUTE_53_REGION, world.route53.service, 'ChangeResourceRecordSets', {
    HostedZoneId: DATABASE_NAME.hostedZoneId,
    ChangeBatch: { Changes: [{ Action: 'UPSERT', ResourceRecordSet: buildNameRecord(DATABASE_NAME, value) }] },
  });

function restoreRoute53(world: World): void {
  world.rules.unshift((at) => (at.service === 'route-53' ? { kind: 'answer', latency_ms: 150 } : undefined));
  world.route53.recover();
}

const nameChangedByHand: Scenario = {
  name: 'name-changed-by-hand',
  says: 'home is lost, and someone has pointed the database’s name to a third host: Muster does not overwrite it, and goes on once people have corrected it',
  application: 'shop',
  config: withDatabaseName,
  disaster: (world) => {
    world.lose(HOME);
    restoreRoute53(world);
  },
  people: async (world, script) => {
    await pointName(world, 'shop-restored.c2example.us-east-1.rds.amazonaws.com');
    await promoteByTwo(world, script, { reason: LOST_REASON });
    const bo = world.person(BO);
    await bo.waitForMessage(offers('retry'), { timeout_s: 3_600 });
    await script.pause(60, 120);
    await pointName(world, DATABASE_NAME.home);
  },
};

const NAME_API_BACK_MS = 20 * 60_000;

const nameApiLost: Scenario = {
  name: 'name-api-lost',
  says: 'home is lost with Route 53’s API, which moves the database’s name: Muster does once the API is back after 20 minutes',
  application: 'shop',
  config: withDatabaseName,
  disaster: (world) => {
    world.lose(HOME);
    world.clock.after(NAME_API_BACK_MS, () => restoreRoute53(world));
  },
  people: (world, script) => promoteByTwo(world, script, { reason: LOST_REASON }),
};

const switchFunctions: Scenario = {
  name: 'switch-functions',
  says: 'home is lost, and the team’s own functions move a switch and the users',
  application: 'shop',
  config: (config) => withFunctionSwitch(byTrafficFunction(config)),
  disaster: (world) => world.lose(HOME),
  people: (world, script) => promoteByTwo(world, script, { reason: LOST_REASON }),
};

const switchesUndone: Scenario = {
  name: 'switches-undone',
  says: 'an application without a database: its switches move once the capacity is ready, people abort before users move, and Muster sets them back',
  application: 'shop',
  config: (config) =>
    changeShop(withFunctionSwitch(withDatabaseName(config)), (shop) => ({
      ...shop,
      database: { kind: 'none' },
      steps: { ready: OWN_STEPS.ready },
    })),
  changes: { ownAnswers: { ready: ['failed'] } },
  atOwnPause: 'abort',
  people: (world, script) => promoteByTwo(world, script, { reason: 'maintenance in us-east-1 tomorrow' }),
};

export const SWITCH_SCENARIOS: readonly Scenario[] = [
  acceleratorBothOpen,
  acceleratorIgnoresDial,
  acceleratorUnhealthy,
  nameChangedByHand,
  nameApiLost,
  switchFunctions,
  switchesUndone,
];
