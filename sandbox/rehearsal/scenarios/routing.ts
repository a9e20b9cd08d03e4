import type { Config, TrafficConfig } from '../../../core/base/config/schema.ts';
import type { RecordShape } from '../../world/record-shape.ts';
import type { World } from '../../world/world.ts';
import { HOME, promoteByTwo } from '../actions.ts';
import type { Scenario, Script } from '../scenario.ts';
import { changeShop } from './aws.ts';
import { ended, failbackByTwo } from './failback.ts';

/** The shop moved by its records. It keeps its names, IPv6 and TTL. */
const byRecords = (config: Config): Config =>
  changeShop(config, ({ traffic, ...shop }) => ({ ...shop, traffic: recordTraffic(traffic) }));

export function recordTraffic(traffic: TrafficConfig): Extract<TrafficConfig, { strategy: 'record' }> {
  if (traffic.strategy !== 'stop') throw new Error('the example’s shop has the strategy stop');
  const {
    flag: _flag,
    healthCheckId: _id,
    homeCheckId: _own,
    recordsInStack: _inStack,
    interval_s: _interval,
    threshold: _threshold,
    ...base
  } = traffic;
  return { ...base, strategy: 'record' };
}

/** Restores home 20 minutes after the promote, then waits 15 minutes to show whether traffic stays in the standby. */
export async function homeReturns(world: World, region: string): Promise<void> {
  await ended(world, 'promote', 3);
  await world.clock.sleep(20 * 60_000);
  world.wake(region);
  await world.clock.sleep(15 * 60_000);
}

/** The blog's home is another region than Route 53's control plane. */
const blogLost = (name: string, shape: RecordShape, says: string): Scenario => ({
  name,
  says,
  application: 'blog',
  changes: { records: { blog: shape } },
  disaster: (world) => world.lose('us-east-2'),
  people: async (world, script) => {
    await promoteByTwo(world, script, { application: 'blog', reason: 'us-east-2 does not answer' });
    await homeReturns(world, 'us-east-2');
  },
});

export const weightedHomeLost = blogLost(
  'weighted-home-lost',
  'weighted',
  'home is lost, and weighted records point to it: they point to the standby, and home returns without users',
);

export const latencyHomeLost = blogLost(
  'latency-home-lost',
  'latency',
  'home is lost, and latency records point to both regions: home’s point to the standby, and home returns without users',
);

export const cnameHomeLost = blogLost(
  'cname-home-lost',
  'cname',
  'home is lost, and a CNAME points to it: it points to the standby, and home returns without users',
);

export const staticPageHomeLost = blogLost(
  'static-page-home-lost',
  'failover-page',
  'home is lost, and SECONDARY is a maintenance page: PRIMARY points to the standby, without home’s failing health check',
);

export const weightedPageHomeLost = blogLost(
  'weighted-page-home-lost',
  'weighted-page',
  'home is lost, and a maintenance page has the weight 0: home’s set points to the standby, without its failing health check',
);

const shopLost = (name: string, shape: RecordShape, says: string): Scenario => ({
  name,
  says,
  application: 'shop',
  config: byRecords,
  changes: { records: { shop: shape } },
  disaster: (world) => world.lose(HOME),
  people: async (world, script) => {
    await promoteByTwo(world, script, { reason: 'us-east-1 does not answer' });
    await homeReturns(world, HOME);
  },
});

export const pairHomeLost = shopLost(
  'pair-home-lost',
  'failover',
  'home is lost with Route 53’s API, and the usual failover pair moves users: the reconciler moves the records later',
);

const API_BACK_MS = 40 * 60_000;

export const weightedNoCheck: Scenario = {
  ...shopLost(
    'weighted-no-check',
    'weighted',
    'home is lost with Route 53’s API, and no health check moves users: Muster does once the API is back after 40 minutes',
  ),
  config: (config) =>
    changeShop(config, (shop) => ({ ...shop, traffic: { ...recordTraffic(shop.traffic), routing: 'weighted' } })),
  disaster: (world) => {
    world.lose(HOME);
    world.clock.after(API_BACK_MS, () => {
      world.rules.unshift((at) => (at.service === 'route-53' ? { kind: 'answer', latency_ms: 150 } : undefined));
      world.route53.recover();
    });
  },
};

export const API_GATEWAYS = {
  home: { target: 'd-shopuse1.execute-api.us-east-1.amazonaws.com', zoneId: 'Z1UJRXOUMOOFQ8' },
  standby: { target: 'd-shopusw2.execute-api.us-west-2.amazonaws.com', zoneId: 'Z2OJLYMUO9EFXC' },
};

export const apiGatewayHomeLost: Scenario = {
  name: 'api-gateway-home-lost',
  says: 'home is lost, and API Gateway is in front of both regions: its addresses do not tell where users are, its answers do',
  application: 'shop',
  changes: { noReverseNames: true },
  config: (config) => changeShop(config, (shop) => ({ ...shop, traffic: { ...shop.traffic, ...API_GATEWAYS } })),
  disaster: (world) => world.lose(HOME),
  people: async (world, script) => {
    await promoteByTwo(world, script, { reason: 'us-east-1 does not answer' });
    await homeReturns(world, HOME);
  },
};

export const pairWithFlag: Scenario = {
  name: 'pair-with-flag',
  says: 'home is lost, and the health check of its failover pair has moved users: the flag keeps them when home returns',
  application: 'shop',
  config: (config) =>
    changeShop(config, (shop) => {
      const { traffic } = shop;
      if (traffic.strategy !== 'stop') throw new Error('the shop has another strategy than stop');
      return { ...shop, traffic: { ...traffic, homeCheckId: '0ca11ed0-0000-4000-a000-00000000000a' } };
    }),
  disaster: (world) => world.lose(HOME),
  people: async (world, script) => {
    await promoteByTwo(world, script, { reason: 'us-east-1 does not answer' });
    await homeReturns(world, HOME);
  },
};

export const pageWhileMoving: Scenario = {
  name: 'page-while-moving',
  says: 'home is lost: users see the standby’s maintenance page right after the approval, and are let in as soon as it is ready',
  application: 'shop',
  config: (config) =>
    changeShop(config, (shop) => {
      const active = shop.services[0]?.standby.targetGroupArn ?? '';
      const arn = active.replace(/targetgroup.*/, 'listener/app/shop/50dc6c495c0c9188/f2f7dc8efc522ab2');
      return { ...shop, listener: { arn, activeTargetGroupArn: active, page: true } };
    }),
  disaster: (world) => world.lose(HOME),
  people: async (world, script) => {
    await promoteByTwo(world, script, { reason: 'us-east-1 does not answer' });
    await homeReturns(world, HOME);
  },
};

const planned = (world: World, script: Script): Promise<void> =>
  promoteByTwo(world, script, { reason: 'maintenance in us-east-1 tomorrow' });

export const pairPlanned: Scenario = {
  name: 'pair-planned',
  says: 'a planned move of a name with the usual failover pair: PRIMARY points to the standby, without home’s health check',
  application: 'shop',
  config: byRecords,
  changes: { records: { shop: 'failover' } },
  people: async (world, script) => {
    await planned(world, script);
    await ended(world, 'promote', 3);
    await world.clock.sleep(30 * 60_000);
  },
};

export const wayHome = (name: string, shape: RecordShape, says: string): Scenario => ({
  name,
  says,
  application: 'shop',
  kind: 'failback',
  config: byRecords,
  changes: { records: { shop: shape } },
  people: async (world, script) => {
    await planned(world, script);
    await ended(world, 'promote', 3);
    await script.pause(1_800, 3_600);
    await failbackByTwo(world, script);
  },
});

export const pairWayHome = wayHome(
  'pair-way-home',
  'failover',
  'the failback of a name with the usual failover pair: its record sets are as before the move',
);

export const weightedWayHome = wayHome(
  'weighted-way-home',
  'weighted',
  'the failback of a name with weighted records: its record sets are as before the move',
);
