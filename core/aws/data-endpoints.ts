import { getShortRegionCode } from '../base/host-names.ts';

export type DataEndpointKind = 'database' | 'proxy' | 'cache';

/** Returns whether the host is a database, RDS Proxy or cache endpoint in `region`, or undefined if it is none of them. */
export function findDataEndpointKind(host: string, region: string): DataEndpointKind | undefined {
  const labels = host.split('.');
  if (/\.cache\.amazonaws\.com(\.cn)?$/.test(host))
    return labels.includes(getShortRegionCode(region)) ? 'cache' : undefined;
  if (!labels.includes(region) || !/\.rds\.([\w-]+\.)?amazonaws\.com(\.cn)?$/.test(host)) return undefined;
  return host.includes('.proxy-') ? 'proxy' : 'database';
}

/** Returns everything in a text that may be a host name, in lower case. */
export const listHostNames = (text: string): readonly string[] =>
  text
    .toLowerCase()
    .split(/[^\w.-]+/)
    .map((word) => word.replace(/\.$/, ''))
    .filter((word) => word.includes('.'));

export const ZONE_PER_REGION_ADVICE =
  'create one private hosted zone for each region, both with the same name. Associate each only with the VPC of its region, and point the name in it at the endpoint of that region';
