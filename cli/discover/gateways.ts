import type { DnsTarget } from './discovered-app.ts';
import type { ApiGatewayDomain, RegionInventory } from './inventory.ts';
import { createLookup } from './lookup.ts';
import { type SearchResult, toKnownResult, toNotSeenResult } from './search-result.ts';

const findByHost = createLookup<ApiGatewayDomain>((gateway) => gateway.host);
const findByDomain = createLookup<ApiGatewayDomain>((gateway) => gateway.domain);

export const findGateway = ({ gatewayDomains }: RegionInventory, host: string): ApiGatewayDomain | undefined =>
  findByHost(gatewayDomains.items, host)[0];

/** Returns the same custom domain in the other region. API Gateway serves only the domains configured in its region. */
export function findCounterpartGateway(
  host: string,
  sourceInventory: RegionInventory,
  otherInventory: RegionInventory,
): SearchResult<DnsTarget> {
  const [counterpart] = findByDomain(
    otherInventory.gatewayDomains.items,
    findGateway(sourceInventory, host)?.domain ?? [],
  );
  return counterpart === undefined
    ? toNotSeenResult()
    : toKnownResult({ target: counterpart.host, zoneId: counterpart.zoneId });
}
