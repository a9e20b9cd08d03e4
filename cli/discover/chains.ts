import { parseLoadBalancerRegion } from '../../core/base/config/regions.ts';
import { hasRegionCode, removeLocationLabels } from '../../core/base/host-names.ts';
import { SIDES, type Side } from '../../core/base/side.ts';
import { findBalancersByHost } from './balancers.ts';
import type { AliasOrCname, Inventory, LoadBalancer } from './inventory.ts';
import { createLookup, indexBy, memoize } from './lookup.ts';
import type { SearchResult } from './search-result.ts';

/** The end of a chain of aliases and CNAMEs: a load balancer or an API Gateway domain in one of the two regions. */
export interface DnsChainEnd {
  readonly side: Side;
  readonly host: string;
}

/** Returns the records outside private hosted zones, which users on the internet cannot resolve. */
export const listPublicRecords = memoize(({ records, zones }: Inventory): readonly AliasOrCname[] => {
  const privateZoneIds = new Set(zones.items.filter((item) => item.isPrivate).map((item) => item.id));
  return records.items.filter((item) => !privateZoneIds.has(item.zoneId));
});

const findRecordsByName = createLookup<AliasOrCname>((record) => record.name);
const findRecordsByTarget = createLookup<AliasOrCname>((record) => record.target);

export const findRecordSetsByExactName = (inventory: Inventory, name: string): readonly AliasOrCname[] =>
  findRecordsByName(listPublicRecords(inventory), name);

/** Returns the record sets that answer for a host: its own, or those of the nearest wildcard. */
export function findAnsweringRecordSets(inventory: Inventory, host: string): readonly AliasOrCname[] {
  const labels = host.split('.');
  const names = [host, ...labels.slice(1).map((_, index) => ['*', ...labels.slice(index + 1)].join('.'))];
  return names.map((name) => findRecordSetsByExactName(inventory, name)).find((sets) => sets.length > 0) ?? [];
}

/** Returns the names that lead to a host, directly or through other names. */
export function listNamesLeadingTo(inventory: Inventory, host: string): readonly string[] {
  const names = new Set([host]);
  // Iterating a Set also visits the names added in the loop, each only once, so a cycle of records is harmless.
  for (const name of names)
    for (const set of findRecordsByTarget(listPublicRecords(inventory), name)) names.add(set.name);
  return [...names].slice(1);
}

export const parseApiGatewayRegion = (host: string): string | undefined =>
  /\.execute-api\.([a-z0-9-]+)\.amazonaws\.com/.exec(host)?.[1];

/** Returns whether a load balancer or API is in home or the standby, from the inventory or the region in its host name. */
export function findSide(inventory: Inventory, host: string): Side | undefined {
  const region = parseLoadBalancerRegion(host) ?? parseApiGatewayRegion(host);
  return SIDES.find(
    (side) => inventory[side].region === region || findBalancersByHost(inventory[side], host).length > 0,
  );
}

/** Follows aliases and CNAMEs from a host. Stops at CloudFront and Global Accelerator, which do not route by record. */
const listDnsChainEnds = memoize(
  (inventory: Inventory, startHost: string): readonly DnsChainEnd[] => {
    const hosts = new Set([startHost]);
    const ends: DnsChainEnd[] = [];
    for (const host of hosts) {
      const side = findSide(inventory, host);
      if (side !== undefined) ends.push({ side, host });
      else for (const set of findAnsweringRecordSets(inventory, host)) hosts.add(set.target);
    }
    return ends;
  },
  (startHost) => startHost,
);

export function findSingleRegionChainEnd(inventory: Inventory, host: string): DnsChainEnd | undefined {
  const [first, ...others] = listDnsChainEnds(inventory, host);
  return others.every(({ side }) => side === first?.side) ? first : undefined;
}

/** Returns the load balancer at which a side's DNS target ends, or undefined if it ends elsewhere. */
export function findBalancerBehind(
  inventory: Inventory,
  side: Side,
  dnsTarget: SearchResult<{ readonly target: string }>,
): LoadBalancer | undefined {
  const end = dnsTarget.kind === 'known' ? findSingleRegionChainEnd(inventory, dnsTarget.value.target) : undefined;
  return end && findBalancersByHost(inventory[side], end.host)[0];
}

/**
 * Returns the DNS names that belong to one region, and that a move never changes. Such a name resolves to one region
 * only. It is also named after that region, or is a target of a routing policy or of a multi-region edge service.
 */
export const listRegionalNames = memoize((inventory: Inventory): ReadonlySet<string> => {
  const records = listPublicRecords(inventory);
  const names = [...new Set(records.map((record) => record.name))];
  const findSideOfName = (name: string): Side | undefined => findSingleRegionChainEnd(inventory, name)?.side;
  const findSameBaseNames = indexBy(names, removeLocationLabels);
  const isNamedAfterRegion = (name: string): boolean => {
    const end = findSingleRegionChainEnd(inventory, name);
    if (end === undefined) return false;
    if (hasRegionCode(name, inventory.standby.region)) return true;
    const hasSeveralNames = (): boolean => listNamesLeadingTo(inventory, end.host).length > 1;
    if (hasRegionCode(name, inventory.home.region) && hasSeveralNames()) return true;
    const otherSideNames = findSameBaseNames(removeLocationLabels(name)).filter(
      (otherName) => (findSideOfName(otherName) ?? end.side) !== end.side,
    );
    // Only a name with a location label is regional: `app-dr` is, while `app` is the name that users resolve.
    const labelCount = name.split(/[.-]/).length;
    return otherSideNames.length > 0 && labelCount > removeLocationLabels(name).split(/[.-]/).filter(Boolean).length;
  };
  const edgeOrigins = (inventory.edges ?? [])
    .filter((edge) => new Set(edge.origins.flatMap((host) => findSideOfName(host) ?? [])).size > 1)
    .flatMap((edge) => edge.origins);
  const policyTargets = records.filter((record) => record.setIdentifier !== undefined).map((record) => record.target);
  const isSingleRegionName = (name: string): boolean =>
    findAnsweringRecordSets(inventory, name).length > 0 && findSideOfName(name) !== undefined;
  const regionalNames = new Set([
    ...[...policyTargets, ...edgeOrigins].filter(isSingleRegionName),
    ...names.filter(isNamedAfterRegion),
  ]);
  for (const name of regionalNames)
    for (const { target } of findRecordSetsByExactName(inventory, name))
      if (isSingleRegionName(target)) regionalNames.add(target);
  return regionalNames;
});

/** Returns the end of a record's chain if its target is fixed to one region, so that a move must change this record. */
export function findEndOfRegionalTarget(inventory: Inventory, { target }: AliasOrCname): DnsChainEnd | undefined {
  const isRegionalTarget = findSide(inventory, target) !== undefined || listRegionalNames(inventory).has(target);
  return isRegionalTarget ? findSingleRegionChainEnd(inventory, target) : undefined;
}

/** Returns whether a host resolves to a load balancer in home that is missing from the account's complete listing. */
export function isUnlistedBalancer(inventory: Inventory, host: string): boolean {
  const end = findSingleRegionChainEnd(inventory, host);
  const { home } = inventory;
  return (
    end?.side === 'home' &&
    home.loadBalancers.isComplete &&
    parseApiGatewayRegion(end.host) === undefined &&
    findBalancersByHost(home, end.host).length === 0
  );
}

/** Returns whether a target is a domain of API Gateway, or a region's own name in front of one. */
export const leadsToApiGateway = (inventory: Inventory, result: SearchResult<{ readonly target: string }>): boolean =>
  result.kind === 'known' &&
  parseApiGatewayRegion(findSingleRegionChainEnd(inventory, result.value.target)?.host ?? result.value.target) !==
    undefined;
