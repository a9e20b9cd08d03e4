import type { DnsTarget } from './front.ts';
import type { Gateway, RegionInventory } from './inventory.ts';
import { createLookup } from './lookup.ts';
import { type SearchResult, toKnownResult, undetermined } from './search-result.ts';

const findByHost = createLookup<Gateway>((gateway) => gateway.host);
const findByDomain = createLookup<Gateway>((gateway) => gateway.domain);

export const findGateway = ({ gateways }: RegionInventory, host: string): Gateway | undefined =>
  findByHost(gateways.items, host)[0];

/** Returns the same custom domain in the other region. API Gateway answers only for names that it has there. */
export function findCounterpartGateway(
  host: string,
  sourceRegion: RegionInventory,
  otherRegion: RegionInventory,
): SearchResult<DnsTarget> {
  const [other] = findByDomain(otherRegion.gateways.items, findGateway(sourceRegion, host)?.domain ?? []);
  return other === undefined ? undetermined() : toKnownResult({ target: other.host, zoneId: other.zoneId });
}
