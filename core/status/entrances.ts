import type { TrafficObserved } from '../aws/topology.ts';
import { listEntranceNames, listFurtherEntrances } from '../base/config/entrances.ts';
import type { ApplicationConfig } from '../base/config/schema.ts';
import type { WatchFindings } from '../plan/assessment/watch-findings.ts';
import { isEntranceWatched } from '../plan/health/entrance-health.ts';
import { listNamesLeftAtHome } from '../plan/placement/main-dns.ts';
import type { Placement } from '../plan/placement/placement.ts';
import type { TrafficStatus } from './data.ts';

export function buildEntranceStatus(
  placement: Placement,
  app: ApplicationConfig,
  { entrances }: WatchFindings,
): Pick<TrafficStatus, 'leftAtHome' | 'notWatched' | 'unresolved'> {
  const notWatched = listFurtherEntrances(app.traffic).flatMap(({ record }) =>
    isEntranceWatched(entrances, record) ? [] : record,
  );
  const leftAtHome = listNamesLeftAtHome(placement, app.standby);
  const unresolved = placement.entrances?.unresolvedNames ?? [];
  return {
    ...(unresolved.length > 0 && { unresolved }),
    ...(notWatched.length > 0 && { notWatched }),
    ...(leftAtHome.length > 0 && { leftAtHome }),
  };
}

export const locateFurtherNames = (
  { namesAtHome, namesAtStandby = [] }: NonNullable<TrafficObserved['entrances']>,
  { home, standby, traffic }: ApplicationConfig,
): NonNullable<TrafficStatus['entrances']>['further'] =>
  listEntranceNames(traffic).map((name) => ({
    name,
    regions: [...(namesAtHome.includes(name) ? [home] : []), ...(namesAtStandby.includes(name) ? [standby] : [])],
  }));
