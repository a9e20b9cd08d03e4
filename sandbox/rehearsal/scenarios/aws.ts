import type { FaultOf } from '../../../simulator/aws/latency.ts';
import { failCalls } from '../../world/api-faults.ts';
import type { World } from '../../world/world.ts';
import { ANA, approve, askForPromote, BO, HOME, promoteByTwo, retry, STANDBY } from '../actions.ts';
import type { Scenario } from '../scenario.ts';
import { offers, shownBy } from '../seen.ts';

/** As in October 2025: instances run and serve, but the control plane is down. Half of the calls hang, half fail. */
export const homeControlPlaneLost: Scenario = {
  name: 'home-control-plane-lost',
  says: 'home serves its users, but its APIs do not answer: its state cannot be read and it cannot be fenced',
  application: 'shop',
  disaster: (world) => {
    world.rules.push(controlPlaneLost(world, HOME));
    // Aurora's own fence needs the same control plane: it times out, and the old primary never rejoins.
    world.environment.fix('rds.write-fence', Number.POSITIVE_INFINITY);
    world.environment.fix('rds.rejoin', Number.POSITIVE_INFINITY);
  },
  // Not to move is proposed; they move all the same.
  people: (world, script) =>
    promoteByTwo(world, script, { reason: 'us-east-1 cannot be managed and degrades', method: 'proposed' }),
};

/** Includes the global control planes in this region: for us-east-1, Route 53's records and health checks. */
function controlPlaneLost(world: World, region: string): FaultOf {
  const random = world.random.split(`control-plane-lost/${region}`);
  return (at) => {
    if (at.region !== region) return undefined;
    if (random.next() < 0.5) return { kind: 'hang', latency_ms: 0 };
    const error = { code: 'ServiceUnavailable', message: 'Service is unavailable.', status: 503 };
    return { kind: 'error', latency_ms: random.between(50, 2_000), ...error };
  };
}

/** Each service's throttling error, and the share of calls that get it. Muster's own table is not affected. */
const THROTTLED: Readonly<Record<string, { readonly code: string; readonly share: number }>> = {
  rds: { code: 'Throttling', share: 0.25 },
  ecs: { code: 'ThrottlingException', share: 0.25 },
  'elastic-load-balancing-v2': { code: 'Throttling', share: 0.25 },
  'application-auto-scaling': { code: 'ThrottlingException', share: 0.25 },
  cloudwatch: { code: 'Throttling', share: 0.25 },
  s3: { code: 'SlowDown', share: 0.2 },
};

/** The APIs of these regions throttle from now on. */
function throttle(world: World, regions: readonly string[]): void {
  const random = world.random.split('throttled');
  world.rules.push((at) => {
    const throttle = regions.includes(at.region) ? THROTTLED[at.service] : undefined;
    if (throttle === undefined || random.next() >= throttle.share) return undefined;
    const status = throttle.code === 'SlowDown' ? 503 : 400;
    return {
      kind: 'error',
      latency_ms: random.between(5, 40),
      code: throttle.code,
      message: 'Rate exceeded',
      status,
    };
  });
}

export const throttled: Scenario = {
  name: 'throttled',
  says: 'home is lost, and so many move to the standby region that its APIs throttle one call in four',
  application: 'shop',
  disaster: (world) => {
    world.lose(HOME);
    throttle(world, [STANDBY]);
  },
  people: (world, script) => promoteByTwo(world, script, { reason: 'us-east-1 does not answer' }),
};

/** The standby region is out of capacity for a while. ECS keeps trying to start tasks, and a person retries the step. */
export const tasksWontStart: Scenario = {
  name: 'tasks-wont-start',
  says: 'no task starts in the standby: scaling out pauses, later there is capacity and a person presses Retry',
  application: 'shop',
  disaster: (world) => {
    world.lose(HOME);
    world.environment.fix('ecs.task-start', Number.POSITIVE_INFINITY);
  },
  people: async (world, script) => {
    await promoteByTwo(world, script, { reason: 'us-east-1 does not answer' });
    const bo = world.person(BO);
    await bo.waitForMessage(offers('retry'), { timeout_s: 3_600 });
    // People read Slack only when the alarm of the stuck operation rings. By then there is capacity again.
    await script.pause(720, 900);
    world.environment.unfix('ecs.task-start');
    // Bo retries at once, because Muster would resume by itself once the tasks run.
    await retry(bo);
  },
};

export const noDatabase: Scenario = {
  name: 'no-database',
  says: 'the application has no database: only capacity and traffic move',
  application: 'shop',
  config: (config) => changeShop(config, (shop) => ({ ...shop, database: { kind: 'none' } })),
  disaster: (world) => world.lose(HOME),
  people: (world, script) => promoteByTwo(world, script, { reason: 'us-east-1 does not answer' }),
};

export const record: Scenario = {
  name: 'record',
  says: 'another application, moved by its DNS record; its home is not the region of Route 53’s control plane',
  application: 'blog',
  disaster: (world) => world.lose('us-east-2'),
  people: (world, script) => promoteByTwo(world, script, { application: 'blog', reason: 'us-east-2 does not answer' }),
};

export const ec2: Scenario = {
  name: 'ec2',
  says: 'the services are EC2 Auto Scaling groups',
  application: 'shop',
  config: (config) => changeShop(config, (shop) => ({ ...shop, services: shop.services.map(asGroup) })),
  disaster: (world) => world.lose(HOME),
  people: (world, script) => promoteByTwo(world, script, { reason: 'us-east-1 does not answer' }),
};

type Config = World['config'];
export type Shop = Config['applications'][string];

/** The configuration of the shop's cache, which matches the one that sandbox/world/seed-needs.ts creates. */
export const CACHES = [{ globalDatastore: 'ldgnf-shop', home: 'shop', standby: 'shop' }];

/** `muster.yaml` with a changed shop. */
export function changeShop(config: Config, change: (shop: Shop) => Shop): Config {
  const { shop } = config.applications;
  if (shop === undefined) throw new Error('muster.yaml has no application shop');
  return { ...config, applications: { ...config.applications, shop: change(shop) } };
}

export function asGroup(service: Shop['services'][number]): Shop['services'][number] {
  if (service.kind === 'ec2') return service;
  const { name, active, idle } = service;
  const group = ({ targetGroupArn }: (typeof service)['home']) => ({
    group: `shop-${name}`,
    ...(targetGroupArn === undefined ? {} : { targetGroupArn }),
  });
  return { kind: 'ec2', name, active, idle, home: group(service.home), standby: group(service.standby) };
}

/** After the promote home wakes up, and later the endpoint that the health check watches is lost. */
export const flagEndpointLostAfterPromote: Scenario = {
  name: 'flag-endpoint-lost-after-promote',
  says: 'after the promote home is back and the flag’s endpoint is lost: the pinned health check keeps the traffic',
  application: 'shop',
  disaster: (world) => {
    world.lose(HOME);
    // Home's machines are lost, but not Route 53's control plane in that region: otherwise nothing could pin the check.
    world.rules.unshift((at) => (at.service === 'route-53' ? { kind: 'answer', latency_ms: 150 } : undefined));
  },
  people: async (world, script) => {
    await script.pause(60, 150);
    const ana = world.person(ANA);
    await askForPromote(script, ana, { reason: 'us-east-1 does not answer' });
    await approve(script, world.person(BO));
    await ana.waitForMessage((one) => shownBy(one)?.what === 'succeeded', { timeout_s: 3_600 });
    await script.pause(300, 600);
    world.wake(HOME);
    await script.pause(300, 600);
    world.network.faults.setHost(world.flag.host, 'hang');
    // Long enough for three failed checks and every cache.
    await script.pause(600, 700);
  },
};

/** Throttles only RDS, but far harder than `throttled`, as if all AWS customers failed over to the same region at once. */
export const rdsThrottledHard: Scenario = {
  name: 'rds-throttled-hard',
  says: 'home is lost, and RDS throttles three calls in four in the standby region',
  application: 'shop',
  disaster: (world) => {
    world.lose(HOME);
    failCalls(world, { service: 'rds', region: STANDBY, how: 'throttle', share: 0.75 });
  },
  people: (world, script) => promoteByTwo(world, script, { reason: 'us-east-1 does not answer' }),
};

export const standbyScalingSilent: Scenario = {
  name: 'standby-scaling-silent',
  says: 'Application Auto Scaling does not answer in the standby for half an hour: the tasks start, and its bounds follow',
  application: 'shop',
  disaster: (world) => {
    world.lose(HOME);
  },
  people: async (world, script) => {
    const answers = failCalls(world, { service: 'application-auto-scaling', region: STANDBY, how: 'hang' });
    await promoteByTwo(world, script, { reason: 'us-east-1 does not answer' });
    await script.pause(1_500, 1_800);
    answers();
    await script.pause(120, 180);
  },
};

export const standbyMetricsSilent: Scenario = {
  name: 'standby-metrics-silent',
  says: 'CloudWatch does not answer in the standby: the promote goes on, and says that the loss is not measured',
  application: 'shop',
  disaster: (world) => {
    failCalls(world, { service: 'cloudwatch', region: STANDBY, how: 'hang' });
    world.lose(HOME);
  },
  people: async (world, script) => {
    await promoteByTwo(world, script, { reason: 'us-east-1 does not answer' });
  },
};
