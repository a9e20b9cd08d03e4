import { findDataEndpointKind } from '../../core/aws/data-endpoints.ts';
import { toNameStem } from '../../core/base/name-stem.ts';
import { type DatabaseDraft, findDatabasesNamedAfter, listUsableDatabases } from './database.ts';
import type { EcsService, Inventory } from './inventory.ts';
import { indexBy, memoize } from './lookup.ts';
import {
  type Database,
  findDatabasesAt,
  listDatabases,
  listNamedDatabases,
  listResolvedAddresses,
} from './named-databases.ts';
import { listWordRuns } from './names.ts';
import { listVariables, toDatabaseAddress } from './variables.ts';

/** A database that may be an application's own. */
export interface Candidate {
  readonly id: string;
  /** Undefined if only its global cluster or its replica was seen. */
  readonly home: Database | undefined;
  /** Undefined if it has no standby that Muster can promote. */
  readonly pair: DatabaseDraft | undefined;
}

export interface DatabaseChoice {
  /** The evidence for `candidates`. `elsewhere` means that a variable names a database which the account does not list. */
  readonly by: 'variable' | 'name' | 'elimination' | 'elsewhere' | 'nothing';
  /** One database if the evidence decides, and otherwise all that it fits. */
  readonly candidates: readonly Candidate[];
}

interface DatabaseHints {
  /** The application's services in home. */
  readonly services: readonly EcsService[];
  /** The application's name, and then the name stems of its ECS clusters. */
  readonly nameStems: readonly string[];
  readonly groupNames: readonly string[];
  /**
   * Returns whether a database is named after another application. For the application `shop`, this is true of
   * `shop-admin-db` if there is also an application `shop-admin`.
   */
  readonly isNamedAfterOther: (id: string) => boolean;
  readonly isOnlyApplication: boolean;
}

const KIND_WORD_PATTERN =
  /-(cluster|ecs|asg|app|db|database|rds|aurora|docdb|documentdb|mongo|mongodb|global|postgres|postgresql|mysql)\b/g;
const LEFTOVER_PATTERN = /-(old|legacy|backup|restored?|copy|tmp|temp)\d*\b/;

/** Returns `acme-prod` for both `acme-prod-cluster` and `acme-prod-primary-db`. */
export const toBareStem = (name: string, { home, standby }: Inventory): string =>
  toNameStem(name, [home.region, standby.region]).replace(KIND_WORD_PATTERN, '');

export const listCandidates = memoize((inventory: Inventory): readonly Candidate[] => {
  const paired = listUsableDatabases(inventory).map((pair): Candidate => {
    const addresses = pair.home.kind === 'known' ? [toDatabaseAddress(inventory.home.region, pair.home.value)] : [];
    return { id: pair.globalCluster, home: findDatabasesAt(addresses, 'home', inventory)[0], pair };
  });
  // A cluster that may be the unseen member of a global cluster is no database of its own.
  const pairedIds = new Set(
    paired.flatMap(({ home, pair }) => (pair?.home.kind === 'not seen' ? pair.home.candidates : (home?.id ?? []))),
  );
  const unpaired = listDatabases(inventory, 'home').filter(({ id }) => !pairedIds.has(id));
  return [...paired, ...unpaired.map((home) => ({ id: home.id, home, pair: undefined }))];
});

const indexCandidates = memoize((inventory: Inventory) => {
  const all = listCandidates(inventory);
  return {
    findById: indexBy(all, ({ id }) => id),
    findByHomeId: indexBy(all, ({ home }) => home?.id ?? []),
    findByBareStem: indexBy(all, ({ id, home }) => [id, home?.id ?? id].map((name) => toBareStem(name, inventory))),
    findByWordRun: indexBy(all, ({ id }) => listWordRuns(id)),
  };
});

/** Returns the databases that no service in home names. */
export const listUnnamedCandidates = memoize((inventory: Inventory): readonly Candidate[] => {
  const named = new Set(listNamedDatabases(listVariables(inventory.home.services.items), 'home', inventory));
  return listCandidates(inventory).filter(({ home }) => home === undefined || !named.has(home));
});

const isPaired = ({ pair }: Candidate): boolean => pair !== undefined;
const mayBeLeftover = ({ id, pair }: Candidate): boolean => pair === undefined && LEFTOVER_PATTERN.test(id);

/** Chooses an application's database by home's variables, else by its name, else as the only one that is left. */
export function chooseDatabase(inventory: Inventory, hints: DatabaseHints): DatabaseChoice {
  const namedIds = listNamedDatabases(listVariables(hints.services), 'home', inventory).map(({ id }) => id);
  const named = indexCandidates(inventory).findByHomeId(namedIds);
  const namedPairs = named.filter(isPaired);
  const alike = listNameMatches(inventory, hints);
  if (namedPairs.length > 0) {
    const both = namedPairs.filter((each) => alike.includes(each));
    return namedPairs.length > 1 && both.length === 1
      ? { by: 'name', candidates: both }
      : { by: 'variable', candidates: namedPairs };
  }
  const unnamed = listUnnamedCandidates(inventory);
  // A variable may name a second database while a secret holds the main one, so a pair with a matching name still counts.
  const mayHaveSecretPair = alike.length > 0 && alike.every((each) => isPaired(each) && unnamed.includes(each));
  if (named.length > 0 && !mayHaveSecretPair) return { by: 'variable', candidates: named };
  if (alike.length > 0) return { by: 'name', candidates: alike };
  if (namesUnlistedDatabase(hints.services, inventory)) return { by: 'elsewhere', candidates: [] };
  const isOnlyOneLeft = hints.isOnlyApplication && unnamed.length === 1 && !unnamed.some(mayBeLeftover);
  return { by: isOnlyOneLeft ? 'elimination' : 'nothing', candidates: unnamed };
}

function listNameMatches(
  inventory: Inventory,
  { nameStems, groupNames, isNamedAfterOther }: DatabaseHints,
): readonly Candidate[] {
  const { findById, findByBareStem, findByWordRun } = indexCandidates(inventory);
  const mayBeOwn = ({ id }: Candidate): boolean => !isNamedAfterOther(id);
  const stems = [...nameStems, ...groupNames].map((name) => toBareStem(name, inventory)).filter(Boolean);
  const equal = findByBareStem(stems).filter(mayBeOwn);
  const similarIds = findDatabasesNamedAfter(nameStems, inventory).map(({ globalCluster }) => globalCluster);
  const similarPairs = findById(similarIds).filter(isPaired).filter(mayBeOwn);
  if (equal.some(isPaired)) return similarPairs.length === 1 ? similarPairs : equal.filter(isPaired);
  // The replica of `shop-reports` must not hide that `shop-db` has none, so both stay candidates.
  if (equal.length + similarPairs.length > 0) return [...equal, ...similarPairs];
  return findByWordRun(toNameStem(nameStems[0] ?? '', []))
    .filter((each) => mayBeOwn(each) && !isPaired(each) && !mayBeLeftover(each))
    .filter((each) => listUnnamedCandidates(inventory).includes(each));
}

/** Returns whether the services name an endpoint in the home region whose id no database of this account has. */
function namesUnlistedDatabase(services: readonly EcsService[], inventory: Inventory): boolean {
  const { home, records } = inventory;
  if (!home.databaseClusters.isComplete || !home.unmovedResources.isComplete) return false;
  return listResolvedAddresses(listVariables(services), records.items)
    .filter((host) => findDataEndpointKind(host, home.region) === 'database')
    .some((host) => indexCandidates(inventory).findByHomeId(host.split('.', 1)).length === 0);
}

/** Returns the pair that the evidence decides on, or undefined if it fits several databases or one without a standby. */
export const findChosenPair = ({ by, candidates }: DatabaseChoice): DatabaseDraft | undefined =>
  by !== 'nothing' && candidates.length === 1 ? candidates[0]?.pair : undefined;

/** Returns why a database was chosen, or undefined if that is no guess. */
export function describeGuess({ by }: DatabaseChoice, id: string): string | undefined {
  if (by === 'name') return `its database is ${id}, judging by the name`;
  return by === 'elimination' ? `its database is ${id}, the only one that no other service names` : undefined;
}

/** Returns the chosen database if it is the only candidate, and the variables of these services name it. */
export function findNamedDatabase(
  { by, candidates: [chosen, other] }: DatabaseChoice,
  services: readonly EcsService[],
  inventory: Inventory,
): Candidate | undefined {
  if (by !== 'variable' || chosen?.home === undefined || other !== undefined) return undefined;
  return listNamedDatabases(listVariables(services), 'home', inventory).includes(chosen.home) ? chosen : undefined;
}
