import type { ApplicationConfig, Config, ServiceConfig } from '../../core/base/config/schema.ts';
import { SIDES, type Side } from '../../core/base/side.ts';
import type { ReplicaApp } from '../../core/data/rds-replica/config.ts';
import type { Call } from '../../simulator/aws/service.ts';
import type { SeedReplica } from '../../simulator/aws/services/rds/replicas.ts';
import type { WritesThrough } from '../application/application.ts';
import type { FrontDoor } from '../application/front-door.ts';
import type { Accounts } from './accounts.ts';
import { getDatabaseId } from './databases.ts';
import type { OwnAnswers } from './own-functions.ts';
import type { PartialRule } from './partial-rules.ts';
import type { RecordShape } from './records.ts';
import { seedLoadBalancer } from './seed-balancers.ts';
import { listIsolatedSubnets, needsOf, seedNeeds } from './seed-needs.ts';
import { getSecurityGroupId, seedProtection } from './seed-protection.ts';
import type { RegionalServices } from './services.ts';

/** How the start of a world may differ from normal operation. */
export interface SeedChanges {
  /** The Slack workspace is one of two in an Enterprise organisation, and people belong to either. */
  readonly inOrganisation?: boolean;
  /** Another engine than Aurora PostgreSQL, with the version of the global cluster. */
  readonly engine?: { readonly engine: string; readonly version: string };
  /** Engine version of the standby cluster, where it differs. */
  readonly standbyVersion?: string;
  /** The class of each instance of the standby cluster. Without any, it is headless. */
  readonly standbyClasses?: readonly string[];
  /** The parameter group of the standby's database, where it differs. */
  readonly standbyParameterGroup?: string;
  readonly lag_ms?: number;
  /** The replication of every read replica failed so long before the start. */
  readonly replicaBrokenFor_ms?: number;
  /** What the team's own steps answer. */
  readonly ownAnswers?: OwnAnswers;
  /** How the applications write, where not as `muster.yaml` says; with `write-forwarding` their clusters forward. */
  readonly writesThrough?: WritesThrough;
  /** Statuses that RDS shows from the start, until a scenario sets another one. */
  readonly statuses?: Readonly<Partial<Record<Side, SideStatuses>>> & { readonly globalCluster?: string };
  /** Statuses that serve come and go on clusters and instances, as the seed draws them. */
  readonly passingStatuses?: boolean;
  /** Names of ECS services whose deployments CodeDeploy makes. */
  readonly codeDeploy?: readonly string[];
  /**
   * Names of ECS services that are deployed blue/green, by CodeDeploy or ECS itself. Their last deployment has moved the tasks from
   * the target group that `muster.yaml` names to another.
   */
  readonly blueGreen?: readonly string[];
  /** `WeightedCapacity` of the instances of every Auto Scaling group: its sizes count units. */
  readonly instanceWeight?: number;
  /** Tasks behind a load balancer drain for their deregistration delay before they stop, as they do on AWS. */
  readonly drains?: boolean;
  /** The deregistration delay of every target group. Defaults to 300 s. */
  readonly deregistrationDelay_s?: number;
  /** Names of ECS services that are daemons, and how many container instances their cluster has in each region. */
  readonly daemons?: Readonly<Record<string, number>>;
  /**
   * Every ECS service has a policy, `load`, that scales it between its bounds after its load: at home what it runs in normal
   * operation, in the standby nothing. `services.scaling.setDemand` changes the load.
   */
  readonly scalingPolicies?: boolean;
  /** The front door of every application. Defaults to fixed addresses. */
  readonly frontDoor?: FrontDoor;
  /** A response header in which applications say which region answers, such as `x-served-region`; else `verify.regionHeader`. */
  readonly regionHeader?: string;
  /** Removes the texts that the team's smoke tests need from the pages. */
  readonly lacksTexts?: boolean;
  /** The applications use something at home, so they answer 503 in a standby that is cut off from it. */
  readonly needsHome?: boolean;
  /** Health pages fail where the application cannot write. By default, `verify.needsWriter` says whether they do. */
  readonly healthNeedsWriter?: boolean;
  /** By application: the ARN of the listener that users reach, where `muster.yaml` names none. */
  readonly listenerArns?: Readonly<Record<string, { readonly home?: string; readonly standby?: string }>>;
  /** The stores beside the databases. By default, buckets are copied both ways, with metrics. */
  readonly stores?: {
    /** Every table is strongly consistent. */
    readonly areStrong?: true;
    readonly hasMetrics?: false;
    readonly areCopiedHome?: false;
    /** The rule of each bucket on that side copies only a part. */
    readonly partial?: { readonly side: 'home' | 'standby'; readonly rule: PartialRule };
    /** Every copy out of the buckets on that side fails. */
    readonly failingFrom?: 'home' | 'standby';
  };
  /** By application: other records than its strategy needs. */
  readonly records?: Readonly<Record<string, RecordShape>>;
}

interface SideStatuses {
  readonly cluster?: string;
  /** The names of its instances, in order. */
  readonly instances?: readonly string[];
}

/** Seconds between two checks of a target; a new one is healthy after its first. */
export const CHECKED_EVERY_S = 10;

/** The caller of everything that was set up beforehand, in an account and region. */
type CallIn = (accountId: string, region: string) => Call;

const ENGINE = { engine: 'aurora-postgresql', version: '16.6' };
export const KEY_ID = 'mrk-0shop0database0key';
const KEY = (account: string, region: string): string => `arn:aws:kms:${region}:${account}:key/${KEY_ID}`;

/** The AWS resources that `muster.yaml` names, as they are at the start. */
export function seedApplications(
  config: Config,
  accounts: Accounts,
  flagHost: string,
  changes: SeedChanges,
  call: CallIn,
): void {
  const buckets = new Set<string>();
  for (const [name, app] of Object.entries(config.applications)) {
    const { id, services } = accounts.of(app);
    seedDatabase(app, id, services, changes);
    for (const side of SIDES) {
      seedNeeds(app, side, services);
      seedProtection(app, side, services);
      for (const service of app.services)
        seedService(app, service, side, services, changes, (region) => call(id, region));
      const sharing = Object.values(config.applications).filter((one) => isBehindSame(one, app, side));
      seedLoadBalancer({ app, side, accountId: id, sharing, frontArn: changes.listenerArns?.[name]?.[side] }, services);
      for (const { name: service, [side]: place } of app.services) {
        const blue = place.targetGroupArn;
        if (blue !== undefined && changes.blueGreen?.includes(service) === true)
          services.elb.shift(blue, greenOf(blue));
      }
    }
    if (app.traffic.strategy !== 'stop') continue;
    const { bucket } = app.traffic.flag;
    if (!buckets.has(bucket)) services.s3.seedBucket({ name: bucket, region: app.standby, versioning: 'Enabled' });
    buckets.add(bucket);
    if (flagHost === '') throw new Error('a world with the strategy stop needs a flag endpoint');
  }
  if (changes.passingStatuses !== true) return;
  for (const { services } of [accounts.own, ...accounts.others]) services.rds.letStatusesPass();
}

/** Two applications name one load balancer, as a home and a standby never do. */
export const isBehindSame = (one: ApplicationConfig, other: ApplicationConfig, side: Side): boolean =>
  one.traffic[side].target.toLowerCase() === other.traffic[side].target.toLowerCase();

/** The key of the databases, in both regions. After Muster's own keys, which draw their material first. */
export function seedDatabaseKeys(config: Config, accounts: Accounts): void {
  for (const { id, services } of [accounts.own, ...accounts.others]) {
    const here = Object.values(config.applications).filter((app) => accounts.of(app).id === id);
    const regions = here.flatMap((app) => (app.database.kind === 'none' ? [] : [app.home, app.standby]));
    const [region, ...replicas] = new Set(regions);
    if (region === undefined) continue;
    services.kms.createKey({
      region,
      keyId: KEY_ID,
      usage: 'ENCRYPT_DECRYPT',
      replicas,
      grantees: ['rds.amazonaws.com'],
    });
  }
}

function seedDatabase(app: ApplicationConfig, account: string, { rds }: RegionalServices, changes: SeedChanges): void {
  const { database } = app;
  if (database.kind === 'none') return;
  if (database.kind === 'rds-replica') {
    rds.seedReplica(describeReplica({ ...app, database }, account, changes));
    return;
  }
  const { engine = ENGINE } = changes;
  const forwarding = { writeForwarding: changes.writesThrough === 'write-forwarding' };
  rds.seedGlobal({
    id: database.globalCluster,
    engine: engine.engine,
    engineVersion: engine.version,
    databaseName: 'app',
    ...(changes.lag_ms === undefined ? {} : { lag_ms: changes.lag_ms }),
    members: [
      {
        region: app.home,
        id: database.home,
        kmsKeyId: KEY(account, app.home),
        securityGroupIds: [getSecurityGroupId(app, 'home', 'database')],
        parameterGroup: OWN_GROUP,
        tags: OWN_TAGS,
        instances: instances(database.home).map((one) => ({ ...one, parameterGroup: OWN_GROUP, tags: OWN_TAGS })),
        ...forwarding,
      },
      {
        region: app.standby,
        id: database.standby,
        kmsKeyId: KEY(account, app.standby),
        securityGroupIds: [getSecurityGroupId(app, 'standby', 'database')],
        parameterGroup: changes.standbyParameterGroup ?? OWN_GROUP,
        instances: instances(database.standby, changes.standbyClasses),
        ...forwarding,
        ...(changes.standbyVersion === undefined ? {} : { engineVersion: changes.standbyVersion }),
      },
    ],
  });
  for (const side of SIDES) showStatuses(rds, app[side], database[side], changes.statuses?.[side]);
  const status = changes.statuses?.globalCluster;
  if (status !== undefined) rds.setGlobalStatus(database.globalCluster, status);
}

function describeReplica(
  app: ApplicationConfig & ReplicaApp,
  account: string,
  { engine, lag_ms, replicaBrokenFor_ms, standbyParameterGroup = 'team' }: SeedChanges,
): SeedReplica {
  const describe = (side: Side) => ({
    region: app[side],
    id: app.database[side],
    kmsKeyId: KEY(account, app[side]),
    instanceClass: 'db.r6g.large',
    subnetGroup: `${app.database[side]}-private`,
    securityGroupIds: [getSecurityGroupId(app, side, 'database')],
    parameterGroup: side === 'home' ? 'team' : standbyParameterGroup,
    backupRetention_days: 0,
  });
  return {
    id: getDatabaseId(app.database),
    ...(engine && { engine: { engine: engine.engine, engineVersion: engine.version } }),
    ...(lag_ms === undefined ? {} : { lag_ms }),
    ...(replicaBrokenFor_ms === undefined ? {} : { brokenFor_ms: replicaBrokenFor_ms }),
    source: {
      ...describe('home'),
      backupRetention_days: 7,
      deletionProtection: true,
      tags: OWN_TAGS,
    },
    replica: describe('standby'),
  };
}

function showStatuses(rds: RegionalServices['rds'], region: string, cluster: string, shown: SideStatuses = {}): void {
  if (shown.cluster !== undefined) rds.setStatus(region, cluster, shown.cluster);
  for (const [index, status] of (shown.instances ?? []).entries()) {
    rds.setStatus(region, `${cluster}-${index + 1}`, status);
  }
}

/** `.../shop-web/0123456789abcdef` -> `.../shop-web-green/0123456789abcdef` */
const greenOf = (blue: string): string => blue.replace(/\/([0-9a-f]+)$/, '-green/$1');

/** Teams set parameters and tags of their own, and a database that is made again needs them. */
const OWN_GROUP = 'team-postgresql16';
const OWN_TAGS = [{ Key: 'owner', Value: 'team' }];
const instances = (cluster: string, classes: readonly string[] = ['db.r6g.large', 'db.r6g.large']) =>
  classes.map((instanceClass, index) => ({ id: `${cluster}-${index + 1}`, instanceClass }));

function seedService(
  app: ApplicationConfig,
  service: ServiceConfig,
  side: Side,
  services: RegionalServices,
  changes: SeedChanges,
  call: (region: string) => Call,
): void {
  const region = app[side];
  const capacity = side === 'home' ? service.active : service.idle;
  const { targetGroupArn } = service[side];
  const green =
    targetGroupArn !== undefined && changes.blueGreen?.includes(service.name) === true
      ? greenOf(targetGroupArn)
      : undefined;
  for (const arn of [targetGroupArn, green].filter((one) => one !== undefined)) {
    services.elb.seedTargetGroup({
      region,
      name: arn.split('/')[1] ?? service.name,
      arn,
      targetType: service.kind === 'ecs' ? 'ip' : 'instance',
      healthCheckPath: '/healthz',
      interval_s: CHECKED_EVERY_S,
      healthyThreshold: 2,
      ...(changes.deregistrationDelay_s === undefined ? {} : { deregistrationDelay_s: changes.deregistrationDelay_s }),
    });
  }
  if (service.kind === 'ec2') {
    services.quotas.seedQuota(region, 'ec2', 'L-1216C47A', 4_000);
    services.groups.seedGroup({
      region,
      name: service[side].group,
      ...capacity,
      securityGroupIds: [getSecurityGroupId(app, side, 'tasks')],
      subnetIds: listIsolatedSubnets(app, side) ?? [],
      ...(changes.instanceWeight === undefined ? {} : { weight: changes.instanceWeight }),
      ...(targetGroupArn === undefined ? {} : { targetGroupArns: [targetGroupArn] }),
    });
    return;
  }
  const { cluster, service: name } = service[side];
  const instances = changes.daemons?.[service.name];
  services.ecs.seedCluster(region, cluster, instances);
  services.ecr.seedImage(region, name, '1', `sha256:${name}`);
  services.quotas.seedQuota(region, 'fargate', 'L-3032A538', 4_000);
  const { accountId } = call(region);
  const { subnets, role, environment } = needsOf(app, service, side, accountId);
  const taskDefinition = services.ecs.seedTaskDefinition(region, {
    family: `${cluster}-${name}`,
    cpu: '256',
    executionRoleArn: `arn:aws:iam::${accountId}:role/${role}`,
    containerDefinitions: [
      { name, image: `${accountId}.dkr.ecr.${region}.amazonaws.com/${name}:1`, essential: true, environment },
    ],
  });
  const isByCodeDeploy = changes.codeDeploy?.includes(service.name) === true;
  services.ecs.seedService({
    region,
    cluster,
    name,
    taskDefinition,
    desiredCount: capacity.desired,
    subnets,
    securityGroupIds: [getSecurityGroupId(app, side, 'tasks')],
    ...(isByCodeDeploy ? { controller: 'CODE_DEPLOY' as const } : {}),
    ...(instances === undefined ? {} : { schedulingStrategy: 'DAEMON' as const }),
    ...(changes.drains === undefined ? {} : { drains: changes.drains }),
    ...(targetGroupArn === undefined ? {} : balancersOf(targetGroupArn, green, name, isByCodeDeploy)),
  });
  // A daemon's count cannot be scaled.
  if (instances !== undefined) return;
  seedScaling(services, `service/${cluster}/${name}`, capacity, changes, call(region));
}

/** ECS's own blue/green service names both target groups; of CodeDeploy's only the task set names the present one. */
function balancersOf(blue: string, green: string | undefined, containerName: string, isByCodeDeploy: boolean) {
  const container = { containerName, containerPort: 8080 };
  const behind = (targetGroupArn: string, alternateTargetGroupArn?: string) => [
    {
      targetGroupArn,
      ...container,
      ...(alternateTargetGroupArn && { advancedConfiguration: { alternateTargetGroupArn } }),
    },
  ];
  if (green === undefined) return { loadBalancers: behind(blue) };
  return isByCodeDeploy
    ? { loadBalancers: behind(blue), deployedTo: behind(green) }
    : { loadBalancers: behind(blue, green), deployedTo: behind(green, blue) };
}

function seedScaling(
  { scaling }: RegionalServices,
  ResourceId: string,
  capacity: ServiceConfig['active'],
  { scalingPolicies = false }: SeedChanges,
  call: Call,
): void {
  const { operations } = scaling.service;
  const target = { ServiceNamespace: 'ecs', ResourceId, ScalableDimension: 'ecs:service:DesiredCount' };
  operations['RegisterScalableTarget']?.({ ...target, MinCapacity: capacity.min, MaxCapacity: capacity.max }, call);
  if (!scalingPolicies) return;
  const policy = { PolicyName: 'load', PolicyType: 'TargetTrackingScaling' };
  operations['PutScalingPolicy']?.({ ...target, ...policy }, call);
  scaling.setDemand(call.region, ResourceId, capacity.desired);
}
