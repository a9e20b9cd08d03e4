import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import type { Routing } from '../../../core/base/config/traffic.ts';
import { armApplication } from '../../../sandbox/rehearsal/scenarios/armed.ts';
import { recordTraffic } from '../../../sandbox/rehearsal/scenarios/routing.ts';
import { HEADLESS } from '../../../sandbox/rehearsal/scenarios/standby-instance.ts';
import { withReplica } from '../../../sandbox/world/databases.ts';
import { HOME } from '../../sandbox/world/bare-world.ts';
import { type Account, type AccountSetup, type Break, withShopChange } from './account.ts';

export const arm = (change: Parameters<typeof withShopChange>[0] = () => ({})): AccountSetup => ({
  config: (config) => armApplication(withShopChange(change)(config), 'shop'),
});
export const changeHomeCheck =
  (change: object) =>
  ({ call }: Account) =>
    call('route-53', 'UpdateHealthCheck', { HealthCheckId: '0ca11ed0-0000-4000-a000-00000000000a', ...change }, HOME);
const routeBy =
  (routing: Routing) =>
  ({ traffic }: ApplicationConfig) => ({ traffic: { ...recordTraffic(traffic), routing } });
export const WITH_TABLE = arm(() => ({ data: [{ kind: 'dynamodb-table', name: 'carts' }] }));

/** People could promote, but an armed Muster never would, or only late. */
export const ARMED_IN_VAIN: readonly Break[] = [
  [
    'armed',
    'fail: [services.0.idle.desired]',
    arm((shop) => ({
      ...routeBy('failover')(shop),
      services: shop.services.map((one) => ({ ...one, idle: { min: 0, desired: 0, max: 2 } })),
    })),
  ],
  ['armed', 'fail: [traffic.routing]', arm(routeBy('latency'))],
  ['record-sets', 'fail: [traffic.routing]', arm(routeBy('simple'))],
  ['armed', 'fail: [traffic.homeCheckId]', { ...arm(), plant: changeHomeCheck({ Disabled: true }) }],
  ['armed', 'fail: [database.kind]', arm(withReplica)],
  ['armed', 'fail: [database.addInstance]', { ...arm(), changes: HEADLESS }],
  ['armed', 'fail: the loss of table carts is not measured [data]', WITH_TABLE],
  [
    'armed',
    'fail: the loss of bucket files-use1 is not measured',
    {
      ...arm(() => ({ data: [{ kind: 's3-bucket', home: 'files-use1', standby: 'files-usw2' }] })),
      changes: { stores: { hasMetrics: false } },
    },
  ],
  ['armed', 'fail: [armed.maxLoss_s]', arm(() => ({ armed: { veto_s: 60, maxLoss_s: 30 } }))],
  ['armed', 'warn: is 239, so Muster may never', arm(() => ({ armed: { veto_s: 60, maxLoss_s: 239 } }))],
  ['armed', 'warn: needs 90 s to fail', arm()],
];
