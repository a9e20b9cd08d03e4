import { MATCH_ALL_CONDITIONS } from '../../../core/aws/block-rules.ts';
import { STANDBY_CHECK_ID, withBothRegions } from '../../../sandbox/rehearsal/scenarios/both-regions.ts';
import { withListener } from '../../../sandbox/rehearsal/scenarios/fence.ts';
import { pageWhileMoving } from '../../../sandbox/rehearsal/scenarios/routing.ts';
import { CHECKER_REGIONS } from '../../../simulator/aws/services/route-53/checks.ts';
import { HOME, STANDBY } from '../../sandbox/world/bare-world.ts';
import { type Account, type AccountSetup, type Break, BY_RECORD, REPLICA } from './account.ts';
import { arm, changeHomeCheck } from './armed.ts';

export const addFirstRule = (MessageBody: string): AccountSetup => ({
  config: withListener,
  plant: ({ call, shop }) =>
    call(
      'elastic-load-balancing-v2',
      'CreateRule',
      {
        ListenerArn: shop.config.fence?.listeners[0],
        Priority: 1,
        Conditions: MATCH_ALL_CONDITIONS,
        Actions: [
          {
            Type: 'fixed-response',
            FixedResponseConfig: { StatusCode: '503', ContentType: 'text/plain', MessageBody },
          },
        ],
      },
      HOME,
    ),
});

export const OPEN_LISTENER: AccountSetup = {
  config: (config) => pageWhileMoving.config?.(config) ?? config,
  plant: ({ changeListener, shop }) =>
    changeListener({
      ListenerArn: shop.config.listener?.arn,
      DefaultActions: [{ Type: 'forward', TargetGroupArn: shop.config.listener?.activeTargetGroupArn }],
    }),
};

/** Home is the first of the checkers' regions. */
export const askHomeFrom = (start: number, end: number): AccountSetup => ({
  ...arm(),
  plant: changeHomeCheck({ Regions: CHECKER_REGIONS.slice(start, end) }),
});
const askFromThree =
  (HealthCheckId: string) =>
  ({ call }: Account) =>
    call('route-53', 'UpdateHealthCheck', { HealthCheckId, Regions: CHECKER_REGIONS.slice(0, 3) }, HOME);

const failInstances = ({ rds }: Account): void => rds.setInstanceStatuses(STANDBY, 'shop-usw2', 'failed');

/** A part that muster.yaml names was changed after the deployment. */
export const CHANGED_PARTS: readonly Break[] = [
  ['instance-class', 'fail: no instance of shop-usw2 in us-west-2 can serve', failInstances],
  ['read-replica', 'fail: shop-usw2 in us-west-2 is failed', { config: REPLICA, plant: failInstances }],
  ['fence', 'fail: is taken by another rule', addFirstRule('Back soon')],
  ['fence', 'warn: is closed', addFirstRule('closed (muster-fence)')],
  ['listener', 'warn: the default action of the listener is forward', OPEN_LISTENER],
  ['checker-regions', 'warn: only 5 regions: its checkers in us-east-1', askHomeFrom(0, 5)],
  ['checker-regions', 'warn: --reset-elements Regions', askFromThree('5d1f6a3e-6f0e-4d0b-9f57-0a1b2c3d4e5f')],
  [
    'checker-regions',
    'warn: its checkers in us-west-2',
    { config: withBothRegions, plant: askFromThree(STANDBY_CHECK_ID) },
  ],
  [
    'routing',
    'warn: set traffic.ipv6: true',
    ({ upsert }) =>
      upsert({ Name: 'shop.example.com', Type: 'AAAA', TTL: 60, ResourceRecords: [{ Value: '2001:db8::1' }] }),
  ],
  [
    'routing',
    'warn: set traffic.routing: simple',
    { config: BY_RECORD, plant: ({ shop }) => Object.assign(shop.config.traffic, { routing: 'weighted' }) },
  ],
  [
    'scaling-targets',
    'warn: has no scaling target',
    ({ shop }) => Object.assign(shop.config.services[0]?.standby ?? {}, { service: 'unregistered' }),
  ],
  [
    'home-instances',
    "warn: homeInstances: ['reader']",
    ({ call }) =>
      call(
        'rds',
        'CreateDBInstance',
        {
          DBInstanceIdentifier: 'reader',
          DBClusterIdentifier: 'shop-use1',
          DBInstanceClass: 'db.r6g.large',
          Engine: 'aurora-postgresql',
        },
        HOME,
      ),
  ],
];
