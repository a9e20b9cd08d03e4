import type { FaultOf } from '../../../simulator/aws/latency.ts';
import type { World } from '../../world/world.ts';
import {
  ANA,
  approve,
  askForPromote,
  BO,
  byHand,
  HOME,
  promoteByTwo,
  runningOperation,
  STANDBY,
  watchFor,
} from '../actions.ts';
import type { Scenario } from '../scenario.ts';
import { changeShop } from './aws.ts';

const ORDERS = {
  ServiceNamespace: 'ecs',
  ResourceId: 'service/shop/orders',
  ScalableDimension: 'ecs:service:DesiredCount',
} as const;

/** A scheduled action of the standby's own, which sets the service to 0. */
const nightly = (world: World, schedule: string): Promise<void> =>
  byHand(world, 'terraform', STANDBY, world.services.scaling.service, 'PutScheduledAction', {
    ...ORDERS,
    ScheduledActionName: 'nightly-down',
    Schedule: schedule,
    ScalableTargetAction: { MinCapacity: 0, MaxCapacity: 0 },
  });

/** Shows that `verify` checks the capacity again, instead of trusting a scale-out that finished minutes ago. */
export const capacitySetBack: Scenario = {
  name: 'capacity-set-back',
  says: 'a scheduled action sets a service of the standby to 0 just after it was scaled out: verify sees it and sets it again',
  application: 'shop',
  disaster: (world) => world.lose(HOME),
  people: async (world, script) => {
    await nightly(world, 'cron(0 4 * * ? *)');
    await promoteByTwo(world, script, { reason: 'us-east-1 does not answer' });
    await watchFor(world, 'scale-out', () => runningOperation(world)?.steps.get('scale-out')?.status === 'done');
    await world.clock.sleep(5_000);
    const soon = new Date(world.clock.now_ms() + 1_000).toISOString().slice(0, 19);
    await nightly(world, `at(${soon})`);
  },
};

export const scalingSuspended: Scenario = {
  name: 'scaling-suspended',
  says: 'scaling is suspended in the standby while it stands by: the plan says so, and the promote resumes it',
  application: 'shop',
  disaster: (world) => world.lose(HOME),
  people: async (world, script) => {
    await byHand(world, 'chen', STANDBY, world.services.scaling.service, 'RegisterScalableTarget', {
      ...ORDERS,
      SuspendedState: { DynamicScalingInSuspended: true, DynamicScalingOutSuspended: true },
    });
    await promoteByTwo(world, script, { reason: 'us-east-1 does not answer' });
  },
};

/** Five healthy tasks of six must be enough, so that one missing task does not keep users out. */
export const enoughCapacity: Scenario = {
  name: 'enough-capacity',
  says: 'one of six tasks dies and no other starts in its place: users are let in with the five that are healthy',
  application: 'shop',
  disaster: (world) => world.lose(HOME),
  people: async (world, script) => {
    await script.pause(60, 150);
    await askForPromote(script, world.person(ANA), { reason: 'us-east-1 does not answer' });
    const running = (service: string) => world.services.ecs.runningTasks(STANDBY, 'shop', service);
    await watchFor(world, 'the pre-warm', () => running('web').length === 6 && running('orders').length === 3);
    world.environment.fix('ecs.task-start', Number.POSITIVE_INFINITY);
    const input = { cluster: 'shop', serviceName: 'web' };
    const { taskArns } = (await ask(world, 'ListTasks', input)) as { readonly taskArns: readonly string[] };
    await byHand(world, 'chen', STANDBY, world.services.ecs.service, 'StopTask', {
      cluster: 'shop',
      task: taskArns[0],
    });
    await approve(script, world.person(BO));
  },
};

async function ask(world: World, action: string, input: object): Promise<unknown> {
  const operation = world.services.ecs.service.operations[action];
  if (operation === undefined) throw new Error(`ECS has no ${action} in the sandbox`);
  const { clock, random } = world;
  const caller = { name: 'person:chen', region: undefined };
  return operation(input, { clock, random, accountId: '111122223333', region: STANDBY, caller });
}

export const route53ApiDownAfterChange: Scenario = {
  name: 'route-53-api-down-after-change',
  says: 'Route 53 accepts the change of the record and then its API is down: resolvers decide that users have arrived',
  application: 'blog',
  disaster: (world) => {
    world.lose('us-east-2');
    world.rules.push(downAfterChange(world));
  },
  people: (world, script) => promoteByTwo(world, script, { application: 'blog', reason: 'us-east-2 does not answer' }),
};

function downAfterChange(world: World): FaultOf {
  const isChanged = () =>
    world.calls.some((call) => call.action === 'ChangeResourceRecordSets' && call.outcome === 'ok');
  return (at) =>
    at.service === 'route-53' && isChanged()
      ? { kind: 'error', latency_ms: 200, code: 'ServiceUnavailable', message: 'Service is unavailable.', status: 503 }
      : undefined;
}

const withRegionHeader: NonNullable<Scenario['config']> = (config) =>
  changeShop(config, (shop) => ({ ...shop, verify: { ...shop.verify, regionHeader: 'X-Region' } }));

export const rotatingAddresses: Scenario = {
  name: 'rotating-addresses',
  says: 'the load balancers’ addresses change every few seconds: the application says in a header where it serves',
  application: 'shop',
  changes: { frontDoor: { kind: 'rotating', every_s: 20 }, regionHeader: 'x-region' },
  config: withRegionHeader,
  disaster: (world) => world.lose(HOME),
  people: (world, script) => promoteByTwo(world, script, { reason: 'us-east-1 does not answer' }),
};

/** The CDN's addresses belong to neither region, and the same edges serve both. */
export const behindACdn: Scenario = {
  name: 'behind-a-cdn',
  says: 'a CDN stands in front of both regions: the application says in a header where it serves',
  application: 'shop',
  changes: { frontDoor: { kind: 'cdn' }, regionHeader: 'x-region' },
  config: withRegionHeader,
  disaster: (world) => world.lose(HOME),
  people: (world, script) => promoteByTwo(world, script, { reason: 'us-east-1 does not answer' }),
};

/** The application has two DNS names, the apex and `www`, as most applications do. */
export const severalNames: Scenario = {
  name: 'several-names',
  says: 'the application has two names: both are moved by one change, and it ends when users of both have arrived',
  application: 'blog',
  config: (config) => {
    const { blog } = config.applications;
    if (blog === undefined) throw new Error('muster.yaml has no application blog');
    const traffic = { ...blog.traffic, names: [`www.${blog.traffic.record}`] };
    return { ...config, applications: { ...config.applications, blog: { ...blog, traffic } } };
  },
  disaster: (world) => world.lose('us-east-2'),
  people: (world, script) => promoteByTwo(world, script, { application: 'blog', reason: 'us-east-2 does not answer' }),
};
