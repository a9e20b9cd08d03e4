import { type DBProxyTarget, TargetHealthReason } from '@aws-sdk/client-rds';
import type { ReadinessCheckId } from '../../../core/base/readiness-ids.ts';
import type { Side } from '../../../core/base/side.ts';
import { withBothRegions } from '../../../sandbox/rehearsal/scenarios/both-regions.ts';
import { PROTECTION_GAPS } from '../../../sandbox/rehearsal/scenarios/protection.ts';
import { recordTraffic } from '../../../sandbox/rehearsal/scenarios/routing.ts';
import { byAccelerator } from '../../../sandbox/rehearsal/scenarios/switch-configs.ts';
import { HOME, STANDBY } from '../../sandbox/world/bare-world.ts';
import {
  type Account,
  type AccountSetup,
  type Break,
  BY_RECORD,
  REPLICA,
  withNames,
  withShopChange,
} from './account.ts';

const setRpo =
  (home: string, standby?: string) =>
  ({ rds }: Account): void => {
    rds.setParameters(HOME, 'team-postgresql16', { 'rds.global_db_rpo': home });
    rds.setParameters(STANDBY, 'team-postgresql16', standby ? { 'rds.global_db_rpo': standby } : {});
  };

/** Home makes odd ids. With an increment of 2, the standby makes even ones. */
const alternateIds =
  (standbyIncrement: string) =>
  ({ rds }: Account): void => {
    rds.setParameters(HOME, 'team-postgresql16', { auto_increment_increment: '2', auto_increment_offset: '1' });
    rds.setParameters(STANDBY, 'team-postgresql16', {
      auto_increment_increment: standbyIncrement,
      auto_increment_offset: '2',
    });
  };

const WIKI = [{ RdsResourceId: 'wiki' }];
const SHOP_AT_HOME = [{ RdsResourceId: 'shop-use1' }];
/** The tasks of each region use a proxy with these targets. A region without a list has no proxy. */
const useProxies =
  (home: readonly DBProxyTarget[], standby?: readonly DBProxyTarget[]) =>
  ({ rds, ecs }: Account): void => {
    for (const [region, targets] of [
      [HOME, home],
      [STANDBY, standby],
    ] as const) {
      if (targets === undefined) continue;
      rds.seedProxy(region, 'pool', 'available', [], targets);
      const environment = [{ name: 'DATABASE', value: `pool.proxy-c0example.${region}.rds.amazonaws.com` }];
      ecs.seedTaskDefinition(region, {
        family: 'shop-web',
        cpu: '256',
        containerDefinitions: [{ name: 'web', image: 'web:1', environment }],
      });
    }
  };

export const EMPTY_REPLICA_PROXY: AccountSetup = { config: REPLICA, plant: useProxies(SHOP_AT_HOME, []) };

const changeAccelerator = (change: (account: Account, arns: Readonly<Record<Side, string>>) => void): AccountSetup => ({
  config: byAccelerator,
  plant: (account) => {
    const { traffic } = account.shop.config;
    if (traffic.strategy === 'accelerator') change(account, traffic.endpointGroups);
  },
});
const OLD_BALANCER = `arn:aws:elasticloadbalancing:${STANDBY}:111122223333:loadbalancer/app/old/0123456789abcdef`;
const useOldEndpoint = (side: Side, HealthState: 'HEALTHY' | 'UNHEALTHY'): AccountSetup =>
  changeAccelerator(({ accelerator }, arns) =>
    accelerator.changeGroup(arns[side], { EndpointDescriptions: [{ EndpointId: OLD_BALANCER, HealthState }] }),
  );

/** The listener's default certificate is that of shop, and its list has those of www and api. */
const expireWww = (wildcardOf: 'shop' | 'api', keyAlgorithm = 'RSA_2048'): AccountSetup => ({
  config: withNames('www.example.com', 'api.example.com'),
  plant: ({ changeCertificate }) => {
    changeCertificate(`${wildcardOf}.example.com`, { domain: '*.example.com' });
    changeCertificate('www.example.com', { status: 'EXPIRED', keyAlgorithm });
  },
});

const locateHome = (GeoLocation: object): AccountSetup => ({
  config: (config) =>
    withBothRegions(
      withShopChange(({ traffic }) => ({ traffic: { ...recordTraffic(traffic), routing: 'geolocation' } }))(config),
    ),
  plant: async ({ call, upsert }) => {
    const { ResourceRecordSets: sets } = (await call(
      'route-53',
      'ListResourceRecordSets',
      { HostedZoneId: 'Z0SHOPEXAMPLE' },
      HOME,
    )) as { ResourceRecordSets: { GeoLocation?: { CountryCode?: string } }[] };
    await upsert(...sets.filter((set) => set.GeoLocation?.CountryCode === '*').map((set) => ({ ...set, GeoLocation })));
  },
});

/** A part exists or equals home's, and still does not do its job. */
export const DEAD_ENDS: readonly Break[] = [
  ['needs-home', 'fail: shop.example.com, and Route 53 takes changes only in us-east-1', { config: BY_RECORD }],
  ['standby-rpo', 'fail: AWS may pause all commits', setRpo('20', '20')],
  ['database-settings', 'warn: differs from home in the parameter auto_increment_increment', alternateIds('1')],
  [
    'database-settings',
    'warn: a backup retention of 1 day, and home has 7',
    ({ call }) => call('rds', 'ModifyDBCluster', { DBClusterIdentifier: 'shop-use1', BackupRetentionPeriod: 7 }, HOME),
  ],
  [
    'database-settings',
    'warn: parameters that wait for a reboot',
    ({ call }) =>
      call('rds', 'ModifyDBCluster', {
        DBClusterIdentifier: 'shop-usw2',
        DBClusterParameterGroupName: 'default.aurora-postgresql16',
      }),
  ],
  ['database-proxies', 'fail: pool --db-cluster-identifiers shop-usw2', useProxies(SHOP_AT_HOME, [])],
  ['database-proxies', 'fail: points to wiki, and not to shop-usw2', useProxies(SHOP_AT_HOME, WIKI)],
  ['database-proxies', 'fail: register a database', useProxies(WIKI, [])],
  ['database-proxies', 'fail: takes no read replica', EMPTY_REPLICA_PROXY],
  ['database-proxies', 'warn: pool in us-east-1 points to no database', useProxies([])],
  ...Object.values(TargetHealthReason).map(
    (Reason): Break => [
      'database-proxies',
      `${/AUTH|CONNECTION|UNREACHABLE/.test(Reason) ? 'fail' : 'warn'}: cannot connect to shop-usw2: ${Reason}`,
      useProxies(SHOP_AT_HOME, [{ RdsResourceId: 'shop-usw2', TargetHealth: { State: 'UNAVAILABLE', Reason } }]),
    ],
  ),
  ['traffic-switch', 'fail: and not to traffic.standby.target', useOldEndpoint('standby', 'UNHEALTHY')],
  ['traffic-switch', 'fail: correct traffic.standby.target', useOldEndpoint('standby', 'HEALTHY')],
  ['traffic-switch', 'warn: a load balancer that does not exist', useOldEndpoint('home', 'UNHEALTHY')],
  [
    'traffic-switch',
    'warn: also has an endpoint group in eu-west-1',
    changeAccelerator(({ accelerator }, { home }) =>
      accelerator.seedGroup({
        arn: `${home}3`,
        region: 'eu-west-1',
        endpointId: 'i-1',
        dial_percent: 100,
        isHealthy: () => true,
      }),
    ),
  ],
  ['certificates', 'fail: www.example.com is EXPIRED', expireWww('shop')],
  ['certificates', 'fail: www.example.com is EXPIRED, valid', expireWww('api', 'EC_prime256v1')],
  ['record-sets', 'fail: lies in no larger location of home', locateHome({ CountryCode: 'US', SubdivisionCode: 'OH' })],
  ['images', 'fail: is ARCHIVED, so it cannot be pulled', ({ ecr }) => ecr.archiveImage(STANDBY, 'sha256:web')],
  [
    'audit-logs',
    'warn: LatestDeliveryError',
    ({ shop, cloudtrail }) => {
      PROTECTION_GAPS['trail-only-at-home'].plant(shop);
      cloudtrail.seedTrail({
        name: 'refused',
        region: STANDBY,
        isMultiRegion: false,
        isLogging: true,
        deliveryError: 'AccessDenied',
      });
    },
  ],
];

/** Right set-ups that resemble a dead end. */
export const SOUND_SETUPS: readonly [ReadinessCheckId, string, Break[2]][] = [
  [
    'database-settings',
    'a longer backup retention in the standby',
    ({ call }) => call('rds', 'ModifyDBCluster', { DBClusterIdentifier: 'shop-usw2', BackupRetentionPeriod: 7 }),
  ],
  [
    'needs-home',
    'a failover pair',
    { config: withShopChange(({ traffic }) => ({ traffic: { ...recordTraffic(traffic), routing: 'failover' } })) },
  ],
  ['database-settings', 'an RPO at home alone', setRpo('20')],
  ['database-settings', 'an offset of ids for each region', alternateIds('2')],
  ['standby-rpo', 'an RPO that is off in the standby', setRpo('20', '-1')],
  [
    'database-proxies',
    'a proxy that reaches one of two instances',
    useProxies(SHOP_AT_HOME, [
      { RdsResourceId: 'shop-usw2', TargetHealth: { State: 'AVAILABLE' } },
      { RdsResourceId: 'shop-usw2-b', TargetHealth: { State: 'UNAVAILABLE', Reason: 'UNREACHABLE' } },
    ]),
  ],
  ['database-proxies', 'proxies of another database', useProxies(WIKI, WIKI)],
  ['database-proxies', 'a read replica without a proxy', { config: REPLICA, plant: useProxies(SHOP_AT_HOME) }],
  ['traffic-switch', 'an accelerator that leads to both targets', { config: byAccelerator }],
  ['certificates', 'an expired one beside a valid one in the list', expireWww('api')],
  ['record-sets', 'home’s country around the standby’s state', locateHome({ CountryCode: 'US' })],
];
