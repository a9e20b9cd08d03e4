import type { Side } from '../../../core/base/side.ts';
import { withDriver } from '../../../sandbox/rehearsal/scenarios/count-drivers.ts';
import {
  byAccelerator,
  byTrafficFunction,
  DATABASE_NAME,
  withDatabaseName,
  withFunctionSwitch,
} from '../../../sandbox/rehearsal/scenarios/switch-configs.ts';
import { deployStandIns } from '../../../sandbox/world/count-drivers.ts';
import { buildNameRecord } from '../../../sandbox/world/name-switches.ts';
import { HOME, STANDBY } from '../../sandbox/world/bare-world.ts';
import { type AccountSetup, type Break, withShopChange } from './account.ts';

const config = withShopChange(({ services }) => ({ services: services.map((one) => withDriver('function', one)) }));
const answerWith = (body: string): AccountSetup => ({
  config,
  plant: ({ world, shop }) => deployStandIns(shop.config, world.accounts.own, STANDBY, body),
});

const turnDial = (side: Side, TrafficDialPercentage: number): AccountSetup => ({
  config: byAccelerator,
  plant: ({ accelerator, shop: { config: app } }) =>
    app.traffic.strategy === 'accelerator' &&
    accelerator.changeGroup(app.traffic.endpointGroups[side], { TrafficDialPercentage }),
});

const pointName = (value: string): AccountSetup => ({
  config: withDatabaseName,
  plant: ({ call }) =>
    call(
      'route-53',
      'ChangeResourceRecordSets',
      {
        HostedZoneId: DATABASE_NAME.hostedZoneId,
        ChangeBatch: { Changes: [{ Action: 'UPSERT', ResourceRecordSet: buildNameRecord(DATABASE_NAME, value) }] },
      },
      HOME,
    ),
});

/**
 * The switches, and the team's own count driver. Those of EKS need the deployed code, and are in
 * test/sim/compute/count-drivers.test.ts.
 */
export const BROKEN_DRIVERS: readonly Break[] = [
  ['traffic-switch', 'warn: users belong in us-east-1 alone', turnDial('standby', 100)],
  ['traffic-switch', 'fail: users belong in us-east-1 alone', turnDial('home', 0)],
  [
    'traffic-switch',
    'fail: the function shop-traffic-set of traffic.function does not exist in us-west-2',
    { config: byTrafficFunction, plant: ({ world }) => world.lambda.refuse(STANDBY, 'shop-traffic-set', 'missing') },
  ],
  ['switches', 'fail: the switch db points to us-west-2', pointName(DATABASE_NAME.standby)],
  ['switches', 'fail: restored.example.com, which muster.yaml does not name', pointName('restored.example.com')],
  [
    'switches',
    'fail: shop-uploads-observe gave no valid answer',
    { config: withFunctionSwitch, plant: ({ world }) => world.switchStandIns.answerWith('shop', 'uploads', 'yes') },
  ],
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
      config: withShopChange(({ services }) => ({
        services: services
          .map((one) => withDriver('function', one))
          .map((one) => ({ ...one, function: { observe: 'shop-pool', set: 'shop-pool' } })),
      })),
    },
  ],
];
