import { groupBy } from '../../core/base/group-by.ts';
import { findSide, listPublicRecords } from './chains.ts';
import type { Inventory } from './inventory.ts';
import { indexBy } from './lookup.ts';
import { formatNameList } from './write/yaml.ts';

/** Returns a note for each private zone with names that lead to home's load balancers or APIs. */
export function listPrivateNameNotes(inventory: Inventory): readonly string[] {
  const publicRecords = new Set(listPublicRecords(inventory));
  const privateRecords = inventory.records.items.filter((record) => !publicRecords.has(record));
  const findByTarget = indexBy(privateRecords, ({ target }) => target);
  const recordsToHome = new Set(privateRecords.filter(({ target }) => findSide(inventory, target) === 'home'));
  for (const { name } of recordsToHome) for (const record of findByTarget(name)) recordsToHome.add(record);
  return [...groupBy([...recordsToHome], ({ zoneId }) => zoneId)].map(([zoneId, records]) => {
    const names = formatNameList([...new Set(records.map(({ name }) => name))]);
    return `Muster does not move ${names}: the zone ${zoneId} is private, and Muster runs outside your VPCs, where it cannot check such a name. Give the application a name in a public zone, and make the private names CNAMEs to it (docs/guides/names.md#internal-applications)`;
  });
}
