import { REPLICA_ENGINES } from '../../core/data/rds-replica/instance.ts';
import type { DatabaseCluster, GlobalCluster, Inventory, RegionInventory } from './inventory.ts';
import { createLookup, indexBy, memoize } from './lookup.ts';
import { listPrefixes, listWordRuns, toNameStem } from './names.ts';
import {
  type Listing,
  partialListing,
  type SearchResult,
  toKnownResult,
  toSearchResult,
  undetermined,
} from './search-result.ts';

/** An Aurora global cluster, whose members may be known or not, or an instance with its read replica. */
export interface DatabaseDraft {
  readonly isReplica?: true;
  /** For a replica, the name of its source. */
  readonly globalCluster: string;
  readonly home: SearchResult<string>;
  readonly standby: SearchResult<string>;
  /** Home's instances. Missing if discover could not read them. */
  readonly instances?: readonly string[] | undefined;
}

interface DatabaseHints {
  /** The words in the names of the application and its ECS clusters. */
  readonly nameWords: readonly string[];
  /** There is no other application that the database could belong to. */
  readonly isOnlyApplication: boolean;
}

export function findDatabase(
  inventory: Inventory,
  { nameWords, isOnlyApplication }: DatabaseHints,
): SearchResult<DatabaseDraft> {
  const globals = listGlobalClusters(inventory);
  const usable = listUsableDatabases(inventory);
  const nameMatches = findDatabasesNamedAfter(nameWords, inventory);
  const [draft, ...others] = nameMatches.length === 0 && isOnlyApplication ? usable : nameMatches;
  if (draft !== undefined && others.length === 0) {
    const homeCluster = findCluster(draft.home, inventory.home);
    return toKnownResult(homeCluster?.instances === undefined ? draft : { ...draft, instances: homeCluster.instances });
  }
  return toSearchResult<DatabaseDraft>(undefined, globals, listUsableNames(inventory));
}

const listUsableNames = memoize((inventory: Inventory) => listUsableDatabases(inventory).map(formatDatabaseName));

export const REPLICA_LABEL = ' (rds-replica)';
export const formatDatabaseName = ({ globalCluster, isReplica }: DatabaseDraft): string =>
  isReplica ? `${globalCluster}${REPLICA_LABEL}` : globalCluster;

const findById = createLookup<DatabaseCluster>((cluster) => cluster.id);
const findByGlobal = createLookup<DatabaseCluster>((cluster) => cluster.globalCluster ?? []);
const findGlobals = createLookup<GlobalCluster>((cluster) => cluster.id);
const findCluster = (id: SearchResult<string>, { clusters }: RegionInventory): DatabaseCluster | undefined =>
  id.kind === 'known' ? findById(clusters.items, id.value)[0] : undefined;

export const listUsableDatabases = memoize((inventory: Inventory): readonly DatabaseDraft[] => [
  ...listUsableGlobalClusters(inventory),
  ...listReplicaPairs(inventory),
]);

/** The standby's read replicas of an instance at home that is no replica itself. A source in another region is an ARN. */
function listReplicaPairs({ home, standby }: Inventory): readonly DatabaseDraft[] {
  return standby.unmoved.items.flatMap(({ name, source = '', engine = '' }) => {
    const id = getArnClusterId(source);
    const homeCluster = home.unmoved.items.find(
      (item) => item.kind === 'aws_db_instance' && item.name.toLowerCase() === id,
    );
    const isSupported = [engine, homeCluster?.engine].every((named) => !named || REPLICA_ENGINES.includes(named));
    if (getArnRegion(source) !== home.region || !source.includes(':db:') || homeCluster?.source || !isSupported)
      return [];
    return [
      { isReplica: true, globalCluster: id, home: toKnownResult(id), standby: toKnownResult(name.toLowerCase()) },
    ];
  });
}

/** The Aurora global clusters that may have a member in both regions. */
const listUsableGlobalClusters = memoize((inventory: Inventory): readonly DatabaseDraft[] =>
  listGlobalClusters(inventory)
    .items.filter(isAurora)
    .flatMap((cluster) => {
      const home = findMember(cluster, inventory.home, inventory);
      const standby = findMember(cluster, inventory.standby, inventory);
      return home.kind === 'absent' || standby.kind === 'absent' ? [] : [{ globalCluster: cluster.id, home, standby }];
    }),
);

const indexUsable = memoize((inventory: Inventory) => {
  const stemOf = ({ globalCluster }: DatabaseDraft): string =>
    toNameStem(globalCluster, [inventory.home.region, inventory.standby.region]);
  return {
    byStem: indexBy(listUsableDatabases(inventory), stemOf),
    byBeginning: indexBy(listUsableDatabases(inventory), (draft) => listPrefixes(stemOf(draft))),
    byRun: indexBy(listUsableDatabases(inventory), (draft) => listWordRuns(stemOf(draft))),
  };
});

/** Those whose names are, begin with, or have in them an application's words. Its own name comes first among the words. */
export function findDatabasesNamedAfter(nameStems: readonly string[], inventory: Inventory): readonly DatabaseDraft[] {
  const { byStem, byBeginning, byRun } = indexUsable(inventory);
  const [name = ''] = nameStems;
  const nameMatches = byStem(nameStems);
  if (nameMatches.length > 0) return nameMatches;
  const prefixMatches = byBeginning(nameStems);
  const substringMatches = byRun(toNameStem(name, []));
  return prefixMatches.length === 0 || (prefixMatches.length > 1 && substringMatches.length === 1)
    ? substringMatches
    : prefixMatches;
}

/**
 * Global clusters with all members that are known. Members also name their global cluster themselves. In Terraform that may be
 * all there is: after a first apply the global cluster lists no member, and it may be in another state file, or in none.
 */
const listGlobalClusters = memoize(({ globalClusters, home, standby }: Inventory): Listing<GlobalCluster> => {
  const clusters = [...home.clusters.items, ...standby.clusters.items];
  const listedIds = new Set(globalClusters.items.map((item) => item.id));
  const unlisted = [...new Map(clusters.map((cluster) => [cluster.globalCluster, cluster])).values()].flatMap(
    ({ globalCluster: id, engine, version }) =>
      id === undefined || listedIds.has(id)
        ? []
        : [{ id, engine, version, members: partialListing([]), writer: undefined }],
  );
  const items = [...globalClusters.items, ...unlisted].map((global) => {
    const memberArns = findByGlobal(clusters, global.id).map((cluster) => cluster.arn);
    return { ...global, members: { ...global.members, items: [...new Set([...global.members.items, ...memberArns])] } };
  });
  return { items, isComplete: globalClusters.isComplete && unlisted.length === 0 };
});

/** DocumentDB and Neptune have global clusters too, which RDS lists with its own (API reference, DescribeGlobalClusters). */
const isAurora = ({ engine }: GlobalCluster): boolean => engine === '' || engine.startsWith('aurora');

function findMember(
  cluster: GlobalCluster,
  regionInventory: RegionInventory,
  inventory: Inventory,
): SearchResult<string> {
  const member = cluster.members.items.find((arn) => getArnRegion(arn) === regionInventory.region);
  if (member !== undefined) return toKnownResult(getArnClusterId(member));
  if (cluster.members.isComplete) return { kind: 'absent' };
  return undetermined(listUnattachedClusters(inventory, regionInventory));
}

const listUnattachedClusters = memoize(
  (inventory: Inventory, { clusters }: RegionInventory): readonly string[] => {
    const memberIds = new Set(
      listGlobalClusters(inventory).items.flatMap((item) => item.members.items.map(getArnClusterId)),
    );
    return clusters.items.map((item) => item.id).filter((id) => !memberIds.has(id));
  },
  (regionInventory) => regionInventory,
);

/** `arn:aws:rds:us-east-1:111122223333:cluster:shop-use1` */
const getArnRegion = (arn: string): string | undefined => arn.split(':')[3];
const getArnClusterId = (arn: string): string => (arn.split(':')[6] ?? '').toLowerCase();

export function listDatabaseNotes(database: SearchResult<DatabaseDraft>, inventory: Inventory): readonly string[] {
  const { home, globalClusters } = inventory;
  if (database.kind !== 'known' || database.value.isReplica) return [];
  const writer = findGlobals(globalClusters.items, database.value.globalCluster)[0]?.writer;
  return [
    ...(writer === undefined || getArnRegion(writer) === home.region
      ? []
      : [`the writer of ${database.value.globalCluster} is NOT in ${home.region} now: is that really home?`]),
    ...listVersionNotes(database.value, inventory),
    ...listHeadlessNotes(database.value, inventory),
  ];
}

/** State that has no instance of either cluster keeps its instances elsewhere. */
function listHeadlessNotes(pair: DatabaseDraft, { home, standby }: Inventory): readonly string[] {
  const cluster = findCluster(pair.standby, standby);
  const areInstancesKnown = standby.clusters.isComplete || (findCluster(pair.home, home)?.instances ?? []).length > 0;
  if (cluster?.instances?.length !== 0 || !areInstancesKnown) return [];
  return [
    `the standby's cluster ${cluster.id} has no instance, so a promote is refused: add one in ${standby.region}, or set database.addInstance`,
  ];
}

/** Managed failover needs the same version in all members (Aurora User Guide, "Recovering from an unplanned outage"). */
function listVersionNotes(pair: DatabaseDraft, inventory: Inventory): readonly string[] {
  const versionOf = (id: SearchResult<string>, regionInventory: RegionInventory): string | undefined =>
    findCluster(id, regionInventory)?.version || undefined;
  const home = versionOf(pair.home, inventory.home);
  const standby = versionOf(pair.standby, inventory.standby);
  if (home === undefined || standby === undefined || home === standby) return [];
  return [`the engine versions differ (${home}, ${standby}): only a detach is possible until they agree`];
}
