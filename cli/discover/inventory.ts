import type { CacheConfig } from '../../core/base/config/cache.ts';
import type { StoreConfig } from '../../core/base/config/data.ts';
import { getStoreName } from '../../core/base/config/data-rules.ts';
import type { RegionPair } from '../usage.ts';
import { type Listing, toPartialListing } from './search-result.ts';
import type { UnmovedKind } from './unmoved-types.ts';

/** The resources of an account that `muster.yaml` can name, as read from AWS or from Terraform state. */
export interface Inventory {
  /** The account that owns these resources, or undefined if it is unknown. */
  readonly account: string | undefined;
  readonly home: RegionInventory;
  readonly standby: RegionInventory;
  readonly globalClusters: Listing<GlobalCluster>;
  readonly zones: Listing<Zone>;
  readonly records: Listing<AliasOrCname>;
  readonly healthChecks: Listing<HealthCheck>;
  readonly arcClusters: Listing<ArcCluster>;
  readonly buckets: Listing<Bucket>;
  /** Tables and buckets that AWS copies from one of the two regions to the other. */
  readonly stores: Listing<StoreConfig>;
  /** ElastiCache Global Datastores with a member in both regions. */
  readonly caches: Listing<CacheConfig>;
  /** Those that were not read are known by the records that lead to them. */
  readonly edges?: readonly EdgeService[];
  /** The host names of databases and proxies in any region. */
  readonly databaseHosts?: readonly string[];
  /** What Muster cannot move, and is global or in no known region. */
  readonly unmovedResources?: readonly UnmovedResource[];
  /** Notes about the sources themselves. */
  readonly notes: readonly string[];
}

export interface RegionInventory {
  readonly region: string;
  readonly databaseClusters: Listing<DatabaseCluster>;
  readonly services: Listing<EcsService>;
  readonly scalingTargets: Listing<ScalingTarget>;
  readonly scheduledActions: Listing<ScheduledScaling>;
  readonly scalingGroups: Listing<ScalingGroup>;
  /** Missing if the account was not asked. */
  readonly eksClusters?: Listing<string> | undefined;
  readonly targetGroups: Listing<TargetGroup>;
  readonly loadBalancers: Listing<LoadBalancer>;
  readonly schedules: Listing<Schedule>;
  readonly triggers: Listing<Trigger>;
  readonly gatewayDomains: Listing<ApiGatewayDomain>;
  readonly unmovedResources: Listing<UnmovedResource>;
  readonly tableNames: Listing<string>;
  readonly secretNames: Listing<string>;
}

export interface GlobalCluster {
  readonly id: string;
  readonly engine: string;
  readonly version: string;
  readonly memberArns: Listing<string>;
  readonly writerArn: string | undefined;
}
export interface DatabaseCluster {
  readonly id: string;
  readonly arn: string;
  readonly engine: string;
  readonly version: string;
  readonly hosts?: readonly string[];
  /** The global cluster that it says it is a member of. */
  readonly globalCluster: string | undefined;
  /** Missing if discover could not read them. */
  readonly instanceIds?: readonly string[];
}
export interface EcsService {
  readonly cluster: string;
  readonly name: string;
  readonly desired: number;
  /** One task on every instance: ECS takes no desired count for it (API reference, UpdateService). */
  readonly isDaemon: boolean;
  /** The one that serves now comes first. */
  readonly targetGroupArns: readonly string[];
  /** Blue/green deployments: each swaps the two target groups. */
  readonly isBlueGreen: boolean;
}
/** Application Auto Scaling's bounds of an ECS service. */
export interface ScalingTarget {
  readonly cluster: string;
  readonly service: string;
  readonly min: number;
  readonly max: number;
  /** Its suspended processes, as AWS names them. */
  readonly suspendedProcesses: readonly string[];
}
/** A scheduled action, which changes bounds at its time. */
export interface ScheduledScaling {
  readonly name: string;
  /** `<cluster>/<service>`, or an Auto Scaling group's name. */
  readonly targetName: string;
}
/** An EC2 Auto Scaling group. */
export interface ScalingGroup {
  readonly name: string;
  readonly min: number;
  readonly desired: number;
  readonly max: number;
  readonly targetGroupArns: readonly string[];
  readonly suspendedProcesses: readonly string[];
}
export interface TargetGroup {
  readonly arn: string;
  readonly name: string;
  readonly isLambda?: boolean;
  readonly healthPath: string | undefined;
  readonly loadBalancerArns: readonly string[];
  /** The host names that listener rules lead to it, such as `*.example.com`. Missing if discover did not read the rules. */
  readonly hosts?: readonly string[];
  /** The ports of the listeners that lead to it. Missing if discover did not read them. */
  readonly ports?: readonly number[];
}
export interface LoadBalancer {
  readonly arn: string;
  readonly name: string;
  readonly host: string;
  readonly zoneId: string;
  readonly isInternal: boolean;
  /** The cluster whose controller has made it. `stack` is `<namespace>/<name>`, or the name of a group of Ingresses. */
  readonly kubernetes?: { readonly cluster: string; readonly stack: string | undefined } | undefined;
  /** The port that users reach, if all its listeners were seen to speak plain HTTP. */
  readonly httpOnlyPort?: number | undefined;
  /** The certificates on its listeners, or undefined if discover could not read them. */
  readonly certificates: CertificateNames | undefined;
}
/** The names that users resolve, according to the certificates. */
interface CertificateNames {
  readonly names: readonly string[];
  /** The zone with the record that proved the certificate's domain. */
  readonly hostedZoneId: string | undefined;
}
/** A schedule of EventBridge Scheduler. */
export interface Schedule {
  readonly name: string;
  readonly group: string;
  readonly isEnabled: boolean;
  /** The name and path of the role that it assumes, or undefined if discover could not read it. */
  readonly roleName: string | undefined;
}
/** An EventBridge rule, or an event source mapping, whose `name` is its function's. */
export type Trigger = { readonly name: string; readonly isEnabled: boolean } & (
  | { readonly kind: 'eventbridge-rule'; readonly bus: string }
  | { readonly kind: 'event-source-mapping'; readonly uuid: string; readonly source: string }
);
/** A regional custom domain of API Gateway. */
export interface ApiGatewayDomain {
  readonly domain: string;
  /** Its `execute-api` name, and the hosted zone of that. */
  readonly host: string;
  readonly zoneId: string;
  /** What the integrations of its APIs lead to. */
  readonly loadBalancerArns: readonly string[];
}
/** A CloudFront distribution or a Global Accelerator: it receives users outside the regions. */
export interface EdgeService {
  readonly kind: 'cloudfront' | 'accelerator';
  readonly host: string;
  readonly aliases: readonly string[];
  /** Host names. */
  readonly origins: readonly string[];
  /** The origin for paths without a behaviour of their own, if that was read. */
  readonly defaultOrigin?: string | undefined;
  /** It adds headers to its requests to an origin. */
  readonly sendsHeaders?: boolean;
  /** What people have called an accelerator. */
  readonly title?: string | undefined;
  readonly hasOriginGroup: boolean;
  /** Of a standard accelerator whose groups were read. Those of a listener on port 443 come first. */
  readonly endpointGroups?: readonly EndpointGroup[];
}
export interface EndpointGroup {
  readonly arn: string;
  readonly region: string;
  readonly listenerArn: string;
  /** ARNs of load balancers, and ids of anything else. */
  readonly endpointIds: readonly string[];
  /** Its traffic dial was seen above 0, and an endpoint has a weight. */
  readonly isOpen: boolean;
}
export interface UnmovedResource {
  readonly kind: UnmovedKind;
  readonly name: string;
  /** Of a DB instance: the instance that it follows, and its engine. Empty if it has none, or the source does not say. */
  readonly replicationSource?: string;
  readonly engine?: string;
  readonly hosts?: readonly string[];
}
export interface Zone {
  readonly id: string;
  readonly name: string;
  readonly isPrivate: boolean;
  /** Its names, of any type, that begin with TEST_RECORD_PREFIX. Missing if its records were not read from the account. */
  readonly testRecordNames?: readonly string[];
}
export const TEST_RECORD_PREFIX = 'muster-test.';

/** An alias for A, or a CNAME; names without the last dot, in lower case. */
export interface AliasOrCname {
  readonly zoneId: string;
  readonly name: string;
  readonly target: string;
  /** The target's own hosted zone, not that of the record. Of a CNAME only its load balancer tells it. */
  readonly targetZoneId: string;
  /** Missing for an alias, which has its target's. */
  readonly ttl_s?: number | undefined;
  /** An AAAA alias of the same name stands beside it. */
  readonly hasIpv6Alias: boolean;
  /** Its SetIdentifier, if it is one of several sets among which Route 53 chooses. */
  readonly setIdentifier: string | undefined;
  readonly failoverRole: string | undefined;
  /** Its policy, as `formatRoutingPolicy` returns it. */
  readonly routingPolicy?: string | undefined;
  readonly weight?: number | undefined;
  readonly healthCheckId: string | undefined;
}
export interface HealthCheck {
  readonly id: string;
  readonly host: string | undefined;
  readonly path: string | undefined;
  readonly interval_s: number;
  readonly failureThreshold: number;
  readonly isInverted: boolean;
  readonly routingControlArn?: string | undefined;
  /** It is healthy while at least `healthThreshold` of these other checks are. */
  readonly calculated?: { readonly childCheckIds: readonly string[]; readonly healthThreshold: number } | undefined;
}
/** A cluster of Application Recovery Controller. */
export interface ArcCluster {
  readonly arn: string;
  readonly endpoints: readonly string[];
  readonly controlPanelArns: readonly string[];
}
export interface Bucket {
  readonly name: string;
  readonly region: string | undefined;
}

/** A region of which nothing was read. */
export function createEmptyRegion(region: string): RegionInventory {
  return {
    region,
    databaseClusters: toPartialListing([]),
    services: toPartialListing([]),
    scalingTargets: toPartialListing([]),
    scheduledActions: toPartialListing([]),
    scalingGroups: toPartialListing([]),
    targetGroups: toPartialListing([]),
    loadBalancers: toPartialListing([]),
    schedules: toPartialListing([]),
    triggers: toPartialListing([]),
    gatewayDomains: toPartialListing([]),
    unmovedResources: toPartialListing([]),
    tableNames: toPartialListing([]),
    secretNames: toPartialListing([]),
  };
}

/** An account of which nothing was read. */
export const createEmptyInventory = ({ home, standby }: RegionPair): Inventory => ({
  account: undefined,
  home: createEmptyRegion(home),
  standby: createEmptyRegion(standby),
  globalClusters: toPartialListing([]),
  zones: toPartialListing([]),
  records: toPartialListing([]),
  healthChecks: toPartialListing([]),
  arcClusters: toPartialListing([]),
  buckets: toPartialListing([]),
  stores: toPartialListing([]),
  caches: toPartialListing([]),
  notes: [],
});

export { normalizeHostName } from '../../core/aws/alias.ts';

/** RDS stores identifiers in lower case, whatever was written (API reference, CreateDBCluster: DBClusterIdentifier). */
export const normalizeRdsId = (text: string | undefined): string => (text ?? '').toLowerCase();

/** Merges both inventories. The account has priority, and Terraform adds only resources that could not be read. */
export function mergeInventories(fromAws: Inventory, fromState: Inventory): Inventory {
  const isOtherAccount =
    fromAws.account !== undefined && fromState.account !== undefined && fromAws.account !== fromState.account;
  const merge: MergeListings = (first, second, getKey) =>
    mergeListings(isOtherAccount ? toPartialListing(first.items) : first, second, getKey);
  const otherAccountNote = `the Terraform state is of account ${fromState.account}, the credentials are of ${fromAws.account}: this file runs Muster in ${fromAws.account}. To run it in ${fromState.account}, sign in there and write the file again`;
  return {
    account: fromAws.account ?? fromState.account,
    home: mergeRegions(fromAws.home, fromState.home, merge),
    standby: mergeRegions(fromAws.standby, fromState.standby, merge),
    globalClusters: merge(fromAws.globalClusters, fromState.globalClusters, (cluster) => cluster.id),
    zones: merge(fromAws.zones, fromState.zones, (zone) => zone.id),
    records: merge(
      fromAws.records,
      fromState.records,
      (record) => `${record.zoneId} ${record.name} ${record.setIdentifier ?? ''}`,
    ),
    healthChecks: merge(fromAws.healthChecks, fromState.healthChecks, (check) => check.id),
    arcClusters: merge(fromAws.arcClusters, fromState.arcClusters, (cluster) => cluster.arn),
    buckets: merge(fromAws.buckets, fromState.buckets, (bucket) => bucket.name),
    stores: merge(fromAws.stores, fromState.stores, (each) => `${each.kind} ${getStoreName(each)}`),
    caches: merge(fromAws.caches, fromState.caches, (each) => each.globalDatastore),
    edges: mergeEdges(fromAws.edges ?? [], fromState.edges ?? []),
    databaseHosts: [...(fromAws.databaseHosts ?? []), ...(fromState.databaseHosts ?? [])],
    unmovedResources: fromState.unmovedResources ?? [],
    notes: [...fromAws.notes, ...fromState.notes, ...(isOtherAccount ? [otherAccountNote] : [])],
  };
}

/** The state fills in what the account did not show, such as the groups of an accelerator. */
function mergeEdges(fromAws: readonly EdgeService[], fromState: readonly EdgeService[]): readonly EdgeService[] {
  const byHost = new Map(fromState.map((edge) => [edge.host, edge]));
  for (const edge of fromAws) byHost.set(edge.host, { ...byHost.get(edge.host), ...edge });
  return [...byHost.values()];
}

function mergeRegions(account: RegionInventory, terraform: RegionInventory, merge: MergeListings): RegionInventory {
  const identity = (name: string): string => name;
  return {
    region: account.region,
    eksClusters: account.eksClusters,
    databaseClusters: merge(account.databaseClusters, terraform.databaseClusters, (cluster) => cluster.id),
    services: merge(account.services, terraform.services, (service) => `${service.cluster}/${service.name}`),
    scalingTargets: merge(
      account.scalingTargets,
      terraform.scalingTargets,
      (target) => `${target.cluster}/${target.service}`,
    ),
    scheduledActions: merge(
      account.scheduledActions,
      terraform.scheduledActions,
      (scaling) => `${scaling.targetName} ${scaling.name}`,
    ),
    scalingGroups: merge(account.scalingGroups, terraform.scalingGroups, (group) => group.name),
    targetGroups: merge(account.targetGroups, terraform.targetGroups, (group) => group.arn),
    loadBalancers: merge(account.loadBalancers, terraform.loadBalancers, (balancer) => balancer.arn),
    schedules: merge(account.schedules, terraform.schedules, (schedule) => `${schedule.group}/${schedule.name}`),
    triggers: merge(account.triggers, terraform.triggers, (trigger) =>
      'uuid' in trigger ? trigger.uuid : `${trigger.bus}/${trigger.name}`,
    ),
    gatewayDomains: merge(account.gatewayDomains, terraform.gatewayDomains, (gateway) => gateway.host),
    unmovedResources: {
      ...merge(account.unmovedResources, terraform.unmovedResources, (each) => `${each.kind} ${each.name}`),
      // This says whether all database instances were listed, so a queue that only the state has is no gap.
      isComplete: account.unmovedResources.isComplete,
    },
    tableNames: merge(account.tableNames, terraform.tableNames, identity),
    secretNames: merge(account.secretNames, terraform.secretNames, identity),
  };
}

type MergeListings = <T>(first: Listing<T>, second: Listing<T>, getKey: (each: T) => string) => Listing<T>;

/** A list that lacks what another source has was not whole after all. */
const mergeListings: MergeListings = (first, second, getKey) => {
  const keys = new Set(first.items.map(getKey));
  const newItems = second.items.filter((item) => !keys.has(getKey(item)));
  return { items: [...first.items, ...newItems], isComplete: first.isComplete && newItems.length === 0 };
};
