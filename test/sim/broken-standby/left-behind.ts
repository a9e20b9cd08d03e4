import { seedUnlistedWorker } from '../../../sandbox/world/unlisted-service.ts';
import type { World } from '../../../sandbox/world/world.ts';
import { HOME, STANDBY } from '../../sandbox/world/bare-world.ts';
import { type Account, type Break, behindApiGateway, toCnames, withShopChange } from './account.ts';

export const API = `api-1.${HOME}.elb.amazonaws.com`;
const STANDBY_API = `api-2.${STANDBY}.elb.amazonaws.com`;
const NAME = 'api.example.org';

interface BalancerOptions {
  readonly scheme?: 'internal';
  /** The rules by host: whether each forwards to the application. With such a rule of its own, the default does not. */
  readonly hosts?: Readonly<Record<string, boolean>>;
}

/** Puts home's ECS services behind a further load balancer, and creates the public zone example.org with the records. */
export function addBalancer(
  { accounts, services: { ecs, elb } }: Pick<World, 'accounts' | 'services'>,
  region: string,
  records: ReturnType<typeof toCnames>,
  { scheme, hosts = {} }: BalancerOptions = {},
): void {
  const [own, other] = ['api', 'wiki'].map((name) => elb.seedTargetGroup({ region, name }));
  const forward = (isOwn: boolean) => [{ Type: 'forward' as const, TargetGroupArn: isOwn ? own : other }];
  const rules = Object.entries(hosts).map(([host, isOwn], index) => ({
    priority: index + 1,
    conditions: [{ Field: 'host-header', HostHeaderConfig: { Values: [host] } }],
    actions: forward(isOwn),
  }));
  elb.seedLoadBalancer({
    region,
    name: 'api-1',
    dnsName: API.replace(HOME, region),
    ...(scheme && { scheme }),
    listeners: [{ port: 80, protocol: 'HTTP', defaultActions: forward(!Object.values(hosts).includes(true)), rules }],
  });
  accounts.own.route53.seedZone({ id: 'ZORG', name: 'example.org', records });
  const describe = ecs.service.operations['DescribeServices'];
  const withGroup: typeof describe = (input, call) => {
    const answer = structuredClone(describe?.(input, call)) as { services: { loadBalancers?: object[] }[] };
    if (call.region === region)
      for (const service of answer.services)
        service.loadBalancers = [...(service.loadBalancers ?? []), { targetGroupArn: own }];
    return answer;
  };
  Object.assign(ecs.service.operations, { DescribeServices: withGroup });
}

export const withApi =
  (targets: Readonly<Record<string, string>>, options?: BalancerOptions) =>
  ({ world }: Account) =>
    addBalancer(world, HOME, toCnames(targets), options);

const withPair =
  (home: object, other: object, otherTarget = STANDBY_API) =>
  ({ world }: Account) =>
    addBalancer(world, HOME, [
      ...toCnames({ [NAME]: API }).map((set) => ({ ...set, SetIdentifier: 'a', ...home })),
      ...toCnames({ [NAME]: otherTarget }).map((set) => ({ ...set, SetIdentifier: 'b', ...other })),
    ]);
const withCheckedPair = (otherTarget: string) => (account: Account) => {
  const { traffic } = account.shop.config;
  const HealthCheckId = 'healthCheckId' in traffic && traffic.healthCheckId;
  withPair({ Failover: 'PRIMARY', HealthCheckId }, { Failover: 'SECONDARY' }, otherTarget)(account);
};

const STRANDED = `fail: ${NAME} points to the load balancer api-1 in ${HOME}, and a promote does not move it` as const;

/** A name, a service or a database that a promote does not move. */
export const LEFT_BEHIND: readonly Break[] = [
  ['other-services', 'warn: ECS service shop/mailer', ({ world, shop }) => seedUnlistedWorker(world, shop, 'mailer')],
  [
    'accepted-findings',
    'warn: readiness.accept has /admin/*, and no finding has that name',
    { config: withShopChange(() => ({ readiness: { leaveOut: [], accept: [{ name: '/admin/*', why: 'agreed' }] } })) },
  ],
  ['entrances', STRANDED, withApi({ [NAME]: API })],
  [
    'entrances',
    'fail: add it to traffic.entrances',
    withApi({ [NAME]: 'api-use1.example.org', 'api-use1.example.org': API }),
  ],
  ['entrances', STRANDED, withPair({ Weight: 1 }, { Weight: 0 })],
  ['entrances', STRANDED, withPair({ Region: HOME }, { Region: STANDBY })],
  ['entrances', STRANDED, withCheckedPair('sorry.example.net')],
  ['entrances', 'fail: *.example.org points', withApi({ '*.example.org': API }, { hosts: { [NAME]: true } })],
  ['entrances', `warn: ${NAME} points`, withApi({ [NAME]: API }, { scheme: 'internal' })],
  ['entrances', 'warn: the load balancer api-1 serves the application', withApi({})],
  [
    'entrances',
    'warn: add it to traffic.names',
    ({ shop, upsert }) => upsert(...toCnames({ 'old.example.com': shop.config.traffic.home.target })),
  ],
  [
    'entrances',
    'warn: the private name shop.example.com points',
    ({ shop, world }) =>
      world.accounts.own.route53.seedZone({
        id: 'ZTWIN',
        name: 'example.com',
        isPrivate: true,
        vpcs: [{ VPCRegion: STANDBY, VPCId: 'vpc-shop' }],
        records: toCnames({ 'shop.example.com': shop.config.traffic.home.target }),
      }),
  ],
  [
    'entrances',
    'warn: hooks.example.com points to an API Gateway',
    {
      config: behindApiGateway('Z2OJLYMUO9EFXC'),
      plant: ({ upsert }) => upsert(...toCnames({ 'hooks.example.com': `d-hooks.execute-api.${HOME}.amazonaws.com` })),
    },
  ],
  [
    'other-databases',
    'warn: the variable DATABASE names the database ledger, which Muster does not move',
    ({ setVariable }) =>
      setVariable(`postgres://shop:secret-password@ledger.cluster-c0example.${STANDBY}.rds.amazonaws.com/shop`),
  ],
];

export const SOUND_NAMES: readonly ['entrances', string, Break[2]][] = [
  [
    'entrances',
    'a name that follows a moved one',
    ({ upsert }) => upsert(...toCnames({ 'www.example.com': 'shop.example.com' })),
  ],
  ['entrances', 'names of one region', withApi({ 'api-use1.example.org': API, 'primary.example.org': API })],
  ['entrances', 'another application’s name', withApi({ [NAME]: API }, { hosts: { [NAME]: false } })],
  ['entrances', 'a pair with a health check', withCheckedPair(STANDBY_API)],
  ['entrances', 'a pair that sends no users home', withPair({ Weight: 0 }, { Weight: 1 })],
  [
    'entrances',
    'a private zone for each region',
    ({ addPrivateZone, shop: { config } }) => {
      for (const side of ['home', 'standby'] as const)
        addPrivateZone([config[side]], { 'web.shop.internal': config.traffic[side].target });
    },
  ],
];
