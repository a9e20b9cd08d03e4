import { areChecksMixed, getChecks } from '../../plan/checks.ts';
import { getRegionPlacement, type Placement } from '../../plan/placement.ts';

/** The requests for the health page that failed on the users' path, in one observation. */
export interface FailedChecks {
  readonly at: string;
  readonly count: number;
  /** Other requests to the same address passed at the same time. */
  readonly isShare: boolean;
}

declare module '../../engine/ledger.ts' {
  interface EventData {
    /** watch#, in a stream of its own: of the first observation of a run. */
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
  // A load balancer that fails every check may only be closed to Muster. The users' own address tells of it.
  const checks = [...(users.known ? [getChecks(users.value)] : []), ...loadBalancerChecks.filter(areChecksMixed)];
  const count = checks.reduce((sum, { ok, of }) => sum + of - ok, 0);
  return count === 0 ? undefined : { at, count, isShare: checks.some(areChecksMixed) };
}
