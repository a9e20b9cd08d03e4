import { groupBy } from '../../core/base/group-by.ts';
import {
  findBalancersForGroups,
  findCounterpartBalancer,
  findOnlyPublicBalancer,
  findTargetGroups,
  listGroupsBehind,
  suggestAllBalancers,
} from './balancers.ts';
import { findOnlyEnd, findSets, getGatewayRegion } from './chains.ts';
import { listEdgeNames } from './edges.ts';
import { type Front, type TrafficDraft, toTargetResult } from './front.ts';
import type { Inventory, LoadBalancer, Zone } from './inventory.ts';
import { indexBy, memoize } from './lookup.ts';
import { listWordRuns, toNameStem } from './names.ts';
import { type Listing, type SearchResult, toKnownResult, undetermined } from './search-result.ts';
import { findByCluster } from './services.ts';

/** Services that run together in home: an ECS cluster, or the Auto Scaling groups behind a load balancer. */
interface Workload {
  readonly title: string;
  readonly clusters: readonly string[];
  readonly balancers: readonly LoadBalancer[];
}

/**
 * Applications without a record that was seen. Beside others that have one, only those with a load balancer in both regions
 * count: the rest may be anything.
 */
export function findUnrecordedFronts(inventory: Inventory, recordedFronts: readonly Front[]): readonly Front[] {
  const claimedBalancers = new Set(recordedFronts.flatMap((front) => front.loadBalancerArn ?? []));
  const fronts = listWorkloads(inventory)
    .filter(({ balancers }) => !balancers.some((balancer) => claimedBalancers.has(balancer.arn)))
    .map((workload) => createFront(workload, inventory));
  if (recordedFronts.length > 0) {
    const inBoth = fronts.filter(({ traffic: { home, standby } }) => home.kind === 'known' && standby.kind === 'known');
    return withUniqueRecordNames(inBoth, recordedFronts);
  }
  if (fronts.length > 0) return withUniqueRecordNames(fronts, []);
  const title = inventory.globalClusters.items[0]?.id ?? 'app';
  return [createFront({ title, clusters: [], balancers: [] }, inventory)];
}

/**
 * Gives each API whose integrations were not seen the services behind an internal load balancer: those that its domain
 * names, or the only ones for the only API.
 */
export function attachWorkloads(fronts: readonly Front[], inventory: Inventory): readonly Front[] {
  const isUnattachedGateway = ({ traffic: { home }, loadBalancerArn }: Front): boolean =>
    loadBalancerArn === undefined &&
    home.kind === 'known' &&
    getGatewayRegion(findOnlyEnd(inventory, home.value.target)?.host ?? '') !== undefined;
  const claimedBalancers = new Set(fronts.map((front) => front.loadBalancerArn));
  const internalWorkloads = listWorkloads(inventory).filter(
    ({ balancers }) =>
      balancers.length > 0 && balancers.every((balancer) => balancer.isInternal && !claimedBalancers.has(balancer.arn)),
  );
  const findByTitle = indexBy(internalWorkloads, (workload) => workload.title);
  const isOnlyGateway = fronts.filter(isUnattachedGateway).length === 1;
  return fronts.map((front) => {
    const { record } = front.traffic;
    if (!isUnattachedGateway(front) || record.kind !== 'known') return front;
    const namedWorkloads = findByTitle(listWordRuns(record.value));
    const [workload, ...others] = namedWorkloads.length === 0 && isOnlyGateway ? internalWorkloads : namedWorkloads;
    if (workload === undefined || others.length > 0) return front;
    return {
      ...front,
      title: isOnlyGateway ? workload.title : front.title,
      clusters: workload.clusters,
      loadBalancerArn: workload.balancers[0]?.arn,
      targetGroupArns: workload.balancers.flatMap(({ arn }) => listGroupsBehind(arn, inventory.home)),
      notes: [
        ...front.notes,
        `the integrations of ${record.value} were not seen: check that they lead to the services below, which are behind an internal load balancer`,
      ],
    };
  });
}

const listWorkloads = memoize(({ home, standby }: Inventory): readonly Workload[] => {
  const titleOf = (name: string): string => toNameStem(name, [home.region, standby.region]) || name;
  const clusters = [...new Set(home.services.items.map((service) => service.cluster))].map((cluster): Workload => {
    const clusterServices = findByCluster(home.services.items, cluster);
    const balancers = findBalancersForGroups(
      clusterServices.flatMap((service) => service.targetGroupArns),
      home,
    );
    return { title: titleOf(cluster), clusters: [cluster], balancers };
  });
  const claimedBalancers = new Set(clusters.flatMap((cluster) => cluster.balancers));
  const groups = new Map<string, Workload>();
  for (const group of home.scalingGroups.items) {
    const balancers = findBalancersForGroups(group.targetGroupArns, home);
    const [first] = balancers;
    if (first === undefined || balancers.some((balancer) => claimedBalancers.has(balancer)) || groups.has(first.arn))
      continue;
    groups.set(first.arn, { title: titleOf(group.name), clusters: [], balancers });
  }
  return [...clusters, ...groups.values()];
});

function createFront({ title, clusters, balancers }: Workload, inventory: Inventory): Front {
  const { home, standby } = inventory;
  const balancer = findOnlyPublicBalancer(balancers);
  const targetGroupArns = balancer === undefined ? [] : listGroupsBehind(balancer.arn, home);
  const hosts = findTargetGroups(home.targetGroups.items, targetGroupArns).flatMap((group) => group.hosts ?? []);
  const certificateName = findCertifiedName(balancer, hosts);
  // Its record leads elsewhere, or is a region's own: a move must not replace it.
  const isTaken = (host: string): boolean => findSets(inventory, host).length > 0 || listEdgeNames(inventory).has(host);
  const name = certificateName.kind === 'known' && isTaken(certificateName.value) ? undetermined() : certificateName;
  return {
    title: name.kind === 'known' ? (name.value.split('.')[0] ?? title) : title,
    clusters,
    loadBalancerArn: balancer?.arn,
    targetGroupArns,
    traffic: {
      record: name,
      isCertified: name.kind === 'known',
      names: [],
      zoneId: findHostedZone(balancer, inventory.zones),
      home: toTargetResult(balancer === undefined ? suggestAllBalancers(home) : toKnownResult(balancer)),
      standby: toTargetResult(
        balancer === undefined ? suggestAllBalancers(standby) : findCounterpartBalancer(balancer, home, standby),
      ),
      ipv6: false,
      ttl_s: undefined,
      strategyDraft: { strategy: 'record' },
    },
    servingSide: undefined,
    notes:
      balancer?.isInternal === true
        ? [
            `the load balancer ${balancer.name} is internal: if users come through something in front of it, that is the target`,
          ]
        : [],
  };
}

/**
 * Returns the name that the certificate was made for. Of several names that have nothing in common, none is the
 * application's for sure; those of the listener's rules are candidates, too.
 */
function findCertifiedName(balancer: LoadBalancer | undefined, hosts: readonly string[]): SearchResult<string> {
  const names = (balancer?.certificates?.names ?? []).filter((name) => !name.startsWith('*.'));
  const [first, ...others] = names.toSorted((a, b) => a.length - b.length);
  return first !== undefined && others.every((each) => each === `www.${first}`)
    ? toKnownResult(first)
    : undetermined([...new Set([...names, ...hosts])]);
}

/** The zone that proved the certificate's domain, or else the smallest public zone that its names are in. */
function findHostedZone(balancer: LoadBalancer | undefined, zones: Listing<Zone>): SearchResult<string> {
  const { hostedZoneId, names = [] } = balancer?.certificates ?? {};
  if (hostedZoneId !== undefined) return toKnownResult(hostedZoneId);
  const publicZones = zones.items.filter((item) => !item.isPrivate);
  const matchingZones = publicZones.filter((zone) =>
    names.some((name) => name === zone.name || name.replace(/^\*/, '').endsWith(`.${zone.name}`)),
  );
  const length = Math.max(...matchingZones.map((zone) => zone.name.length));
  const [bestZone, ...others] = matchingZones.filter((zone) => zone.name.length === length);
  if (bestZone !== undefined && others.length === 0) return toKnownResult(bestZone.id);
  return undetermined(
    (matchingZones.length > 0 ? matchingZones : publicZones).map((zone) => `${zone.name} ${zone.id}`),
  );
}

/** One name cannot be two applications': if a certificate is used for both, a person decides. */
function withUniqueRecordNames(fronts: readonly Front[], others: readonly Front[]): readonly Front[] {
  const namesOf = ({ record, names }: TrafficDraft): readonly string[] =>
    record.kind === 'known' ? [record.value, ...names] : names;
  const usesByName = groupBy(
    [...fronts, ...others].flatMap((front) => namesOf(front.traffic)),
    (name) => name,
  );
  return fronts.map((front) => {
    const { record } = front.traffic;
    if (record.kind !== 'known' || usesByName.get(record.value)?.length === 1) return front;
    return { ...front, traffic: { ...front.traffic, record: undetermined([record.value]), isCertified: false } };
  });
}
