import type { ServiceCount, TrafficObserved } from '../../aws/topology.ts';
import type { ApplicationConfig } from '../../base/config/schema.ts';
import { known, type Observed, unknown } from '../../base/observed.ts';
import { SIDES } from '../../base/side.ts';
import { hasActiveCounts } from '../../data/dispute.ts';
import { getRegionPlacement, listStraySwitches, type Placement } from './placement.ts';

interface StandbyUse {
  readonly traffic: Observed<TrafficObserved>;
  readonly standbyServices: readonly Observed<ServiceCount>[];
}

/** Returns a placement's routing and the standby's counts, in the form that the checks of a plan take. */
export function toStandbyUse(placement: Placement, app: ApplicationConfig): StandbyUse {
  const { dns } = placement;
  const { services } = getRegionPlacement(placement, app.standby);
  const sides = SIDES.filter((side) => dns.known && dns.value.includes(app[side]));
  return {
    traffic: dns.known ? known({ answer: sides.length > 1 ? 'mixed' : (sides[0] ?? 'neither'), addresses: [] }) : dns,
    standbyServices: app.services.map(({ name }) => services[name] ?? unknown('not queried')),
  };
}

/** Returns whether the standby has a writer, and also users or raised counts. */
export function isStandbyWriterUsed(placement: Placement, app: ApplicationConfig): boolean {
  const { dns, writer } = placement;
  if (writer?.known !== true || writer.value.region !== app.standby) return false;
  return (
    (dns.known && dns.value.includes(app.standby)) || hasActiveCounts(app, toStandbyUse(placement, app).standbyServices)
  );
}

/** Returns whether the standby has any writer, all users, the switches and its active counts, and its listener is open. */
export function isAllInStandby(placement: Placement, app: ApplicationConfig): boolean {
  const { dns } = placement;
  const { services, showsPage } = getRegionPlacement(placement, app.standby);
  const hasCounts = app.services.every(({ name, active }) => {
    const count = services[name];
    return count?.known === true && count.value.desired >= active.desired;
  });
  const isRouted = dns.known && dns.value.join() === app.standby && listStraySwitches(placement).length === 0;
  const hasWriter = placement.writer === undefined || isStandbyWriterUsed(placement, app);
  return hasWriter && hasCounts && isRouted && !(showsPage?.known && showsPage.value);
}
