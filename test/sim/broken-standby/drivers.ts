import { withDriver } from '../../../sandbox/rehearsal/scenarios/count-drivers.ts';
import { deployStandIns } from '../../../sandbox/world/count-drivers.ts';
import { STANDBY } from '../../sandbox/world/bare-world.ts';
import { type Break, inShop, type Setup } from './account.ts';

const config = inShop(({ services }) => ({ services: services.map((one) => withDriver('function', one)) }));
const answerWith = (body: string): Setup => ({
  config,
  plant: ({ world, shop }) => deployStandIns(shop.config, world.accounts.own, STANDBY, body),
});

/** The team's own driver. Those of EKS need the deployed code, and are in count-drivers.test.ts. */
export const BROKEN_DRIVERS: readonly Break[] = [
  ['count-drivers', 'fail: shop-look gave no valid answer', answerWith('return { desired: 1 };')],
  ['count-drivers', 'fail: shop-look threw: no key', answerWith('throw new Error("no key");')],
  [
    'count-drivers',
    'fail: the function shop-set does not exist in us-west-2',
    { config, plant: ({ world }) => world.lambda.refuse(STANDBY, 'shop-set', 'missing') },
  ],
  [
    'count-drivers',
    'warn: both observes and sets web',
    {
      config: inShop(({ services }) => ({
        services: services
          .map((one) => withDriver('function', one))
          .map((one) => ({ ...one, function: { observe: 'shop-pool', set: 'shop-pool' } })),
      })),
    },
  ],
];
