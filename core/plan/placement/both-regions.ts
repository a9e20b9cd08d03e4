import { isTargetInSourceRegion } from '../../aws/record-sets.ts';
import type { ApplicationConfig } from '../../base/config/schema.ts';
import { servesBoth } from '../../base/config/serves.ts';
import { hasZone } from '../../base/config/traffic-zone.ts';
import { known } from '../../base/observed.ts';
import type { Side } from '../../base/side.ts';
import { findRotationRules } from '../../traffic/kinds.ts';
import { formatStandbyOut } from '../../traffic/rotation.ts';
import type { SourceRegion } from '../capacity/load.ts';
import type { Placement } from './placement.ts';
import type { Topology } from './topology.ts';

/**
 * Where both regions serve, corrects the placement to show users in every region that is in rotation. DNS answers
 * depend on Muster's location or on weights, so they show only some users. `isPromoted` means that all record sets
 * point at the standby. Pure.
 */
export function withUsersInBothRegions(placement: Placement, app: ApplicationConfig, isPromoted: boolean): Placement {
  if (!servesBoth(app) || isPromoted) return placement;
  const { dns, isStandbyOut, regions, users } = placement;
  const doesNameAnswer = users.known && users.value.result === 'ok';
  const doesLoadBalancerAnswer = Object.values(regions).some(
    ({ frontDoor }) => frontDoor.known && frontDoor.value.result === 'ok',
  );
  // While the switch cannot be read, a failing region explains a failing name, and the other one may serve its users.
  const mayOneRegionFail =
    placement.trafficSwitchFailure !== undefined &&
    Object.values(regions).some(({ frontDoor }) => frontDoor.known && frontDoor.value.result !== 'ok');
  // Leave the placement unchanged if only the public name responds, as behind a CDN whose origins block Muster. Also
  // leave it if the name fails and resolves to neither region.
  if (doesNameAnswer ? !doesLoadBalancerAnswer : dns.known && dns.value.length === 0 && !mayOneRegionFail)
    return placement;
  const resolvedTo = dns.known ? dns.value : [];
  const userRegions = isStandbyOut && !resolvedTo.includes(app.standby) ? [app.home] : [app.home, app.standby];
  return { ...placement, dns: { ...known(userRegions), at: dns.at }, resolvedTo };
}

/**
 * Returns whether a promote has pointed home's record sets at the standby, or set home's dial to 0. Falls back to the
 * ledger if neither could be read.
 */
export function areRecordsPromoted(
  app: ApplicationConfig,
  { intendedRegion, isReplanning, recordSets, traffic, wereUsersPromoted }: Topology,
): boolean {
  if (traffic.known && traffic.value.dials !== undefined) return traffic.value.dials[app.home] === 0;
  return hasZone(app.traffic) && recordSets?.known === true
    ? !recordSets.value.some(({ target }) => isTargetInSourceRegion(target, app.traffic))
    : (wereUsersPromoted ?? (intendedRegion === app.standby || isReplanning === true));
}

/** Returns whether the standby is out of rotation. False if its routing setting could not be read. */
export const isStandbyOut = ({ isStandbyOut: pin }: Pick<Topology, 'isStandbyOut'>): boolean =>
  pin?.known === true && pin.value;

export const listStandbyOutWarnings = (app: ApplicationConfig, topology: Topology): readonly string[] =>
  isStandbyOut(topology)
    ? [`${formatStandbyOut(topology.application, app.standby)}. ${findRotationRules(app)?.promoteNotice}`]
    : [];

/**
 * Returns the task counts that the other region needs to take over from `side`. While both regions serve, that is the
 * sum of their counts. Counts that Muster has raised do not reflect the load, so they are not summed.
 */
export function getSourceLoad(app: ApplicationConfig, topology: Topology, side: Side): SourceRegion {
  const bySide = { home: topology.homeServices, standby: topology.standbyServices };
  const otherSide = side === 'home' ? 'standby' : 'home';
  const isShared = servesBoth(app) && !isStandbyOut(topology) && topology.rotationHistory?.hasRaisedCounts !== true;
  if (!isShared) return { region: app[side], services: bySide[side] };
  const services = bySide[side].map((observed, index) => {
    const other = bySide[otherSide][index];
    return observed.known && other?.known
      ? known({ ...observed.value, desired: observed.value.desired + other.value.desired })
      : observed;
  });
  return { region: app[side], services, otherRegion: app[otherSide] };
}

/**
 * Returns whether latency routing recently sent the resolvers to different regions. Other cases do not count: weighted
 * answers are random, a geolocation set may have no fallback, and a take-out sends every resolver home.
 */
export function hasResolverNearHome({ traffic }: ApplicationConfig, { earlier, rotationHistory }: Topology): boolean {
  const placements = earlier?.placements ?? [];
  const isByLatency = !('routing' in traffic) || (traffic.routing ?? 'latency') === 'latency';
  if (!isByLatency || rotationHistory?.wasTakenOut !== false || placements.some((seen) => seen.isStandbyOut))
    return false;
  return placements.some(({ resolvedTo }) => resolvedTo?.length === 2);
}
