import { isWildcardName } from '../../core/aws/alias.ts';
import { toNameStem } from '../../core/base/name-stem.ts';
import { SIDES, type Side } from '../../core/base/side.ts';
import type { RegionPair } from '../usage.ts';
import { listTargetGroupArnsBehind, suggestAllBalancers } from './balancers.ts';
import { listNamesLeadingTo } from './chains.ts';
import { type DiscoveredApp, type TrafficDraft, toDnsTargetResult } from './discovered-app.ts';
import type { EdgeService, Inventory } from './inventory.ts';
import { toKnownResult, toNotSeenResult } from './search-result.ts';
import { collapseWhitespace, formatNameList, renderSearchResult, toYamlScalar } from './write/yaml.ts';

/** Returns an application for each accelerator that has a listener with an endpoint group in both regions. */
export const listAcceleratorApps = (inventory: Inventory): readonly DiscoveredApp[] =>
  (inventory.edges ?? []).flatMap((edge) => createAcceleratorApp(edge, inventory) ?? []);

function createAcceleratorApp(
  { host, aliases, title, endpointGroups = [] }: EdgeService,
  inventory: Inventory,
): DiscoveredApp | undefined {
  const [groups, ...otherListeners] = endpointGroups.flatMap((home) => {
    const standby = endpointGroups.find(
      ({ listenerArn, region }) => listenerArn === home.listenerArn && region === inventory.standby.region,
    );
    return home.region === inventory.home.region && standby !== undefined ? [{ home, standby }] : [];
  });
  if (groups === undefined) return undefined;

  const findBalancer = (side: Side) =>
    inventory[side].loadBalancers.items.find(({ arn }) => groups[side].endpointIds.includes(arn));
  const findTarget = (side: Side) => {
    const balancer = findBalancer(side);
    return toDnsTargetResult(balancer === undefined ? suggestAllBalancers(inventory[side]) : toKnownResult(balancer));
  };

  const names = [...new Set([host, ...aliases].flatMap((name) => listNamesLeadingTo(inventory, name)))];
  const [record = host] = names.filter((name) => !isWildcardName(name)).toSorted((a, b) => a.length - b.length);

  const balancer = findBalancer('home');
  return {
    title:
      record === host
        ? toNameStem(title ?? balancer?.name ?? 'app', [inventory.home.region]) || 'app'
        : (record.split('.')[0] ?? record),
    loadBalancerArn: balancer?.arn,
    targetGroupArns: balancer === undefined ? [] : listTargetGroupArnsBehind(balancer.arn, inventory.home),
    ecsClusterNames: [],
    servingSide: undefined,
    traffic: {
      record: toKnownResult(record),
      isRecordFromCertificate: false,
      additionalNames: [],
      dependentNames: names.filter((name) => name !== record),
      zoneId: toNotSeenResult(),
      home: findTarget('home'),
      standby: findTarget('standby'),
      hasIpv6Alias: false,
      strategyDraft: { strategy: 'record' },
      ...(groups.home.isOpen && groups.standby.isOpen && { bothRegions: { standbyCheckId: undefined } }),
      accelerator: { host, home: groups.home.arn, standby: groups.standby.arn },
    },
    notes: [
      ...otherListeners.map(
        ({ home }) =>
          `Muster moves one listener of ${host}: the users of ${home.listenerArn} stay in ${home.region} while it is healthy`,
      ),
      ...SIDES.flatMap((side) =>
        findBalancer(side)?.isInternal
          ? `the accelerator’s load balancer in ${inventory[side].region} is internal, so Muster checks it only through the accelerator and by the health of its targets`
          : [],
      ),
    ],
  };
}

/**
 * Merges both lists. If an accelerator and a DNS record lead to the same load balancer, users are assumed to come
 * through the accelerator. The record then becomes a note instead of a separate application.
 */
export function preferAccelerators(
  acceleratorApps: readonly DiscoveredApp[],
  recordApps: readonly DiscoveredApp[],
): readonly DiscoveredApp[] {
  const isBehind = (app: DiscoveredApp, other: DiscoveredApp): boolean =>
    app.loadBalancerArn !== undefined && app.loadBalancerArn === other.loadBalancerArn;
  const withNotes = acceleratorApps.map((app) => {
    const names = recordApps
      .filter((other) => isBehind(app, other))
      .flatMap(({ traffic: { record, additionalNames } }) =>
        record.kind === 'known' ? [record.value, ...additionalNames] : [],
      );
    const note = `the records of ${formatNameList(names)} point to the same load balancer past the accelerator, and are not moved`;
    return names.length === 0 ? app : { ...app, notes: [...app.notes, note] };
  });
  return [...withNotes, ...recordApps.filter((other) => !acceleratorApps.some((app) => isBehind(app, other)))];
}

export function renderAcceleratorTraffic(
  traffic: TrafficDraft,
  groups: NonNullable<TrafficDraft['accelerator']>,
  pair: RegionPair,
): string[] {
  const { dependentNames = [] } = traffic;
  return [
    '    traffic:',
    '      strategy: accelerator # a traffic dial is no fence: docs/start/traffic.md#the-traffic-strategy-accelerator',
    renderSearchResult('record', traffic.record, {
      hint: 'the name that users resolve',
      indent: 6,
      formatValue: toYamlScalar,
    }),
    ...(dependentNames.length === 0
      ? []
      : [
          `      # These point to the accelerator too, and so follow it: ${collapseWhitespace(formatNameList(dependentNames))}`,
        ]),
    '      endpointGroups:',
    ...SIDES.map((side) => `        ${side}: ${toYamlScalar(groups[side])}`),
    ...SIDES.map((side) =>
      renderSearchResult(side, traffic[side], {
        hint: `{ target: ... }: the DNS name of the load balancer in ${pair[side]}`,
        indent: 6,
        formatValue: ({ target }) => `{ target: ${toYamlScalar(target)} }`,
      }),
    ),
  ];
}
