import { findDataEndpointKind, ZONE_PER_REGION_ADVICE } from '../../core/aws/data-endpoints.ts';
import { hasRegionCode } from '../../core/base/host-names.ts';
import type { Inventory } from './inventory.ts';
import { indexBy } from './lookup.ts';
import { formatNameList } from './yaml.ts';

/** Returns a note for each database, proxy or cache of home that has names of the team's own, in any zone. */
export function listDataNameNotes({ records, home, standby }: Inventory): readonly string[] {
  const findByTarget = indexBy(records.items, ({ target }) => target);
  const findByName = indexBy(records.items, ({ name }) => name);
  const hasZonePerRegion = (name: string, homeZoneId: string): boolean =>
    findByName(name).some(
      ({ zoneId, target }) =>
        zoneId !== homeZoneId &&
        (findDataEndpointKind(target, standby.region) || hasRegionCode(target, standby.region)),
    );
  return [...new Set(records.items.map(({ target }) => target))].flatMap((endpoint) => {
    const kind = findDataEndpointKind(endpoint, home.region);
    if (kind === undefined) return [];
    const hosts = new Set([endpoint]);
    for (const host of hosts)
      for (const { name, zoneId } of findByTarget(host)) if (!hasZonePerRegion(name, zoneId)) hosts.add(name);
    const names = [...hosts].slice(1).filter((name) => !hasRegionCode(name, home.region));
    return names.length === 0
      ? []
      : `Muster does not move ${formatNameList(names)}, which would lead the standby to home's ${kind} ${endpoint} after a promote: ${ZONE_PER_REGION_ADVICE}`;
  });
}
