import type { ApplicationConfig, Config } from '../../core/base/config/schema.ts';
import { SIDES, type Side } from '../../core/base/side.ts';
import type { Call } from '../../simulator/aws/service.ts';
import type { WritesThrough } from '../application/application.ts';
import type { FrontDoor } from '../application/front-door.ts';
import { getComputeKind } from '../kinds/compute.ts';
import { getDatabaseKind } from '../kinds/databases.ts';
import type { Accounts } from './accounts.ts';
import type { OwnAnswers } from './own-functions.ts';
import type { PartialRule } from './partial-rules.ts';
import type { RecordShape } from './records.ts';
import { seedLoadBalancer } from './seed-balancers.ts';
import { KEY_ID } from './seed-databases.ts';
import { seedNeeds } from './seed-needs.ts';
import { seedProtection } from './seed-protection.ts';
import { greenOf } from './seed-services.ts';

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
  /** Each standby with `database.addInstance` is headless. */
  readonly isHeadlessIfAdded?: true;
  /** The engine of read replicas. Left out, it is `engine`, or drawn. */
  readonly replicaEngine?: SeedChanges['engine'];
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

export interface SideStatuses {
  readonly cluster?: string;
  /** The names of its instances, in order. */
  readonly instances?: readonly string[];
}

/** The caller of everything that was set up beforehand, in an account and region. */
type CallIn = (accountId: string, region: string) => Call;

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
    const site = { config: app, services };
    getDatabaseKind(site).seed(site, id, changes);
    for (const side of SIDES) {
      seedNeeds(app, side, services);
      seedProtection(app, side, services);
      for (const service of app.services)
        getComputeKind(service).seed(site, service, side, changes, call(id, app[side]));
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

/** muster.yaml does not say whether such a standby is small or headless. A team rehearses the slower of the two. */
export const AS_CONFIGURED: SeedChanges = { isHeadlessIfAdded: true };
