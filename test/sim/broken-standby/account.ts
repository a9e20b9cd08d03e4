import type { ContainerDefinition } from '@aws-sdk/client-ecs';
import type { ApplicationConfig, Config } from '../../../core/base/config/schema.ts';
import type { ReadinessCheckId } from '../../../core/base/readiness-ids.ts';
import type { CheckContext } from '../../../core/checks/check.ts';
import { createCachedReader } from '../../../lambdas/checks/cached-reader.ts';
import { createSdkReader } from '../../../lambdas/checks/sdk-reader.ts';
import { observeVoters } from '../../../lambdas/readiness/voters.ts';
import { asGroup, changeShop } from '../../../sandbox/rehearsal/scenarios/aws.ts';
import { recordTraffic } from '../../../sandbox/rehearsal/scenarios/routing.ts';
import { withReplica } from '../../../sandbox/world/databases.ts';
import type { SeedChanges } from '../../../sandbox/world/seed-changes.ts';
import { ANA, clientOptions } from '../../../simulator/aws/test/wire/sdk-client.ts';
import { freezeDeeply } from '../../freeze.ts';
import { createDirectory, type DirectoryChanges } from '../../lambdas/readiness/directory.ts';
import { createBareWorld, HOME, STANDBY } from '../../sandbox/world/bare-world.ts';

type Change = (config: Config) => Config;

/** How a case differs from the example's sound account. `plant` breaks something before the checks run. */
export interface AccountSetup {
  readonly config?: Change;
  readonly changes?: SeedChanges;
  readonly slack?: DirectoryChanges;
  /** The name servers that resolvers give, by name, nearest first. By default, the checks cannot ask DNS. */
  readonly dns?: (account: Account) => Readonly<Record<string, readonly string[]>>;
  readonly canLocateGateway?: CheckContext['canLocateGateway'];
  readonly plant?: (account: Account) => unknown;
}

/** A way to break the standby, with the check that must notice it, and the verdict and words of its finding. */
export type Break = readonly [
  check: ReadinessCheckId,
  finds: `${'fail' | 'warn'}: ${string}`,
  setup: AccountSetup | AccountSetup['plant'],
];

/** Returns a change of the configuration that overrides keys of `shop`. */
export const withShopChange =
  (change: (shop: ApplicationConfig) => Partial<ApplicationConfig>): Change =>
  (config) =>
    changeShop(config, (shop) => ({ ...shop, ...change(shop) }));
export const REPLICA = withShopChange(withReplica);
export const EC2 = withShopChange(({ services }) => ({ services: services.map(asGroup) }));
export const behindApiGateway = (zoneId: string): Change =>
  withShopChange(({ traffic }) => ({
    services: [],
    traffic: {
      ...traffic,
      home: { target: `d-shop.execute-api.${HOME}.amazonaws.com`, zoneId: 'Z1UJRXOUMOOFQ8' },
      standby: { target: `d-shop.execute-api.${STANDBY}.amazonaws.com`, zoneId },
    },
  }));
export const BY_RECORD = withShopChange(({ traffic }) => ({ traffic: recordTraffic(traffic) }));
export const withNames = (...names: string[]): Change =>
  withShopChange(({ traffic }) => ({ traffic: { ...traffic, names } }));

export const toCnames = (targets: Readonly<Record<string, string>>) =>
  Object.entries(targets).map(([Name, Value]) => ({
    Name,
    Type: 'CNAME' as const,
    TTL: 60,
    ResourceRecords: [{ Value }],
  }));

function openAccount({ config, changes }: Pick<AccountSetup, 'config' | 'changes'>) {
  const { world, shop, play, pass } = createBareWorld(changes, config);
  const { services } = world;
  const { target } = shop.config.traffic.standby;
  const call = (service: string, action: string, input: object, region = STANDBY) =>
    play(world.endpoint.invoke(region, service, action, input, ANA));
  const setContainer = (container: Partial<ContainerDefinition>, task: object = {}) =>
    services.ecs.seedTaskDefinition(STANDBY, {
      family: 'shop-web',
      cpu: '256',
      containerDefinitions: [{ name: 'web', image: 'web:1', ...container }],
      ...task,
    });
  return {
    ...services,
    world,
    shop,
    play,
    pass,
    call,
    setContainer,
    setVariable: (value: string, name = 'DATABASE') => setContainer({ environment: [{ name, value }] }),
    changeBalancer: (change: object) => Object.assign(services.elb.findLoadBalancer(target) ?? {}, change),
    changeListener: (change: object) =>
      call('elastic-load-balancing-v2', 'ModifyListener', {
        ListenerArn: services.elb.listenerArn(target, 443),
        ...change,
      }),
    changeCertificate: (name: string, change: object) =>
      services.acm.seedCertificate({
        arn: `arn:aws:acm:${STANDBY}:111122223333:certificate/${name}`,
        domain: name,
        status: 'ISSUED',
        notAfter: new Date('2099-10-01'),
        ...change,
      }),
    upsert: (...sets: readonly object[]) =>
      call(
        'route-53',
        'ChangeResourceRecordSets',
        {
          HostedZoneId: 'Z0SHOPEXAMPLE',
          ChangeBatch: { Changes: sets.map((ResourceRecordSet) => ({ Action: 'UPSERT', ResourceRecordSet })) },
        },
        HOME,
      ),
    addPrivateZone: (regions: readonly string[], targets: Readonly<Record<string, string>>) =>
      world.accounts.own.route53.seedZone({
        id: `Z${regions.join('').replaceAll('-', '').toUpperCase()}`,
        name: 'shop.internal',
        isPrivate: true,
        vpcs: regions.map((VPCRegion) => ({ VPCRegion, VPCId: 'vpc-shop' })),
        records: toCnames(targets),
      }),
  };
}
/** The simulated services, and shortcuts that change the standby's resources. */
export type Account = ReturnType<typeof openAccount>;

/** Runs checks of the shop against a simulated account of their own, through the real SDK. */
export async function checkAccount<T>(setupOrPlant: Break[2], run: (context: CheckContext) => Promise<T>): Promise<T> {
  const setup: AccountSetup = typeof setupOrPlant === 'function' ? { plant: setupOrPlant } : (setupOrPlant ?? {});
  const account = openAccount(setup);
  await setup.plant?.(account);
  const { world, shop, play } = account;
  const send = createSdkReader((region) =>
    clientOptions((request, caller) => play(world.network.send(request, caller)), region),
  );
  // One call at a time drives the virtual clock.
  let queue: Promise<unknown> = Promise.resolve();
  const { read } = createCachedReader({
    send: (call) => {
      queue = queue.catch(() => undefined).then(() => send(call));
      return queue;
    },
    rateLimiter: null,
    deadline_ms: Number.POSITIVE_INFINITY,
    suggestPermissionFix: () => 'allow it',
    suggestRetry: () => 'wait',
  });
  const now = new Date(world.clock.now_ms()).toISOString();
  const delegations = Object.entries(setup.dns?.(account) ?? {}).map(([zone, servers]) => ({ zone, servers }));
  return run({
    ...(setup.dns && { findDelegations: async (name) => delegations.filter(({ zone }) => name.endsWith(zone)) }),
    ...(setup.canLocateGateway && { canLocateGateway: setup.canLocateGateway }),
    appName: 'shop',
    app: shop.config,
    fleet: world.config.applications,
    readMusterAccount: read,
    paging: world.config.paging,
    voting: {
      config: world.config,
      voters: observeVoters(world.config, async () => createDirectory((setup as AccountSetup).slack), now),
    },
    isIntendedInStandby: false,
    formerProxies: [],
    read: (request) => read(request).then(freezeDeeply),
    now,
  });
}
