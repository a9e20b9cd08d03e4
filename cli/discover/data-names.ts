import { findDataEndpointKind, ZONE_PER_REGION_ADVICE } from '../../core/aws/data-endpoints.ts';
import { hasRegionCode } from '../../core/base/host-names.ts';
import type { AliasOrCname, Inventory } from './inventory.ts';
import { createLookup, indexBy } from './lookup.ts';
import { formatNameList } from './yaml.ts';

const findRecordsByName = createLookup<AliasOrCname>(({ name }) => name);

/** Returns whether another zone leads the same name to the standby. */
export const hasZonePerRegion = (
  { records, standby }: Inventory,
  { name, zoneId: homeZoneId }: AliasOrCname,
): boolean =>
  findRecordsByName(records.items, name).some(
    ({ zoneId, target }) =>
      zoneId !== homeZoneId && (findDataEndpointKind(target, standby.region) || hasRegionCode(target, standby.region)),
  );

/** Returns a note for each database, proxy or cache of home that has names of the team's own, in any zone. */
export function listDataNameNotes(inventory: Inventory, switchedNames: readonly string[] = []): readonly string[] {
  const { records, home } = inventory;
  const findByTarget = indexBy(records.items, ({ target }) => target);
  return [...new Set(records.items.map(({ target }) => target))].flatMap((endpoint) => {
    const kind = findDataEndpointKind(endpoint, home.region);
    if (kind === undefined) return [];
    const hosts = new Set([endpoint]);
    for (const host of hosts)
      for (const record of findByTarget(host))
        if (!hasZonePerRegion(inventory, record) && !switchedNames.includes(record.name)) hosts.add(record.name);
    const names = [...hosts].slice(1).filter((name) => !hasRegionCode(name, home.region));
    return names.length === 0
      ? []
      : `Muster does not move ${formatNameList(names)}, which would lead the standby to home's ${kind} ${endpoint} after a promote: ${ZONE_PER_REGION_ADVICE}. Or let a switch move the name (docs/guides/drivers.md#switches)`;
  });
}
