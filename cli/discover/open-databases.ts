/** What the account shows about the two questions that `muster init` has on an application's database. */

import type { ApplicationDraft } from './application-draft.ts';
import { formatDatabaseName } from './database.ts';
import { listEcsServices } from './services.ts';
import { formatNameList } from './write/yaml.ts';

/**
 * Says who has the databases that a draft could choose from, if other applications have them all. The draft may still
 * use one of them, through an address that Muster cannot see.
 */
export function describeTakenDatabases(
  { database, databaseChoice }: ApplicationDraft,
  all: readonly ApplicationDraft[],
): string | undefined {
  if (database.kind !== 'not seen' || databaseChoice.by !== 'nothing') return undefined;
  if (database.candidates.length === 0 || databaseChoice.candidates.some(({ pair }) => !pair)) return undefined;

  const owned = database.candidates.flatMap((candidate) => {
    const owner = all.find(({ database: own }) => own.kind === 'known' && formatDatabaseName(own.value) === candidate);
    return owner === undefined ? [] : `${owner.name} has ${candidate}`;
  });
  return owned.length < database.candidates.length ? undefined : formatNameList(owned);
}

/** The cluster's writer endpoint, or its proxy's. A reader's or a custom one has a further word, as in `cluster-ro-ID`. */
const OWN_WRITER_PATTERN = /^[^.]+\.(cluster|proxy)-\w+\./;

/** Returns the value of `writesThrough` if the variables of every service name that writer endpoint, and not the other. */
export function findWriteEndpoint({
  databaseChoice,
  services,
  eks,
}: ApplicationDraft): 'cluster' | 'global' | undefined {
  const [chosen, otherDatabase] = databaseChoice.candidates;
  if (chosen?.home === undefined || otherDatabase !== undefined) return undefined;

  // Only the variables of ECS tasks can be seen.
  const ecsServices = listEcsServices(services.items, 'home');
  if (eks !== undefined || ecsServices.length < services.items.length) return undefined;

  const { id, home } = chosen;
  const classify = (host: string) => {
    if (host.startsWith(`${id.toLowerCase()}.global-`)) return 'global' as const;
    return OWN_WRITER_PATTERN.test(host) && home.addresses.includes(host) ? ('cluster' as const) : [];
  };
  const namedByService = ecsServices.map(({ variables = [] }) =>
    variables.flatMap(({ addresses }) => addresses.flatMap(classify)),
  );
  const [endpoint, other] = new Set(namedByService.flat());
  return other === undefined && namedByService.every((named) => named.length > 0) ? endpoint : undefined;
}
