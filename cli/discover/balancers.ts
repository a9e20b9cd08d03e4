import type { EcsService, LoadBalancer, RegionInventory, ScalingGroup, TargetGroup } from './inventory.ts';
import { createLookup, memoize } from './lookup.ts';
import { findCounterpart, searchCounterpart } from './names.ts';
import { pairBySuffix } from './pair-by-suffix.ts';
import { type SearchResult, toKnownResult, toSearchResult } from './search-result.ts';

export const findTargetGroupsByArn = createLookup<TargetGroup>((group) => group.arn);
export const findServicesBehind = createLookup<EcsService>((service) => service.targetGroupArns);
export const findScalingGroupsBehind = createLookup<ScalingGroup>((group) => group.targetGroupArns);
const findGroupsByBalancer = createLookup<TargetGroup>((group) => group.loadBalancerArns);
const findBalancersByArn = createLookup<LoadBalancer>((balancer) => balancer.arn);
const findBalancersByStack = createLookup<LoadBalancer>((balancer) => balancer.kubernetes?.stack ?? []);
const lookUpBalancersByHost = createLookup<LoadBalancer>((balancer) => balancer.host);

export const getName = ({ name }: { readonly name: string }): string => name;
export const getQualifiedServiceName = ({ cluster, name }: EcsService): string => `${cluster}/${name}`;

export const findBalancersByHost = ({ loadBalancers }: RegionInventory, host: string): readonly LoadBalancer[] =>
  lookUpBalancersByHost(loadBalancers.items, host);

export const listTargetGroupArnsBehind = (balancerArn: string, { targetGroups }: RegionInventory): readonly string[] =>
  findGroupsByBalancer(targetGroups.items, balancerArn).map((group) => group.arn);

export function findBalancersForGroups(
  targetGroupArns: readonly string[],
  { targetGroups, loadBalancers }: RegionInventory,
): readonly LoadBalancer[] {
  const arns = findTargetGroupsByArn(targetGroups.items, targetGroupArns).flatMap((group) => group.loadBalancerArns);
  return findBalancersByArn(loadBalancers.items, arns);
}

/** Sorts the user-facing target group first. The criteria are `preferredArns`, a public load balancer, port 443, port 80. */
export function sortTargetGroupsPublicFirst(
  arns: readonly string[],
  inventory: RegionInventory,
  preferredArns: readonly string[],
): readonly string[] {
  const getRank = (arn: string): number => {
    const ports = findTargetGroupsByArn(inventory.targetGroups.items, arn)[0]?.ports ?? [];
    const isPublic = findBalancersForGroups([arn], inventory).some((balancer) => !balancer.isInternal);
    return [preferredArns.includes(arn), isPublic, ports.includes(443), ports.includes(80)].reduce(
      (sum, isMet) => 2 * sum + Number(isMet),
      0,
    );
  };
  return arns.toSorted((a, b) => getRank(b) - getRank(a));
}

/** Returns the only load balancer that users can reach, or undefined if there are several. */
export function findSoleUserFacingBalancer(balancers: readonly LoadBalancer[]): LoadBalancer | undefined {
  const publicBalancers = balancers.filter((balancer) => !balancer.isInternal);
  const [balancer, ...others] = publicBalancers.length > 0 ? publicBalancers : balancers;
  return others.length === 0 ? balancer : undefined;
}

/** Finds the matching load balancer in the other region: by the services behind it, or else by a similar name. */
export function findCounterpartBalancer(
  balancer: LoadBalancer,
  sourceInventory: RegionInventory,
  otherInventory: RegionInventory,
): SearchResult<LoadBalancer> {
  const regions = [sourceInventory.region, otherInventory.region];
  const groupArns = listTargetGroupArnsBehind(balancer.arn, sourceInventory);
  const counterparts = [
    ...findServicesBehind(sourceInventory.services.items, groupArns).map((service) =>
      findCounterpart(service, otherInventory.services.items, getQualifiedServiceName, regions),
    ),
    ...findScalingGroupsBehind(sourceInventory.scalingGroups.items, groupArns).map((group) =>
      findCounterpart(group, otherInventory.scalingGroups.items, getName, regions),
    ),
  ];
  const candidates = findBalancersForGroups(
    counterparts.flatMap((each) => each?.targetGroupArns ?? []),
    otherInventory,
  );
  // A service may be behind a public and an internal load balancer. The internal one's users must stay internal.
  const alike = candidates.filter(({ isInternal }) => isInternal === balancer.isInternal);
  const counterpartBalancer = findSoleUserFacingBalancer(alike.length > 0 ? alike : candidates);
  if (counterpartBalancer !== undefined) return toKnownResult(counterpartBalancer);
  const listings = [sourceInventory.loadBalancers, otherInventory.loadBalancers] as const;
  const [ownStack, otherStack] = listings.map(({ items }) =>
    findBalancersByStack(items, balancer.kubernetes?.stack ?? []),
  );
  if (ownStack?.length === 1 && otherStack?.length === 1 && otherStack[0]) return toKnownResult(otherStack[0]);
  const formatCandidate = ({ host }: LoadBalancer): string => host;
  const byName = searchCounterpart(balancer, listings[0].items, listings[1], { getName, formatCandidate, regions });
  return pairBySuffix(balancer, byName, listings, formatCandidate);
}

/** Returns all of a region's load balancers as candidates, for an application whose load balancer is unknown. */
export const suggestAllBalancers = memoize(
  ({ loadBalancers }: RegionInventory): SearchResult<LoadBalancer> =>
    toSearchResult<LoadBalancer>(
      undefined,
      loadBalancers,
      loadBalancers.items.map((item) => item.host),
    ),
);

/** If all listeners use plain HTTP, returns port 80 or else the first listener's port. Otherwise returns undefined. */
export function findHttpOnlyPort(
  listeners: readonly { readonly protocol: string; readonly port: number }[],
): number | undefined {
  if (listeners.some(({ protocol, port }) => protocol.toUpperCase() !== 'HTTP' && port !== 80)) return undefined;
  return (listeners.find(({ port }) => port === 80) ?? listeners[0])?.port;
}
