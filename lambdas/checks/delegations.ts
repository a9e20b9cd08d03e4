import type { Resolver } from 'node:dns/promises';
import { normalizeHostName } from '../../core/aws/alias.ts';
import type { Delegation } from '../../core/checks/check.ts';
import { queryDns } from '../aws/query-dns.ts';
import { resolveAddresses } from '../aws/web.ts';

/** Returns the first answer of any resolver, or an empty list if none has one. */
export const queryAnyResolver = <T>(
  resolvers: readonly string[],
  timeout_ms: number,
  query: (dns: Resolver) => Promise<readonly T[]>,
): Promise<readonly T[]> =>
  Promise.any(resolvers.map((address) => queryDns(address, timeout_ms, query))).catch(() => []);

/** Returns the name servers of a name and its parents, nearest first. Omits names without an answer. Never rejects. */
export async function findDelegations(
  name: string,
  resolvers: readonly string[],
  timeout_ms = 3_000,
): Promise<readonly Delegation[]> {
  const labels = name
    .toLowerCase()
    .replace(/^\*\.|\.$/g, '')
    .split('.');
  const zones = labels.slice(0, -1).map((_, index) => labels.slice(index).join('.'));
  const delegations = await Promise.all(
    zones.map(async (zone): Promise<Delegation> => {
      const servers = await queryAnyResolver(resolvers, timeout_ms, (dns) => dns.resolveNs(zone));
      return { zone, servers: servers.map(normalizeHostName).toSorted() };
    }),
  );
  return delegations.filter(({ servers }) => servers.length > 0);
}

/** Returns true if a resolver has an address for the host, false if all answer that it has none, and otherwise undefined. */
export async function isInPublicDns(
  host: string,
  resolvers: readonly string[],
  timeout_ms = 3_000,
): Promise<boolean | undefined> {
  const answers = await Promise.all(
    resolvers.map((resolver) => resolveAddresses(resolver, host, timeout_ms).catch(() => undefined)),
  );
  if (answers.some((addresses) => addresses !== undefined && addresses.length > 0)) return true;
  return answers.includes(undefined) ? undefined : false;
}
