import { isTargetInSourceRegion } from '../../core/aws/record-sets.ts';
import { inferRoutingSetting } from '../../core/aws/routing.ts';
import { dispatchByKind, type HandlersByKind } from '../../core/base/by-kind.ts';
import type { Side } from '../../core/base/side.ts';
import { findBalancersByHost, findCounterpartBalancer, suggestAllBalancers } from './balancers.ts';
import {
  findEndOfRegionalTarget,
  findRecordSetsByExactName,
  findSingleRegionChainEnd,
  isUnlistedBalancer,
  listNamesLeadingTo,
  listRegionalNames,
  parseApiGatewayRegion,
} from './chains.ts';
import { type DnsTarget, type TrafficDraft, toDnsTargetResult } from './discovered-app.ts';
import { findCounterpartGateway, findGateway } from './gateways.ts';
import type { AliasOrCname, Inventory } from './inventory.ts';
import { type SearchResult, toKnownResult } from './search-result.ts';
import { detectTrafficStrategy, findUnknownHealthCheckId, type StrategyDraft } from './strategy.ts';

/** A DNS name whose record sets select the region. It points to home, or did before the application was moved. */
export interface RoutedName
  extends Pick<TrafficDraft, 'standby' | 'hasIpv6Alias' | 'ttl_s' | 'strategyDraft' | 'routing' | 'bothRegions'> {
  readonly record: string;
  readonly zoneId: string;
  readonly home: DnsTarget;
  /** The load balancer or API behind `home`. */
  readonly homeHost: string;
  readonly servingSide: Side;
  /** A grouping key. DNS names with the same key are switched between regions together. */
  readonly strategyKey: string;
  readonly hasSeveralSets: boolean;
  readonly notes: readonly string[];
}

const STRATEGY_DESCRIBERS: HandlersByKind<
  StrategyDraft,
  'strategy',
  { key: string; notes: readonly string[] },
  [AliasOrCname, Inventory]
> = {
  record: (_, set, inventory) => ({ key: 'record', notes: listRecordStrategyNotes(set, inventory) }),
  stop: ({ flagCheck }) => ({ key: `stop ${flagCheck.id}`, notes: [] }),
  arc: ({ controlArns }) => ({ key: `arc ${JSON.stringify(controlArns)}`, notes: [] }),
};

/** Builds a RoutedName from the record sets of one name in one zone. Returns undefined if Muster should not move it. */
export function findRoutedName(records: readonly AliasOrCname[], inventory: Inventory): RoutedName | undefined {
  const getRank = ({ failoverRole, weight = 0 }: AliasOrCname): number => (failoverRole === 'SECONDARY' ? -1 : weight);
  const listSetsLeadingTo = (side: Side): readonly AliasOrCname[] =>
    records
      .filter((record) => findEndOfRegionalTarget(inventory, record)?.side === side)
      .toSorted((a, b) => getRank(b) - getRank(a));
  const [homeSet, ...otherHomeSets] = listSetsLeadingTo('home');
  const [standbySet] = listSetsLeadingTo('standby');
  const mainSet = homeSet ?? standbySet;
  if (mainSet === undefined || listRegionalNames(inventory).has(mainSet.name)) return undefined;
  if (standbySet === undefined && isUnlistedBalancer(inventory, mainSet.target)) return undefined;

  const home =
    homeSet === undefined
      ? findCounterpartTarget(mainSet, 'home', inventory)
      : toKnownResult(resolveDnsTarget(homeSet, inventory));
  if (
    home.kind !== 'known' ||
    home.guess !== undefined ||
    (homeSet === undefined && records.some((record) => record.setIdentifier !== undefined))
  )
    return undefined;

  const strategyDraft =
    homeSet === undefined
      ? ({ strategy: 'record' } as const)
      : detectTrafficStrategy(homeSet, standbySet, inventory.healthChecks);
  const { key, notes } = dispatchByKind(STRATEGY_DESCRIBERS, 'strategy', strategyDraft, mainSet, inventory);

  const isServedByStandby =
    homeSet === undefined ||
    (standbySet !== undefined && getRank(homeSet) <= 0 && getRank(standbySet) > getRank(homeSet));

  const routing = inferRoutingSetting(
    records.map((record) => ({
      routing: record.routingPolicy,
      isCname: record.ttl_s !== undefined,
      isApplicationSet: findEndOfRegionalTarget(inventory, record) !== undefined,
    })),
  );
  const hasUsers = (set: AliasOrCname | undefined): boolean =>
    set !== undefined &&
    (routing === 'latency' || routing === 'geolocation' || (routing === 'weighted' && (set.weight ?? 0) > 0));
  const servesBoth = strategyDraft.strategy === 'record' && hasUsers(homeSet) && hasUsers(standbySet);

  const unmovedHomeSets = otherHomeSets.filter(({ target }) => !isTargetInSourceRegion(target, { home: home.value }));
  return {
    record: mainSet.name,
    zoneId: mainSet.zoneId,
    home: home.value,
    homeHost: findSingleRegionChainEnd(inventory, home.value.target)?.host ?? home.value.target,
    standby:
      standbySet === undefined
        ? findCounterpartTarget(mainSet, 'standby', inventory)
        : toKnownResult(resolveDnsTarget(standbySet, inventory)),
    hasIpv6Alias: mainSet.hasIpv6Alias,
    ttl_s: mainSet.ttl_s,
    strategyDraft,
    strategyKey: key,
    routing,
    ...(servesBoth && { bothRegions: { standbyCheckId: standbySet?.healthCheckId } }),
    servingSide: isServedByStandby ? 'standby' : 'home',
    hasSeveralSets: mainSet.setIdentifier !== undefined,
    notes: [
      ...(isServedByStandby
        ? [`${mainSet.name} points to ${inventory.standby.region} now: is ${inventory.home.region} really home?`]
        : []),
      ...notes,
      ...(routing === undefined
        ? [
            `traffic.routing has no value for the ${mainSet.routingPolicy} sets of ${mainSet.name}: a rehearsal simulates a simple record`,
          ]
        : []),
      ...unmovedHomeSets.map(
        ({ name, target }) =>
          `${name} also points to ${inventory.home.region} through ${target}: a promote leaves that set as it is, so remove it or give it no users`,
      ),
    ],
  };
}

function listRecordStrategyNotes(mainSet: AliasOrCname, { healthChecks, home }: Inventory): readonly string[] {
  const unknownCheckId = findUnknownHealthCheckId(mainSet, healthChecks);
  if (unknownCheckId !== undefined) {
    return [
      `the health check ${unknownCheckId} of ${mainSet.name} was not read: if it watches a flag or a routing control, the strategy is \`stop\` or \`arc\``,
    ];
  }
  return mainSet.setIdentifier === undefined
    ? []
    : [`${mainSet.name} has several record sets: a promote changes those that point to ${home.region}`];
}

/** Returns a record's target with its hosted zone id. A CNAME has no such id, so it is looked up in the inventory. */
function resolveDnsTarget({ target, targetZoneId, zoneId }: AliasOrCname, inventory: Inventory): DnsTarget {
  const regionInventory = inventory[findSingleRegionChainEnd(inventory, target)?.side ?? 'home'];
  const [targetResource] = [
    ...findBalancersByHost(regionInventory, target),
    ...findRecordSetsByExactName(inventory, target),
  ];
  // The record's own zone is the last fallback. For a CNAME, only a drill's test record uses this id.
  return {
    target,
    zoneId: targetZoneId || (targetResource?.zoneId ?? findGateway(regionInventory, target)?.zoneId ?? zoneId),
  };
}

/** Returns the other region's equivalent of a record's target. For a regional DNS name, prefers another regional name. */
function findCounterpartTarget(
  set: AliasOrCname,
  counterpartSide: Side,
  inventory: Inventory,
): SearchResult<DnsTarget> {
  const [sourceInventory, otherInventory] =
    counterpartSide === 'home' ? [inventory.standby, inventory.home] : [inventory.home, inventory.standby];
  const host = findSingleRegionChainEnd(inventory, set.target)?.host ?? set.target;
  if (parseApiGatewayRegion(host) !== undefined) return findCounterpartGateway(host, sourceInventory, otherInventory);
  const [balancer] = findBalancersByHost(sourceInventory, host);
  const counterpart = toDnsTargetResult(
    balancer === undefined
      ? suggestAllBalancers(otherInventory)
      : findCounterpartBalancer(balancer, sourceInventory, otherInventory),
  );
  if (counterpart.kind !== 'known' || host === set.target) return counterpart;
  // An alias can lead only to a record of its own zone and type.
  const regionalRecord = listNamesLeadingTo(inventory, counterpart.value.target)
    .filter((name) => listRegionalNames(inventory).has(name))
    .flatMap((name) => findRecordSetsByExactName(inventory, name))
    .find((record) => set.ttl_s !== undefined || (record.zoneId === set.zoneId && record.ttl_s === undefined));
  return regionalRecord === undefined
    ? counterpart
    : { ...counterpart, value: { target: regionalRecord.name, zoneId: regionalRecord.zoneId } };
}
