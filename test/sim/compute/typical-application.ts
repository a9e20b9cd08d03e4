/** The parts of a typical SAM or CDK application, which one stack deploys to both regions. */

import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import { SIDES, type Side } from '../../../core/base/side.ts';
import { createDirectReader } from '../../../sandbox/world/kinds/site.ts';
import type { World } from '../../../sandbox/world/world.ts';
import type { Operation, Service } from '../../../simulator/aws/service.ts';
import type { FunctionOptions } from '../../../simulator/lambda/spec.ts';

const ACCOUNT = '111122223333';
export const QUEUES = [{ home: 'mail', standby: 'mail' }];
export const TASK = 'shop-settle';
const UUIDS = { home: '0a1b2c3d-0000-4000-8000-00000000000a', standby: '0a1b2c3d-0000-4000-8000-00000000000b' };
const CODE = {
  source: 'exports.handler = async () => undefined;',
  handler: 'index.handler',
  timeout_s: 10,
  memory_mb: 128,
  retries: 0,
  maximumAge_s: 60,
} as const;

const permit = (Service: string, arn?: string): object => ({
  Effect: 'Allow',
  Action: 'lambda:InvokeFunction',
  Principal: { Service },
  ...(arn && { Condition: { ArnLike: { 'AWS:SourceArn': arn } } }),
});

/** One region of the world's only application. */
class Region {
  readonly app: ApplicationConfig;
  readonly region: string;
  readonly call: (service: { readonly service: Service }, action: string, input: Record<string, unknown>) => unknown;
  readonly world: World;
  readonly side: Side;

  constructor(world: World, side: Side) {
    const [running] = world.applications;
    if (running === undefined) throw new Error('the world has no application');
    this.world = world;
    this.side = side;
    this.app = running.config;
    this.region = running.config[side];
    this.call = ({ service }, action, input) => createDirectReader(world, running)(this.region, service, action, input);
  }

  toArn(service: string, resource: string): string {
    return `arn:aws:${service}:${this.region}:${ACCOUNT}:${resource}`;
  }

  /** Returns the name that `buildShape` gives a function of the API. */
  getName(route: 'read' | 'write'): string {
    return `shop-${route}-${this.side === 'home' ? 'a' : 'b'}`;
  }

  /** Creates or changes a function, whose variables name the region's data. */
  define(name: string, options: Partial<FunctionOptions> = {}): void {
    const { spec } = this.world.lambda.find(this.region, name) ?? {};
    this.world.lambda.define(this.region, { ...spec, ...CODE, name, environment: this.#nameData(), ...options });
  }

  #nameData(): Record<string, string> {
    const { rds } = this.world.services;
    if (this.app.database.kind === 'none') return { TABLE_NAME: 'shop-stock' };

    const action = this.app.database.kind === 'rds-replica' ? 'DescribeDBInstances' : 'DescribeDBClusters';
    const [, DB_HOST = ''] = /"(?:Address|Endpoint)":"(.*?)"/.exec(JSON.stringify(this.call(rds, action, {}))) ?? [];
    return { DB_HOST };
  }
}

const listRegions = (world: World): readonly Region[] => SIDES.map((side) => new Region(world, side));

/** Adds the consumer of a queue, which is on in both regions. */
export function addConsumer(world: World): void {
  for (const at of listRegions(world)) {
    const uuid = UUIDS[at.side];
    const mappings = world.lambda.mappings(at.region) as ReturnType<World['lambda']['mappings']>[number][];
    // A file that lists the mapping has made the world seed it, and turn it off in the standby.
    const seeded = mappings.findIndex(({ options }) => options.uuid === uuid);
    if (seeded >= 0) mappings.splice(seeded, 1);

    at.define('shop-mailer');
    const source = { eventSourceArn: at.toArn('sqs', 'mail'), partitionKey: 'id' };
    world.lambda.mapStream(at.region, { uuid, functionName: 'shop-mailer', ...source, enabled: true });
  }
}

function addWarmUpPing(at: Region, name: string): object {
  const { eventbridge, cloudwatch } = at.world.services;
  const Targets = [{ Id: 'ping', Arn: at.toArn('lambda', `function:${name}:live`) }];
  at.call(eventbridge, 'PutRule', { Name: 'shop-warm', ScheduleExpression: 'rate(5 minutes)', State: 'ENABLED' });
  at.call(eventbridge, 'PutTargets', { Rule: 'shop-warm', Targets });
  cloudwatch.register({
    region: at.region,
    namespace: 'AWS/Lambda',
    metricName: 'AsyncEventsReceived',
    dimensions: { FunctionName: name },
    unit: 'Count',
    since_ms: at.world.clock.now_ms() - 3_600_000,
    delay_ms: 0,
    sample: () => 1,
  });
  return permit('events.amazonaws.com', at.toArn('events', 'rule/shop-warm'));
}

/** Adds a job that runs only where the writer is. */
function addNightlyJob(at: Region): void {
  const { eventbridge } = at.world.services;
  const State = at.side === 'home' ? 'ENABLED' : 'DISABLED';
  const Targets = [{ Id: 'function', Arn: at.toArn('lambda', 'function:shop-nightly') }];
  at.define('shop-nightly');
  at.call(eventbridge, 'PutRule', { Name: 'shop-nightly', ScheduleExpression: 'rate(1 day)', State });
  at.call(eventbridge, 'PutTargets', { Rule: 'shop-nightly', Targets });
}

function addWorkflow(at: Region): void {
  const States = {
    Wait: { Type: 'Wait', Seconds: 300, Next: 'Settle' },
    Settle: { Type: 'Task', Resource: at.toArn('lambda', `function:${TASK}`), End: true },
  };
  at.define(TASK, { policy: { Statement: [] } });
  at.world.stepFunctions.seed(at.region, {
    name: 'shop-settling',
    roleArn: `arn:aws:iam::${ACCOUNT}:role/shop-settling`,
    definition: JSON.stringify({ StartAt: 'Wait', States }),
  });
}

/** The simulated load balancers have no target type `lambda`, so this changes their answers. */
function addTargetGroup(at: Region, name: string, Priority: number): void {
  const { elb } = at.world.services;
  const arn = elb.seedTargetGroup({ region: at.region, name });
  at.call(elb, 'CreateRule', {
    ListenerArn: elb.listenerArn(at.app.traffic[at.side].target, 443),
    Priority,
    Conditions: [{ Field: 'path-pattern', PathPatternConfig: { Values: [`/api/${Priority}`] } }],
    Actions: [{ Type: 'forward', TargetGroupArn: arn }],
  });

  const { DescribeTargetGroups, DescribeTargetHealth } = elb.service.operations;
  const describeGroups: Operation = (input, call) => {
    const answer = DescribeTargetGroups?.(input, call) as { TargetGroups: { TargetGroupArn: string }[] };
    const group = { TargetGroupArn: arn, TargetGroupName: name, TargetType: 'lambda', HealthCheckEnabled: false };
    const withoutPort = { Port: undefined, Protocol: undefined, VpcId: undefined, ProtocolVersion: undefined };
    const TargetGroups = answer.TargetGroups.map((one) =>
      one.TargetGroupArn === arn ? { ...one, ...group, ...withoutPort } : one,
    );
    return { ...answer, TargetGroups };
  };
  const target = {
    Target: { Id: at.toArn('lambda', `function:${name}:live`), AvailabilityZone: 'all' },
    TargetHealth: { State: 'unavailable', Reason: 'Target.HealthCheckDisabled' },
  };
  const describeHealth: Operation = (input, call) =>
    input['TargetGroupArn'] === arn
      ? { TargetHealthDescriptions: [target] }
      : (DescribeTargetHealth?.(input, call) ?? {});
  Object.assign(elb.service.operations, { DescribeTargetGroups: describeGroups, DescribeTargetHealth: describeHealth });
}

/** Adds all parts to a world of `buildShape` with the word `lambda`. */
export function addTypicalParts(world: World): void {
  addConsumer(world);
  for (const at of listRegions(world)) {
    const [read, write] = [at.getName('read'), at.getName('write')];
    const [, apiId] = /^d-(\w+)\./.exec(at.app.traffic[at.side].target) ?? [];
    const entrance = apiId
      ? permit('apigateway.amazonaws.com', at.toArn('execute-api', `${apiId}/*`))
      : permit('elasticloadbalancing.amazonaws.com');
    if (apiId === undefined) for (const [index, name] of [read, write].entries()) addTargetGroup(at, name, 50 + index);

    const provisioned = { live: at.side === 'home' ? 20 : 1 };
    at.define(read, { provisioned, policy: { Statement: [entrance, addWarmUpPing(at, read)] } });
    at.define(write, { policy: { Statement: [entrance] } });
    addNightlyJob(at);
    addWorkflow(at);
  }
}
