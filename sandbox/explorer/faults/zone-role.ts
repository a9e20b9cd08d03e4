import { listZoneRoles } from '../../../core/base/config/zone-roles.ts';
import { ZONE_ROLE_FAULTS } from '../../world/zone-role.ts';
import type { Trouble } from '../stage.ts';

/** The trouble hinders nothing, because no promote may depend on a zone's role. */
const failZoneRoles = (how: keyof typeof ZONE_ROLE_FAULTS): Trouble => ({
  fits: ({ traffic }) => listZoneRoles(traffic).length > 0,
  begin: ({ world, app }) => {
    const repairs = listZoneRoles(app.config.traffic).map((zoneRole) => ZONE_ROLE_FAULTS[how](world, zoneRole));
    return () => {
      for (const repair of repairs) repair();
    };
  },
});

export const ZONE_ROLE_TROUBLES: Readonly<Record<string, Trouble>> = {
  'zone-role:refused': failZoneRoles('refused'),
  'zone-role:hangs': failZoneRoles('hangs'),
};
