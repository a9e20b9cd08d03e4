import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import type { Side } from '../../../core/base/side.ts';

/** The faults found through a region's own load balancer. The test write is skipped if the health endpoint fails. */
export interface RegionFaults {
  readonly health?: string | undefined;
  readonly write?: string | undefined;
}

export interface BothRegionsVerdict {
  readonly fault?: string;
  readonly uncheckedPart?: string;
}

/**
 * Evaluates each region separately after a failback that leaves both serving, because DNS may route Muster's requests
 * to only one. Pure.
 */
export function evaluateBothRegions(
  regions: Pick<ApplicationConfig, Side>,
  { home, standby }: Readonly<Record<Side, RegionFaults>>,
): BothRegionsVerdict {
  // If both regions fail, assume that their load balancers block Muster, since the same requests pass under the public
  // name.
  const commonFault = (home.health && standby.health) ?? (home.write && standby.write);
  if (commonFault !== undefined) return { uncheckedPart: `each region by itself (${commonFault})` };
  const homeFault = home.health ?? home.write;
  if (homeFault !== undefined) return { fault: `users in ${regions.home} are not served: ${homeFault}` };
  if (standby.write !== undefined) return { fault: `users in ${regions.standby} cannot write: ${standby.write}` };
  // A failing standby is not a fault. It may be the reason for the failback, and its health check keeps users away.
  return standby.health === undefined
    ? {}
    : { uncheckedPart: `whether all users have left the failing ${regions.standby} (${standby.health})` };
}
