import {
  findBalancersByHost,
  findScalingGroupsBehind,
  findServicesBehind,
  getName,
  getServiceName,
  listGroupsBehind,
  sortPublicFirst,
} from './balancers.ts';
import { findOnlyEnd } from './chains.ts';
import { type Front, findFrontsNamedIn } from './front.ts';
import type {
  EcsService,
  Inventory,
  RegionInventory,
  ScalingGroup,
  ScalingTarget,
  ScheduledScaling,
} from './inventory.ts';
import { createLookup, memoize } from './lookup.ts';
import { claimUniqueName, searchCounterpart, toConfigKey, toNameStem } from './names.ts';
import { type Listing, type SearchResult, toKnownResult, toSearchResult, undetermined } from './search-result.ts';

export interface Capacity {
  readonly min: number;
  readonly desired: number;
  readonly max: number;
  /** There is surely no scaling target: the bounds are the desired count. */
  readonly isFixed?: boolean;
}
interface Sides<T> {
  readonly home: T;
  readonly standby: SearchResult<T>;
}
/** Capacity is taken from where the service runs now, which need not be home. */
interface Capacities {
  readonly active: SearchResult<Capacity>;
  readonly idle: SearchResult<Capacity>;
  /** The region that runs more of it, or undefined if neither runs any. */
  readonly runsIn: 'home' | 'standby' | undefined;
}
export type ServiceDraft = { readonly name: string } & Capacities &
  (
    | { readonly kind: 'ecs'; readonly at: Sides<EcsService> }
    | { readonly kind: 'ec2'; readonly at: Sides<ScalingGroup> }
  );

export interface ServicesDraft {
  readonly services: Listing<ServiceDraft>;
  readonly notes: readonly string[];
}

/** The application's ECS services and, behind its load balancer, EC2 groups, each with its counterpart in the standby. */
export function draftServices(front: Front, ownServices: readonly EcsService[], inventory: Inventory): ServicesDraft {
  const { home, standby } = inventory;
  const regions = [home.region, standby.region];
  const names = new Set<string>();
  const notes = ownServices.filter((service) => service.isDaemon).map(formatDaemonNote);
  const isMoved = (resourceName: string, other: SearchResult<unknown>): boolean => {
    if (other.kind === 'absent') notes.push(`${resourceName} is in home only: it is not moved`);
    return other.kind !== 'absent';
  };
  const { standby: target } = front.traffic;
  const host = target.kind === 'known' ? findOnlyEnd(inventory, target.value.target)?.host : undefined;
  const behindStandby = findBalancersByHost(standby, host ?? '').flatMap(({ arn }) => listGroupsBehind(arn, standby));
  const toSides = <T extends EcsService | ScalingGroup>(resource: T, other: SearchResult<T>): Sides<T> => ({
    home: putPublicFirst(resource, home, front.targetGroupArns),
    standby: other.kind === 'known' ? toKnownResult(putPublicFirst(other.value, standby, behindStandby)) : other,
  });
  const services = ownServices.flatMap((service): ServiceDraft[] => {
    if (service.isDaemon) return [];
    const other = searchCounterpart(service, listScalableServices(home).items, listScalableServices(standby), {
      getName: nameOf,
      regions,
    });
    if (!isMoved(nameOf(service), other)) return [];
    notes.push(...listScalingNotes(nameOf(service), home));
    if (other.kind === 'known') notes.push(...listScalingNotes(nameOf(other.value), standby));
    return [
      {
        kind: 'ecs',
        name: claimUniqueName(toConfigKey(service.name), names),
        at: toSides(service, other),
        ...draftCapacities(front, service, other, (ecsService) =>
          findEcsCapacity(ecsService, ecsService === service ? home : standby),
        ),
      },
    ];
  });
  const groups = listScalingGroups(front, home).flatMap((group): ServiceDraft[] => {
    const other = searchCounterpart(group, home.scalingGroups.items, standby.scalingGroups, { getName, regions });
    if (!isMoved(`the Auto Scaling group ${group.name}`, other)) return [];
    notes.push(...listGroupNotes(group, home));
    if (other.kind === 'known') notes.push(...listGroupNotes(other.value, standby));
    return [
      {
        kind: 'ec2',
        name: claimUniqueName(toConfigKey(toNameStem(group.name, regions) || group.name), names),
        at: toSides(group, other),
        ...draftCapacities(front, group, other, (scalingGroup) => toKnownResult(pickCapacity(scalingGroup))),
      },
    ];
  });
  // Target groups tie services to the application: without all of them some may be missing.
  const listings = [home.services, home.scalingGroups, home.targetGroups, home.loadBalancers];
  return {
    services: { items: [...services, ...groups], isComplete: listings.every((each) => each.isComplete) },
    notes,
  };
}

const listScalableServices = memoize(
  ({ services }: RegionInventory): Listing<EcsService> => ({
    ...services,
    items: services.items.filter((item) => !item.isDaemon),
  }),
);

/** Of blue and green, the one that serves stays first. */
const putPublicFirst = <T extends EcsService | ScalingGroup>(
  resource: T,
  regionInventory: RegionInventory,
  preferredArns: readonly string[],
): T =>
  'isSwapped' in resource && resource.isSwapped
    ? resource
    : { ...resource, targetGroupArns: sortPublicFirst(resource.targetGroupArns, regionInventory, preferredArns) };

const findScaling = createLookup<ScalingTarget>((target) => `${target.cluster}/${target.service}`);
const findScheduled = createLookup<ScheduledScaling>((scaling) => scaling.targetName);
export const findByCluster = createLookup<EcsService>((service) => service.cluster);
const findByShortCluster = createLookup<EcsService>((service) => toConfigKey(service.cluster));
const findUnbalanced = createLookup<EcsService>((service) =>
  service.targetGroupArns.length === 0 ? service.cluster : [],
);
const nameOf = getServiceName;
const pickCapacity = ({ min, desired, max }: Capacity): Capacity => ({ min, desired, max });

const formatDaemonNote = (service: EcsService): string =>
  `${nameOf(service)} is a DAEMON service: ECS runs one task on every instance, so it cannot be scaled`;

/** Bounds that are not those of every hour, or that do not act. */
function listScalingNotes(
  service: string,
  { region, scalingTargets, scheduledActions }: RegionInventory,
): readonly string[] {
  const [target] = findScaling(scalingTargets.items, service);
  return [
    ...listSuspendedNotes(service, region, target?.suspended ?? []),
    ...listScheduledNotes(service, region, scheduledActions),
  ];
}
const listGroupNotes = (
  { name, suspended }: ScalingGroup,
  { region, scheduledActions }: RegionInventory,
): readonly string[] => [
  ...listSuspendedNotes(name, region, suspended),
  ...listScheduledNotes(name, region, scheduledActions),
];
const listSuspendedNotes = (resourceName: string, region: string, suspended: readonly string[]): readonly string[] =>
  suspended.length === 0 ? [] : [`scaling of ${resourceName} in ${region} is suspended now (${suspended.join(', ')})`];
function listScheduledNotes(
  resourceName: string,
  region: string,
  scheduledScaling: RegionInventory['scheduledActions'],
): readonly string[] {
  const names = findScheduled(scheduledScaling.items, resourceName).map((scaling) => scaling.name);
  if (names.length === 0) return [];
  return [
    `scheduled actions change the bounds of ${resourceName} in ${region} (${names.join(', ')}): those below are of now`,
  ];
}

function draftCapacities<T extends { readonly desired: number }>(
  { servingSide }: Front,
  home: T,
  standby: SearchResult<T>,
  capacityOf: (resource: T) => SearchResult<Capacity>,
): Capacities {
  const homeCapacity = capacityOf(home);
  if (standby.kind !== 'known')
    return { active: homeCapacity, idle: undetermined(), runsIn: home.desired > 0 ? 'home' : undefined };
  const standbyCapacity = capacityOf(standby.value);
  const desiredDifference = standby.value.desired - home.desired;
  if (desiredDifference > 0 || (desiredDifference === 0 && servingSide === 'standby' && home.desired > 0))
    return { active: standbyCapacity, idle: homeCapacity, runsIn: 'standby' };
  return { active: homeCapacity, idle: standbyCapacity, runsIn: home.desired > 0 ? 'home' : undefined };
}

/** Without a scaling target the bounds are the desired count; whether there is none only a whole list tells. */
function findEcsCapacity(service: EcsService, { scalingTargets }: RegionInventory): SearchResult<Capacity> {
  const { desired } = service;
  const [target] = findScaling(scalingTargets.items, nameOf(service));
  const fixed = { min: desired, desired, max: desired, isFixed: true };
  // A count that was set by hand may lie outside the bounds.
  const scaled = target && { min: Math.min(target.min, desired), desired, max: Math.max(target.max, desired) };
  const result = toSearchResult(scaled, scalingTargets);
  if (result.kind === 'absent') return toKnownResult(fixed);
  return result.kind === 'known' ? result : undetermined([`{ min: ${desired}, desired: ${desired}, max: ${desired} }`]);
}

/**
 * Returns the services behind the load balancer, and all others in the same ECS clusters. It claims them, so that no
 * other application gets them.
 */
export function claimServices(
  front: Front,
  home: RegionInventory,
  { claimed, fronts }: { readonly claimed: Set<string>; readonly fronts: readonly Front[] },
): readonly EcsService[] {
  const homeServices = home.services.items;
  const balancedServices = findServicesBehind(homeServices, front.targetGroupArns);
  const knownClusters = [...front.clusters, ...balancedServices.map((service) => service.cluster)];
  const clusters =
    knownClusters.length > 0
      ? knownClusters
      : findByShortCluster(homeServices, toConfigKey(front.title)).map((service) => service.cluster);
  // Services behind other target groups are another application's, unless the whole cluster is this one's.
  const clusterServices = findByCluster(homeServices, front.targetGroupArns.length > 0 ? front.clusters : clusters);
  // A worker in a cluster that applications share is its application's by name.
  const belongsToOtherApplication = (service: EcsService): boolean => {
    const namedFronts = service.targetGroupArns.length === 0 ? findFrontsNamedIn(fronts, service.name) : [];
    return (
      !namedFronts.includes(front) && namedFronts.some((other) => isRunningInCluster(service.cluster, other, home))
    );
  };
  const ownServices = new Set([...clusterServices, ...balancedServices, ...findUnbalanced(homeServices, clusters)]);
  const unclaimed = [...ownServices].filter(
    (service) => !claimed.has(nameOf(service)) && !belongsToOtherApplication(service),
  );
  for (const service of unclaimed) claimed.add(nameOf(service));
  return unclaimed.toSorted((a, b) => b.targetGroupArns.length - a.targetGroupArns.length);
}

const isRunningInCluster = (cluster: string, front: Front, { services }: RegionInventory): boolean =>
  findServicesBehind(services.items, front.targetGroupArns).some((service) => service.cluster === cluster);

/** EC2 groups are known by their target groups alone: nothing else ties them to an application. */
const listScalingGroups = ({ targetGroupArns }: Front, home: RegionInventory): readonly ScalingGroup[] =>
  findScalingGroupsBehind(home.scalingGroups.items, targetGroupArns);
