import type { ApplicationConfig } from '../base/config/schema.ts';
import { hasZone } from '../base/config/traffic-zone.ts';
import { coversHost, listRecordNames } from './alias.ts';

export const isRefusalStatus = (status: number): boolean => status === 401 || status === 403;

/** Returns whether a CDN or an accelerator may stand between users and the load balancers. */
export function hasFront({ traffic, verify }: Pick<ApplicationConfig, 'traffic' | 'verify'>): boolean {
  const ownNames = [...listRecordNames(traffic), traffic.home.target, traffic.standby.target];
  return !hasZone(traffic) || !ownNames.some((name) => coversHost(name, new URL(verify.healthUrl).hostname));
}

/**
 * Returns whether a response came from a cache. RFC 9111 defines `Age`, CloudFront and Fastly set `X-Cache`, and
 * Cloudflare sets `CF-Cache-Status`.
 */
export const isCached = (headers: Readonly<Record<string, string>>): boolean =>
  Number(headers['age']) > 0 || /hit|stale/i.test(`${headers['x-cache']} ${headers['cf-cache-status']}`);
