import type { TrafficObserved } from '../aws/topology.ts';
import { known, type Observed, unknown } from '../base/observed.ts';
import { getSide, SIDES, type Side } from '../base/side.ts';
import { findUnhealthyRegion, leadsOnlyTo, type SwitchObserved } from '../drivers/switch-state.ts';

/**
 * Returns the sides that users actually reach: the healthy ones among those that the switch routes to, or else any
 * healthy one. If none is healthy, each user reaches the nearest region (Global Accelerator Developer Guide, "How
 * failover works for unhealthy endpoints").
 */
function listReachedSides(observation: SwitchObserved, regions: Readonly<Record<Side, string>>): readonly Side[] {
  const openSides = observation.leadsTo.map((region) => getSide(regions, region));
  const failsOver = observation.unhealthy !== undefined || (observation.dials !== undefined && openSides.length === 0);
  if (!failsOver) return openSides;
  const healthySides = SIDES.filter((side) => findUnhealthyRegion(observation, regions[side]) === undefined);
  return healthySides.length === 0 ? SIDES : healthySides;
}

/**
 * Returns where users are, by combining the application's region header with the switch's setting. The header alone is
 * not enough: Muster probes from the standby, so the standby responds whenever both regions are open. The setting alone
 * is not enough either, because the system behind the switch may fail over by itself. An accelerator also reports
 * endpoint health, so it suffices if muster.yaml names no header.
 */
export function combineWithSwitch(
  header: Observed<TrafficObserved>,
  observation: Observed<SwitchObserved>,
  regions: Readonly<Record<Side, string>>,
  expectsHeader = true,
): Observed<TrafficObserved> {
  const addresses = header.known ? header.value.addresses : [];
  const sides = observation.known ? listReachedSides(observation.value, regions) : [];
  const [side] = sides;
  if (sides.length > 1) return known({ answer: 'mixed', addresses });
  const isAsSet = observation.known && side !== undefined && leadsOnlyTo(observation.value, regions[side]);
  if (header.known && header.value.answer !== 'neither' && !header.value.isPartlyElsewhere) {
    if (!observation.known) return known({ ...header.value, isIncomplete: true });
    return header.value.answer === side && isAsSet ? header : known({ ...header.value, isAgainstSwitch: true });
  }
  if (!observation.known)
    return unknown(
      `no answer names a region, and the traffic switch cannot be read (${observation.why})`,
      observation.code,
    );
  // The switch proves nothing if the public name does not resolve, or resolves directly to a load balancer.
  const isSwitchEnough = !expectsHeader && header.known && !header.value.isPartlyElsewhere && addresses.length > 0;
  return known(
    side === undefined
      ? { answer: 'neither', addresses }
      : {
          answer: side,
          addresses,
          ...(!isSwitchEnough && { isIncomplete: true }),
          ...(!isAsSet && { isAgainstSwitch: true }),
        },
  );
}
