import type { ApplicationConfig } from '../base/config/schema.ts';
import { hasZone } from '../base/config/traffic-zone.ts';
import { coversHost, listRecordNames } from './alias.ts';

/**
 * Returns whether a CDN or an accelerator may stand between users and the load balancers. Another DNS provider may
 * put its proxy there at any time.
 */
export function hasFront({ traffic, verify }: Pick<ApplicationConfig, 'traffic' | 'verify'>): boolean {
  const ownNames = [...listRecordNames(traffic), traffic.home.target, traffic.standby.target];
  return !hasZone(traffic) || !ownNames.some((name) => coversHost(name, new URL(verify.healthUrl).hostname));
}
