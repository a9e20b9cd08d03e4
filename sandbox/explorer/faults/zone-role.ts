import type { TrafficConfig } from '../../../core/base/config/schema.ts';
import { listZoneRoles } from '../../../core/base/config/zone-roles.ts';
import { listWriteRoles } from '../../world/accounts.ts';
import { ZONE_ROLE_FAULTS } from '../../world/zone-role.ts';
import type { Trouble } from '../stage.ts';

type ListRoles = (traffic: TrafficConfig) => readonly string[];

const failRoles = (how: keyof typeof ZONE_ROLE_FAULTS, listRoles: ListRoles): Trouble => ({
  fits: ({ traffic }) => listRoles(traffic).length > 0,
  begin: ({ world, app }) => {
    const repairs = listRoles(app.config.traffic).map((zoneRole) => ZONE_ROLE_FAULTS[how](world, zoneRole));
    return () => {
      for (const repair of repairs) repair();
    };
  },
});

/** No promote may depend on these, so their failure hinders nothing. */
const listUnneededRoles: ListRoles = (traffic) => (listWriteRoles(traffic).length > 0 ? [] : listZoneRoles(traffic));

const listNeededRoles: ListRoles = (traffic) =>
  listWriteRoles(traffic).length > 0 ? [...listZoneRoles(traffic), ...listWriteRoles(traffic)] : [];

export const ZONE_ROLE_TROUBLES: Readonly<Record<string, Trouble>> = {
  'zone-role:refused': failRoles('refused', listUnneededRoles),
  'zone-role:hangs': failRoles('hangs', listUnneededRoles),
  'zone-role:write-refused': { ...failRoles('refused', listWriteRoles), hinders: ['routing'] },
  'zone-role:both-refused': { ...failRoles('refused', listNeededRoles), hinders: ['routing'] },
  'zone-role:both-hang': { ...failRoles('hangs', listNeededRoles), hinders: ['routing'] },
};
