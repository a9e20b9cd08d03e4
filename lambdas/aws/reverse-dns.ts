import { startWaitBudget, withWaitBudget } from '../base/wait-budget.ts';
import { queryDns } from './query-dns.ts';

const QUERY_TIMEOUT_MS = 1_000;
/** How long the first resolver may take before the others are queried too. */
const HEAD_START_MS = 250;
const MAX_CACHED_ADDRESSES = 4_096;
/** The reverse name of a public address of EC2. In us-east-1, it has `compute-1` instead of the region. */
const EC2_HOST_PATTERN = /^ec2-[\d-]+\.(?:compute-1|([a-z0-9-]+)\.compute)\.amazonaws\.com\.?$/;

/** The open and the successful lookups, by address. An address in use keeps its region, so no entry expires. */
const lookups = new Map<string, Promise<string | undefined>>();

/** Returns the region of the IPv4 addresses of one DNS answer, or undefined if no resolver shows it. Never rejects. */
export async function findAddressRegion(
  addresses: readonly string[],
  resolvers: readonly string[],
): Promise<string | undefined> {
  const address = addresses.find((one) => lookups.has(one)) ?? addresses[0];
  if (address === undefined) return undefined;
  if (lookups.size >= MAX_CACHED_ADDRESSES) lookups.clear();
  const lookup = lookups.get(address) ?? queryAddressRegion(address, resolvers, QUERY_TIMEOUT_MS);
  lookups.set(address, lookup);
  const region = await lookup;
  if (region === undefined) lookups.delete(address);
  return region;
}

/** Returns the region in an IPv4 address's reverse DNS name, without the cache. Never rejects. */
export async function queryAddressRegion(
  address: string,
  resolvers: readonly string[],
  timeout_ms: number,
): Promise<string | undefined> {
  const name = `${address.split('.').toReversed().join('.')}.in-addr.arpa`;
  const query = async (resolver: string): Promise<string> => {
    const hosts = await queryDns(resolver, timeout_ms, (dns) => dns.resolvePtr(name));
    const match = hosts.map((host) => EC2_HOST_PATTERN.exec(host.toLowerCase())).find((one) => one !== null);
    if (match === undefined) throw new Error(`${name} names no region`);
    return match[1] ?? 'us-east-1';
  };
  const findFirst = (queries: readonly Promise<string>[]): Promise<string | undefined> =>
    Promise.any(queries).catch(() => undefined);
  const firstQueries = resolvers.slice(0, 1).map(query);
  const region = await withWaitBudget(startWaitBudget(HEAD_START_MS), findFirst(firstQueries), undefined);
  return region ?? findFirst([...firstQueries, ...resolvers.slice(1).map(query)]);
}
