import { findDataEndpointKind, ZONE_PER_REGION_ADVICE } from '../../core/aws/data-endpoints.ts';
import { hasRegionCode } from '../../core/base/host-names.ts';
import type { AliasOrCname, Inventory } from './inventory.ts';
import { createLookup, indexBy } from './lookup.ts';
import { formatNameList } from './write/yaml.ts';

const findRecordsByName = createLookup<AliasOrCname>(({ name }) => name);

/** Returns whether another hosted zone has a record of the same name that points to the standby region. */
export const hasZonePerRegion = (
  { records, standby }: Inventory,
  { name, zoneId: homeZoneId }: AliasOrCname,
): boolean =>
  findRecordsByName(records.items, name).some(
    ({ zoneId, target }) =>
      zoneId !== homeZoneId && (findDataEndpointKind(target, standby.region) || hasRegionCode(target, standby.region)),
  );

/** Returns a note for each database, proxy or cache in home that has custom DNS names which Muster does not move. */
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
      : `Muster does not move ${formatNameList(names)}, which would send the standby to home's ${kind} ${endpoint} after a promote: ${ZONE_PER_REGION_ADVICE}. Or let a switch move the name (docs/guides/drivers.md#switches)`;
  });
}
