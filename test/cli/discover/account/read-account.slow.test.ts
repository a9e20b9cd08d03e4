import { readdirSync, readFileSync } from 'node:fs';
import { expect, onTestFinished, test, vi } from 'vitest';
import { parse } from 'yaml';
import { readAccount } from '../../../../cli/discover/account/read-account.ts';
import { AccountReader } from '../../../../cli/discover/account/reader.ts';
import { draftApplications } from '../../../../cli/discover/draft.ts';
import { renderConfig } from '../../../../cli/discover/write/write.ts';
import { createDoctorReader } from '../../../../cli/doctor/checks.ts';
import type { Config } from '../../../../core/base/config/schema.ts';
import { runCheck } from '../../../../core/checks/run.ts';
import { parseConfig } from '../../../../core/config/parse.ts';
import { listReadinessChecks } from '../../../../core/readiness/checks.ts';
import { AwsError, type Operation, type Service } from '../../../../simulator/aws/service.ts';
import { formatShape, type ShapeWord } from '../../../sim/stories/shape.ts';
import { ANSWERS } from '../../terraform-shapes.ts';
import { type CliWorld, openCliWorld } from '../../world.ts';

// These tests read the account in their own process.
vi.mock('../../../../scripts/build-cli.ts', () => ({ buildCli: async () => '' }));

const PAIR = { home: 'eu-west-1', standby: 'eu-central-1' };

const readExample = (name: string, edit = (text: string): string => text): Config =>
  parse(edit(readFileSync(`examples/configs/${name}.yaml`, 'utf8')));

async function openAccount(config: Config): Promise<CliWorld> {
  const cli = await openCliWorld(() => config);
  for (const [name, value] of Object.entries(cli.environment)) vi.stubEnv(name, value);
  vi.stubEnv('AWS_PROFILE', undefined);
  onTestFinished(async () => {
    vi.unstubAllEnvs();
    await cli.close();
  });
  return cli;
}

async function discover(pair = PAIR) {
  const reader = new AccountReader();
  const inventory = await readAccount(pair, '111122223333', reader);
  const { failedReads } = reader;
  const drafts = draftApplications(inventory);
  const { text, problems } = renderConfig(drafts, ANSWERS, {
    pair,
    inventory,
    failedReads,
    account: inventory.account,
    stateFiles: [],
  });
  const open = problems
    .filter(({ key }) => key.startsWith('applications.'))
    .map(({ key }) => key.split('.').slice(2).join('.'));
  return { text, drafts, open, failedReads, apps: parse(text).applications };
}

const replaceAnswer = ({ service }: { service: Service }, action: string, answer: Operation): void =>
  void Object.assign(service.operations, { [action]: answer });

/** What the listings of AWS do not show. */
const OPEN_KEYS: Readonly<Record<string, readonly string[]>> = {
  eks: ['home.namespace', 'home.deployment', 'standby.namespace', 'standby.deployment', 'active', 'idle'].map(
    (key) => `services.0.${key}`,
  ),
};

// Nothing in an account shows an application that only stands for a second database, or records at Cloudflare.
test.each(
  readdirSync('examples/configs')
    .map((file) => file.replace('.yaml', ''))
    .filter((name) => name !== 'two-databases' && name !== 'cloudflare'),
)('discover drafts a configuration that matches the example %s from its account', async (example) => {
  // Discovery reads only the zones of its own account.
  const { config } = await openAccount(readExample(example, (text) => text.replace(/ +zoneRole:.*\n/, '')));
  for (const [name, app] of Object.entries(config.applications)) {
    const { apps, open, failedReads } = await discover(app);
    expect(failedReads).toEqual([]);
    expect(Object.keys(apps)).toEqual([name]);
    expect(open).toEqual(OPEN_KEYS[example] ?? []);
    // No API tells these keys, and the simulator makes up the middle of a database's host name.
    const toComparable = (value: unknown) =>
      JSON.parse(JSON.stringify(value), (key, each) => {
        if (each === null || ['name', 'maxLoss_s', 'writesThrough', 'verify'].includes(key)) return undefined;
        return typeof each === 'string' ? each.replace(/\.\w+(?=\.[\w-]+\.rds\.)/, '') : each;
      });
    expect(toComparable({ ...app, mode: 'move' })).toMatchObject(toComparable({ ...apps[name], caches: undefined }));
    expect(apps[name].fence).toEqual(app.database.kind === 'rds-replica' ? app.fence : undefined);
    expect(apps[name].services).toHaveLength(app.services.length);
    expect(apps[name].switches?.length).toBe(app.switches?.length);
    expect(new URL(apps[name].verify.healthUrl).host).toBe(new URL(app.verify.healthUrl).host);
  }
});

test('discover marks as a worker only a service that the account shows no way to call', async () => {
  const deployed = (more: object) => ({ deployments: [{ status: 'PRIMARY', ...more }] });
  const answers: Readonly<Record<string, object>> = {
    beat: {},
    client: deployed({ serviceConnectConfiguration: { enabled: true } }),
    connect: deployed({ serviceConnectConfiguration: { enabled: true, services: [{ portName: 'api' }] } }),
    lattice: deployed({ vpcLatticeConfigurations: [{ portName: 'api' }] }),
    map: { serviceRegistries: [{ registryArn: 'arn' }] },
    sets: { taskSets: [{ serviceRegistries: [{ registryArn: 'arn' }] }] },
    classic: { loadBalancers: [{ loadBalancerName: 'old' }] },
    eureka: {},
  };
  const file = parse(formatShape(['ecs', 'worker', `home=${PAIR.home}`, `standby=${PAIR.standby}`]));
  const jobs = file.applications.shop.services.pop();
  for (const name of Object.keys(answers)) {
    const place = { cluster: 'shop', service: name };
    file.applications.shop.services.push({ ...jobs, name, home: place, standby: place });
  }
  const { ecs } = (await openAccount(file)).world.services;
  const { DescribeServices, DescribeTaskDefinition } = ecs.service.operations;
  replaceAnswer(ecs, 'DescribeServices', (input, call) => {
    const { services } = (DescribeServices?.(input, call) ?? {}) as { services: { serviceName: string }[] };
    return { services: services.map((one) => ({ ...one, ...answers[one.serviceName] })) };
  });
  replaceAnswer(ecs, 'DescribeTaskDefinition', (input, call) =>
    JSON.stringify(input).includes('eureka')
      ? { taskDefinition: { containerDefinitions: [{ name: 'api', portMappings: [{ containerPort: 80 }] }] } }
      : (DescribeTaskDefinition?.(input, call) ?? {}),
  );

  const services: { name: string; worker?: true }[] = (await discover()).apps.shop.services;
  expect(services).toHaveLength(9);
  expect(services.flatMap(({ name, worker }) => (worker ? name : [])).toSorted()).toEqual(['beat', 'client']);
});

test('discover reads the EKS cluster and namespace from the load balancers’ Kubernetes tags', async () => {
  const { world, config } = await openAccount(readExample('eks', (text) => text.replace('pay-b77', 'other')));
  for (const side of ['home', 'standby'] as const)
    world.services.elb
      .findLoadBalancer(config.applications['pay']?.traffic[side].target ?? '')
      ?.tags.set('elbv2.k8s.aws/cluster', `of-${side}`)
      .set('ingress.k8s.aws/stack', 'pay/web');
  expect((await discover()).apps.pay.services).toMatchObject([
    {
      kind: 'eks',
      home: { cluster: 'of-home', namespace: 'pay' },
      standby: { cluster: 'of-standby', namespace: 'pay' },
    },
  ]);
});

test.each<[string, Operation, RegExp]>([
  [
    'denied',
    () => {
      throw new AwsError('AccessDeniedException', 'no');
    },
    /AccessDenied/,
  ],
  [
    'throttled',
    () => {
      throw new AwsError('ThrottlingException', 'Rate exceeded');
    },
    /Throttling/,
  ],
  ['missing from the answer', () => ({}), /form that AWS documents/],
  ['without a name', () => ({ clusters: [''] }), /without a name/],
  ['endless', () => ({ clusters: [], nextToken: 'again' }), /repeat/],
])('discover leaves a placeholder for the services if the EKS cluster listing is %s', async (_, answer, errorText) => {
  const { world } = await openAccount(readExample('eks'));
  replaceAnswer(world.services.eks, 'ListClusters', answer);
  const { open, failedReads } = await discover();
  expect(open).toEqual(['services']);
  expect(failedReads).toMatchObject(
    Array(2).fill({ action: 'eks:ListClusters', errorText: expect.stringMatching(errorText) }),
  );
});

test('discover never concludes from an empty API response that a resource is absent', async () => {
  const { world } = await openAccount(readExample('cloudfront'));
  const { elb, ecs, rds, cloudfront } = world.services;
  for (const [api, action] of [
    [elb, 'DescribeLoadBalancers'],
    [elb, 'DescribeTargetGroups'],
    [ecs, 'ListServices'],
    [ecs, 'DescribeServices'],
    [rds, 'DescribeGlobalClusters'],
    [cloudfront, 'ListDistributions'],
    [world.accounts.own.route53, 'ListResourceRecordSets'],
  ] as const) {
    const original = api.service.operations[action] as Operation;
    replaceAnswer(api, action, () => ({}));
    const { drafts, text, failedReads } = await discover();
    expect([...new Set(failedReads.map((read) => read.action.split(':')[1]))]).toEqual([action]);
    expect(drafts, action).toHaveLength(1);
    expect(text, action).not.toMatch(/there is none|is in home only/);
    replaceAnswer(api, action, original);
  }
});

test.each(['DescribeDBInstances', 'DescribeDBClusters'])(
  'discover leaves a placeholder for the database if %s is denied',
  async (denied) => {
    const cli = await openAccount(readExample('serverless'));
    cli.deny = ({ action }) => action === denied;
    expect((await discover()).open).toContain('database.globalCluster');
  },
);

test('discover does not copy the value of a CloudFront origin header into the draft', async () => {
  const { world } = await openAccount(readExample('aurora'));
  world.services.cloudfront.seedDistribution({
    aliases: ['cdn.example.com'],
    origins: ['store.example.com'],
    originHeaders: { 'x-key': 'hush' },
  });
  const { apps, text } = await discover();
  expect(apps.store.verify.healthUrl).toBe('https://store.example.com/');
  expect(text).toContain('set verify.headers');
  expect(text).not.toContain('hush');
});

test('discover pairs 100 applications correctly among 2,000 unrelated records, with ten calls each', {
  timeout: 120_000,
}, async () => {
  const names = Array.from({ length: 50 }, (_, index) => [`shop${index}`, `shop${index}-admin`]).flat();
  const configs = names.map((name) =>
    readExample('cloudfront', (text) =>
      text
        .replaceAll(/\bpay\b/g, name)
        .replaceAll(/(origin|standby-test)\./g, `$1-${name}.`)
        .replace(/globalCluster: [\w-]+/, '$&-db'),
    ),
  );
  const applications = Object.assign({}, ...configs.map((each) => each.applications));
  const { world, config } = await openAccount({ ...readExample('cloudfront'), applications });
  const targets = ['vendor.example', 'eu-west-1.elb.amazonaws.com', 'us-east-1.elb.amazonaws.com'];
  const records = Array.from({ length: 2000 }, (_, index) => ({
    Name: `r${index}.other.example`,
    Type: 'CNAME' as const,
    TTL: 60,
    ResourceRecords: [{ Value: `gone-${index}.${targets[index % 3]}` }],
  }));
  world.accounts.own.route53.seedZone({ id: 'Z0OTHER', name: 'other.example', records });
  const { apps, open, failedReads } = await discover();
  expect([...open, ...failedReads]).toEqual([]);
  expect(Object.keys(apps).toSorted()).toEqual(names.toSorted());
  for (const name of names) {
    const { services, traffic } = config.applications[name] ?? {};
    expect({ services, traffic }).toMatchObject({ services: apps[name].services, traffic: apps[name].traffic });
    expect(apps[name].database.globalCluster).toBe(`${name}-db`);
  }
  const calls = world.calls.filter(({ userAgent }) => userAgent.includes('muster/cli'));
  expect(calls.filter(({ outcome }) => outcome.includes('Throttl'))).toEqual([]);
  // Two of the calls follow the application's RDS proxies.
  expect(Math.ceil(calls.length / names.length)).toBe(10);
});

test('discover reports an accelerator whose endpoint groups it is not allowed to list', async () => {
  const cli = await openAccount(readExample('accelerator'));
  cli.deny = ({ action }) => action === 'ListEndpointGroups';
  expect((await discover()).text).toMatch(/globalaccelerator:ListEndpointGroups.*its endpoint groups were not read/s);
  cli.deny = () => false;
  const [AcceleratorArn] = /arn:aws:globalaccelerator[^/]+.[^/]+/.exec(cli.yaml) ?? [];
  cli.world.services.accelerator.seedAccelerator({
    AcceleratorArn,
    DnsName: 'a1.awsglobalaccelerator.com',
    Enabled: false,
  });
  const { drafts, failedReads } = await discover();
  expect(drafts.map(({ traffic }) => traffic.accelerator)).toEqual([undefined]);
  expect(failedReads).toEqual([]);
});

test('discover leaves a placeholder for the services if it cannot find a target group’s targets', async () => {
  const { world } = await openAccount(readExample('cloudfront'));
  replaceAnswer(world.services.ecs, 'ListClusters', () => ({ clusterArns: [] }));
  expect((await discover()).open).toEqual(['services']);
});

test('discover drafts the regional API domains of both regions without a record, from every page', async () => {
  const { world, config } = await openAccount(readExample('serverless'));
  const [pair = PAIR] = Object.values(config.applications);
  const toTarget = (name: string, region: string): string => `d-${name}.execute-api.${region}.amazonaws.com`;
  const seed = (region: string, name: string, type: string): void =>
    world.services.gateways.seedDomain(region, `${name}.elsewhere.example`, {
      EndpointType: type as 'REGIONAL',
      ApiGatewayDomainName: toTarget(name, region),
      HostedZoneId: 'Z1U9ULNL0V5AJ3',
    });
  for (const region of [pair.home, pair.standby]) {
    for (let index = 0; index < 30; index += 1) seed(region, `edge${index}`, 'EDGE');
    seed(region, 'private', 'PRIVATE');
    seed(region, 'deeds', 'REGIONAL');
  }
  seed(pair.home, 'lone', 'REGIONAL');
  const { apps, open, text } = await discover(pair);
  expect(Object.keys(apps)).toEqual([...Object.keys(config.applications), 'deeds']);
  expect(apps.deeds.traffic.standby.target).toBe(toTarget('deeds', pair.standby));
  expect(open).toEqual(['traffic.hostedZoneId']);
  expect(text).toContain('in no application above: lone.elsewhere.example\n');
});

const buildFile = (...words: readonly ShapeWord[]) =>
  parse(formatShape([...words, `home=${PAIR.home}`, `standby=${PAIR.standby}`]));

/** Drafts the account, and returns its applications with the findings of the checks that judge what Muster stops. */
async function checkDraft() {
  const { text, apps } = await discover();
  const parsed = parseConfig(text);
  const fleet = parsed.ok ? parsed.value.config.applications : expect.unreachable(text);
  const shared = { fleet, read: createDoctorReader(), now: new Date().toISOString(), isBeforeDeploy: true };
  const outcomes = await Promise.all(
    Object.entries(fleet).flatMap(([appName, app]) =>
      listReadinessChecks(app)
        .filter(({ id }) => ['fence', 'functions', 'queues', 'pending-jobs'].includes(id ?? ''))
        .map((check) => runCheck(check, { ...shared, appName, app })),
    ),
  );
  return { apps, findings: outcomes.flat().filter(({ verdict }) => verdict !== 'pass') };
}

test.each<ShapeWord>(['ecs', 'asg'])('the drafted fence of %s is ready beside a redirect to HTTPS', async (compute) => {
  const { world, config } = await openAccount(buildFile('replica', compute, 'fence', 'record'));
  const { elb } = world.services;
  const { DescribeListeners, DescribeRules } = elb.service.operations;
  const redirect = { Type: 'redirect', RedirectConfig: { Protocol: 'HTTPS', Port: '443', StatusCode: 'HTTP_301' } };
  const ListenerArn = `${config.applications['shop']?.fence?.listeners[0]}0`;
  replaceAnswer(elb, 'DescribeListeners', (input, call) => {
    const { Listeners } = (DescribeListeners?.(input, call) ?? {}) as { Listeners: object[] };
    return { Listeners: [{ ListenerArn, Port: 80, Protocol: 'HTTP', DefaultActions: [redirect] }, ...Listeners] };
  });
  replaceAnswer(elb, 'DescribeRules', (input, call) =>
    JSON.stringify(input).includes(ListenerArn)
      ? { Rules: [{ Priority: 'default', IsDefault: true, Conditions: [], Actions: [redirect] }] }
      : (DescribeRules?.(input, call) ?? {}),
  );

  const { apps, findings } = await checkDraft();
  expect(apps.shop.fence).toEqual(config.applications['shop']?.fence);
  expect(findings).toEqual([]);
});

test('the drafted fences of two applications on one load balancer are ready', async () => {
  const file = buildFile('replica', 'ecs', 'record');
  const { shop } = file.applications;
  const blog = JSON.parse(JSON.stringify(shop).replaceAll('shop', 'blog'));
  const { home, standby } = shop.traffic;
  await openAccount({
    ...file,
    applications: { shop, blog: { ...blog, traffic: { ...blog.traffic, home, standby } } },
  });

  const { apps, findings } = await checkDraft();
  expect(apps.shop.fence.listeners).toHaveLength(1);
  expect(apps.blog.fence).toEqual(apps.shop.fence);
  expect(findings).toEqual([]);
});

test('the drafted fence also closes the service’s internal load balancer', async () => {
  const file = buildFile('replica', 'ecs', 'record');
  const { world } = await openAccount(file);
  const { elb, ecs } = world.services;
  const TargetGroupArn = file.applications.shop.services[0].home.targetGroupArn.replace(
    /targetgroup.[^/]+/,
    '$&-inner',
  );
  elb.seedTargetGroup({ region: PAIR.home, name: 'inner', arn: TargetGroupArn, healthCheckPath: '/' });
  const listeners = [{ port: 8080, protocol: 'HTTP', defaultActions: [{ Type: 'forward', TargetGroupArn }] }] as const;
  elb.seedLoadBalancer({ region: PAIR.home, name: 'inner', scheme: 'internal', listeners });
  const { DescribeServices } = ecs.service.operations;
  replaceAnswer(ecs, 'DescribeServices', (input, call) => {
    const { services } = (DescribeServices?.(input, call) ?? {}) as { services: { loadBalancers: object[] }[] };
    const inner = call.region === PAIR.home ? [{ targetGroupArn: TargetGroupArn }] : [];
    return { services: services.map((one) => ({ ...one, loadBalancers: [...inner, ...one.loadBalancers] })) };
  });

  const { apps, findings } = await checkDraft();
  expect(apps.shop.fence.listeners).toEqual([expect.stringContaining('/shop'), expect.stringContaining('/inner/')]);
  expect(findings).toEqual([]);
});

test.each<ShapeWord[]>([['replica'], ['no-db', 'table']])(
  'the drafted functions are ready with %s',
  async (...data) => {
    const file = buildFile(...data, 'lambda', 'record');
    await openAccount(file);
    const { apps, findings } = await checkDraft();
    expect(apps.shop.services).toEqual(file.applications.shop.services);
    expect(findings).toEqual([]);
  },
);

test('the drafted queues are ready', async () => {
  const file = buildFile('aurora', 'ecs', 'queue', 'record');
  await openAccount(file);
  const { apps, findings } = await checkDraft();
  expect(apps.shop.queues).toEqual(file.applications.shop.queues);
  expect(findings).toEqual([]);
});
