import { asString } from '../../../core/base/json.ts';
import { getControlPanelArn } from '../../../core/traffic/arc/safety-rules.ts';
import { type RegionPair, UsageError } from '../../usage.ts';
import {
  asBlocks,
  asNumber,
  asStrings,
  dedupeNonEmpty,
  getResourceArn,
  type ListAttributesOfType,
  type TerraformAttributes,
} from '../attributes.ts';
import { listTerraformCaches } from '../caches.ts';
import { type ArcCluster, type Inventory, normalizeHostName, normalizeRdsId } from '../inventory.ts';
import { toPartialListing } from '../search-result.ts';
import { listTerraformDatabaseHosts } from '../switches.ts';
import { readTerraformStateFile, type TerraformResource, type TerraformState } from './state-file.ts';
import { listTerraformEdges } from './terraform-edges.ts';
import { listTerraformEndpoints } from './terraform-references.ts';
import { indexResourcesByType, listUnmovedTerraformResources, toTerraformRegionInventory } from './terraform-region.ts';
import { listTerraformStores } from './terraform-stores.ts';

/**
 * Reads several Terraform state files as one, because a resource in one may refer to another file. No list is complete:
 * resources of other states, and those created by hand, are missing. Attributes that AWS computes are as old as the last
 * refresh. Throws one UsageError that names every unreadable file.
 */
export async function readTerraform(files: readonly string[], { home, standby }: RegionPair): Promise<Inventory> {
  const states = await readStates(files);
  const resources = dedupeResources(states.flatMap((state) => state.resources));
  const listByType = indexResourcesByType(resources);

  const zones = listByType('aws_route53_zone').map((attributes) => ({
    id: asString(attributes['zone_id']),
    name: normalizeHostName(asString(attributes['name'])),
    isPrivate: asBlocks(attributes['vpc']).length > 0 || attributes['private_zone'] === true,
  }));
  const accounts = [
    ...new Set(
      resources.flatMap(
        ({ attributes }) => /^arn:[\w-]+:[\w-]+:[\w-]*:(\d{12}):/.exec(getResourceArn(attributes))?.[1] ?? [],
      ),
    ),
  ];

  return {
    account: accounts.length === 1 ? accounts[0] : undefined,
    home: toTerraformRegionInventory(home, resources),
    standby: toTerraformRegionInventory(standby, resources),
    globalClusters: toPartialListing(listByType('aws_rds_global_cluster').map(toGlobalCluster)),
    zones: toPartialListing(zones),
    records: toPartialListing(toAliasesAndCnames(listByType('aws_route53_record'), zones)),
    healthChecks: toPartialListing(
      listByType('aws_route53_health_check').map((attributes) => ({
        id: asString(attributes['id']),
        host: asString(attributes['fqdn']) || undefined,
        path: asString(attributes['resource_path']) || undefined,
        interval_s: asNumber(attributes['request_interval']) || 30,
        failureThreshold: asNumber(attributes['failure_threshold']) || 3,
        isInverted: attributes['invert_healthcheck'] === true,
        routingControlArn: asString(attributes['routing_control_arn']) || undefined,
        calculated:
          asString(attributes['type']) === 'CALCULATED'
            ? {
                childCheckIds: asStrings(attributes['child_healthchecks']),
                healthThreshold: asNumber(attributes['child_health_threshold']),
              }
            : undefined,
      })),
    ),
    arcClusters: toPartialListing(listArcClusters(listByType)),
    buckets: toPartialListing(
      listByType('aws_s3_bucket').map((attributes) => ({
        name: asString(attributes['bucket']),
        region: asString(attributes['region']) || undefined,
      })),
    ),
    stores: toPartialListing(listTerraformStores(resources, { home, standby })),
    caches: toPartialListing(listTerraformCaches(resources, { home, standby })),
    edges: listTerraformEdges(listByType),
    databaseHosts: listTerraformDatabaseHosts(listByType),
    databaseEndpoints: [home, standby].flatMap((region) =>
      listTerraformEndpoints(region, indexResourcesByType(resources.filter((each) => each.region === region))),
    ),
    unmovedResources: listUnmovedTerraformResources(resources.filter((resource) => resource.region === undefined)),
    notes: [
      ...states.flatMap((state) => state.notes),
      ...listSeveralAccountsNotes(accounts),
      ...listRegionMismatchNotes([home, standby], resources),
    ],
  };
}

async function readStates(files: readonly string[]): Promise<readonly TerraformState[]> {
  const results = await Promise.allSettled([...new Set(files)].map(readTerraformStateFile));
  const errors = results.flatMap((each) => (each.status === 'rejected' ? [each.reason as unknown] : []));
  const [first, ...others] = errors;
  if (others.length > 0 && errors.every((each) => each instanceof UsageError)) {
    const lines = errors.map(({ message, todo }) => `${message}\n  ${todo}`);
    throw new UsageError(lines.join('\n'), 'Correct them all, then run it again.');
  }
  if (first !== undefined) throw first;
  return results.flatMap((each) => (each.status === 'fulfilled' ? [each.value] : []));
}

/** Removes duplicates. One state may look up a resource that another manages, and a person may name a file twice. */
function dedupeResources(resources: readonly TerraformResource[]): readonly TerraformResource[] {
  const byId = new Map<unknown, TerraformResource>();
  for (const resource of resources) {
    const { type, attributes, region, isDataSource } = resource;
    const id = getResourceArn(attributes) || asString(attributes['id']);
    const key = id === '' ? resource : `${type} ${region} ${id}`;
    if (!isDataSource || !byId.has(key)) byId.set(key, resource);
  }
  return [...byId.values()];
}

const listSeveralAccountsNotes = (accounts: readonly string[]): readonly string[] =>
  accounts.length < 2
    ? []
    : [
        `the Terraform state is of the accounts ${accounts.join(', ')}: an application in another account than Muster's needs a key \`account\` of its own (docs/reference/configuration.md)`,
      ];

/** Returns a note if the state has resources only in other regions. Wrong regions would look like an empty account. */
function listRegionMismatchNotes(pair: readonly string[], resources: readonly TerraformResource[]): readonly string[] {
  const regions = new Set(resources.flatMap((resource) => resource.region ?? []));
  if (resources.length === 0) return ['the Terraform state contains no resource that Muster knows'];
  if (regions.size === 0 || pair.some((region) => regions.has(region))) return [];
  return [`the Terraform state has nothing in ${pair.join(' or ')}: its resources are in ${[...regions].join(', ')}`];
}

function toGlobalCluster(attributes: TerraformAttributes): Inventory['globalClusters']['items'][number] {
  const members = asBlocks(attributes['global_cluster_members']);
  const listClusterArns = (memberBlocks: readonly TerraformAttributes[]) =>
    memberBlocks.map((each) => asString(each['db_cluster_arn']));
  const source = asString(attributes['source_db_cluster_identifier']);
  const [writerArn] = listClusterArns(members.filter((member) => member['is_writer'] === true));
  return {
    id: normalizeRdsId(asString(attributes['global_cluster_identifier'])),
    engine: asString(attributes['engine']),
    version: asString(attributes['engine_version_actual']) || asString(attributes['engine_version']),
    memberArns: toPartialListing(
      dedupeNonEmpty([...listClusterArns(members), source.startsWith('arn:') ? source : '']),
    ),
    writerArn,
  };
}

/** Returns the ARC clusters with their endpoints and control panels, so that a control's endpoints can be looked up. */
function listArcClusters(listByType: ListAttributesOfType): readonly ArcCluster[] {
  const panelsAndControls = [
    ...listByType('aws_route53recoverycontrolconfig_control_panel'),
    ...listByType('aws_route53recoverycontrolconfig_routing_control'),
  ];
  return listByType('aws_route53recoverycontrolconfig_cluster').map((attributes) => ({
    arn: getResourceArn(attributes),
    endpoints: asBlocks(attributes['cluster_endpoints']).map((each) => asString(each['endpoint'])),
    controlPanelArns: dedupeNonEmpty(
      panelsAndControls
        .filter((part) => asString(part['cluster_arn']) === getResourceArn(attributes))
        .map((part) => getControlPanelArn(getResourceArn(part))),
    ),
  }));
}

/** Maps Terraform's routing policy blocks to the first word that `formatRoutingPolicy` returns for that policy. */
const ROUTING_POLICIES = {
  failover_routing_policy: 'failover',
  weighted_routing_policy: 'weight',
  latency_routing_policy: 'latency',
  geolocation_routing_policy: 'geolocation',
  geoproximity_routing_policy: 'geoproximity',
  cidr_routing_policy: 'IP-based',
};

function toAliasesAndCnames(
  records: readonly TerraformAttributes[],
  zones: Inventory['zones']['items'],
): Inventory['records']['items'] {
  const zoneNames = new Map(zones.map(({ id, name }) => [id, name]));
  const getFullName = (attributes: TerraformAttributes): string => {
    const name = normalizeHostName(asString(attributes['fqdn']) || asString(attributes['name']));
    const zoneName = zoneNames.get(asString(attributes['zone_id']));
    if (zoneName === undefined || name === zoneName || name.endsWith(`.${zoneName}`)) return name;
    return name === '' ? zoneName : `${name}.${zoneName}`;
  };

  const getKey = (attributes: TerraformAttributes): string =>
    `${asString(attributes['zone_id'])} ${getFullName(attributes)}`;
  const keysWithIpv6 = new Set(records.filter((attributes) => asString(attributes['type']) === 'AAAA').map(getKey));

  return records.flatMap((attributes) => {
    const [alias] = asBlocks(attributes['alias']);
    const [cnameTarget] = asString(attributes['type']) === 'CNAME' ? asStrings(attributes['records']) : [];
    if (cnameTarget === undefined && (alias === undefined || asString(attributes['type']) !== 'A')) return [];

    const [failoverPolicy] = asBlocks(attributes['failover_routing_policy']);
    const [weightedPolicy] = asBlocks(attributes['weighted_routing_policy']);
    return [
      {
        zoneId: asString(attributes['zone_id']),
        name: getFullName(attributes),
        target: normalizeHostName(cnameTarget ?? asString(alias?.['name'])),
        targetZoneId: asString(alias?.['zone_id']),
        ttl_s: cnameTarget === undefined ? undefined : asNumber(attributes['ttl']),
        hasIpv6Alias: keysWithIpv6.has(getKey(attributes)),
        setIdentifier: asString(attributes['set_identifier']) || undefined,
        failoverRole: failoverPolicy === undefined ? undefined : asString(failoverPolicy['type']),
        routingPolicy: Object.entries(ROUTING_POLICIES).find(([key]) => asBlocks(attributes[key]).length > 0)?.[1],
        weight: weightedPolicy && asNumber(weightedPolicy['weight']),
        healthCheckId: asString(attributes['health_check_id']) || undefined,
      },
    ];
  });
}
