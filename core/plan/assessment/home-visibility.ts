import type { ApplicationConfig } from '../../base/config/schema.ts';
import { isClosed } from '../health/closed.ts';
import { addSeconds, getReplicationLag, hasReplicatedWriteAfter, MAX_METRIC_AGE_S } from '../loss.ts';
import {
  areRegionApisSilent,
  getRegionPlacement,
  hasRegionAnswered,
  isRegionLost,
  type Placement,
} from '../placement/placement.ts';
import type { Topology } from '../placement/topology.ts';

/**
 * Returns whether home counts as lost although no probe could reach its application: its load balancer is closed to
 * Muster, and users are sent to neither region, for example to an error page.
 */
export function isHomeOutOfSight({ home }: ApplicationConfig, placement: Placement): boolean {
  if (!(home in placement.regions) || !isRegionLost(placement, home)) return false;
  const { dns } = placement;
  const { frontDoor } = getRegionPlacement(placement, home);
  return !frontDoor.known && isClosed(frontDoor) && dns.known && dns.value.length === 0;
}

/** Returns whether a home that counts as lost has only gone out of sight, so that users may return at any time. Pure. */
export const isHomeOnlyHidden = (app: ApplicationConfig, placement: Placement, topology: Topology): boolean =>
  isHomeOutOfSight(app, placement) && (hasOutlivedItsApis(app, topology) || isStillReplicating(topology));

/** Returns whether home's application answered when Muster last saw it, although the APIs were already silent. */
function hasOutlivedItsApis(app: ApplicationConfig, { earlier }: Topology): boolean {
  const lastSeen = earlier?.placements?.findLast((seen) => app.home in seen.regions && !isHomeOutOfSight(app, seen));
  return lastSeen !== undefined && hasRegionAnswered(lastSeen, app.home) && areRegionApisSilent(lastSeen, app.home);
}

/** Returns whether the standby has recently received data that home wrote while it counted as lost. */
const isStillReplicating = ({ at, database, since }: Topology): boolean =>
  [since?.homeLost ?? at, addSeconds(at, -MAX_METRIC_AGE_S)].every((instant) =>
    hasReplicatedWriteAfter(instant, getReplicationLag(database), at),
  );
