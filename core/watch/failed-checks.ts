import { areChecksMixed, getChecks } from '../plan/health/checks.ts';
import { getRegionPlacement, type Placement } from '../plan/placement/placement.ts';

/** The failed requests to the health endpoint on the users' path, in one observation. */
export interface FailedChecks {
  readonly at: string;
  readonly count: number;
  /** True if only a share of the requests failed, while others to the same address passed. */
  readonly isShare: boolean;
}

declare module '../events/events.ts' {
  interface EventData {
    /** The failed checks in the first observation of a watch run. Stored in a separate watch# stream. */
    'checks-failed': FailedChecks;
  }
}

/** Returns undefined if every check passed. Pure. */
export function findFailedChecks(placement: Placement, intendedRegion: string): FailedChecks | undefined {
  const { at, dns, users } = placement;
  const regions = dns.known && dns.value.length > 0 ? dns.value : [intendedRegion];
  const loadBalancerChecks = regions.flatMap((region) => {
    const { frontDoor } = getRegionPlacement(placement, region);
    return frontDoor.known ? [getChecks(frontDoor.value)] : [];
  });
  // Count a load balancer only if its results are mixed. One that fails every check may just block Muster, and a real
  // failure also shows at the users' address.
  const checks = [...(users.known ? [getChecks(users.value)] : []), ...loadBalancerChecks.filter(areChecksMixed)];
  const count = checks.reduce((sum, { ok, of }) => sum + of - ok, 0);
  return count === 0 ? undefined : { at, count, isShare: checks.some(areChecksMixed) };
}
