import type { ApplicationConfig, Config } from '../../../core/base/config/schema.ts';
import type { Scenario } from '../scenario.ts';
import { CACHES, changeShop } from './aws.ts';
import { planned } from './basic.ts';
import { fenceConfirmedByListener, withListener } from './fence.ts';

/** Another application of the same team, without a database, behind the load balancers of `shop`. */
export function neighbourOf({ drill: _, infrastructureCode: __, ...shop }: ApplicationConfig): ApplicationConfig {
  const groupIn = (region: string): string =>
    `arn:aws:elasticloadbalancing:${region}:111122223333:targetgroup/blog/0123456789abcdef`;
  const place = (region: string) => ({ cluster: 'blog', service: 'blog', targetGroupArn: groupIn(region) });
  const sizes = { active: { min: 2, desired: 2, max: 4 }, idle: { min: 1, desired: 1, max: 2 } };
  const traffic = { ...shop.traffic, record: 'blog.example.com', names: [] };
  const ownTraffic =
    traffic.strategy === 'stop'
      ? {
          ...traffic,
          flag: { ...traffic.flag, key: 'blog/standby-is-active' },
          healthCheckId: '7b2f8c5a-8a1f-4f2d-9a68-1b2c3d4e5f60',
        }
      : traffic;
  return {
    ...shop,
    database: { kind: 'none' },
    services: [
      { kind: 'ecs', name: 'blog', worker: false, home: place(shop.home), standby: place(shop.standby), ...sizes },
    ],
    traffic: ownTraffic,
    verify: { ...shop.verify, healthUrl: 'https://blog.example.com/healthz', writeUrl: undefined, alarms: [] },
    alarms: [],
  };
}

/**
 * Adds `blog` behind the shop's load balancers. With `isFirst` the default action routes to `shop`. Otherwise a
 * listener rule does.
 */
export const withNeighbour =
  (isFirst: boolean) =>
  (config: Config): Config => {
    const changed = withListener(config);
    const { shop } = changed.applications;
    if (shop === undefined) throw new Error('there is no application shop');
    const blog = neighbourOf(shop);
    return { ...changed, applications: isFirst ? { shop, blog } : { blog, shop } };
  };

export const sharedLoadBalancer: Scenario = {
  ...fenceConfirmedByListener,
  name: 'shared-load-balancer',
  says: 'two applications stand behind one load balancer: the one that moves is fenced, and users of the other notice nothing',
  config: withNeighbour(true),
};

/** A shared cache accepts writes in one region only, so it moves only when the last of its applications moves. */
export const sharedCache: Scenario = {
  ...planned,
  name: 'shared-cache',
  says: 'two applications write to one Global Datastore: it stays with the one that does not move',
  config: (config) => withNeighbour(true)(changeShop(config, (shop) => ({ ...shop, caches: CACHES }))),
};
