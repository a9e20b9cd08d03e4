import type { ApplicationConfig } from '../../base/config/schema.ts';
import { SIDES } from '../../base/side.ts';
import { mayWorkUnrepaired } from '../../data/database-state.ts';
import { getRegionPlacement, isTargetOutdated, type Placement } from '../placement/placement.ts';
import { getPossibleUserAccess } from '../placement/user-access.ts';

/** Describes the faults that look like an outage, but need a repair and no move. Undefined while users fail. Pure. */
export function describeRepairs(placement: Placement, app: ApplicationConfig): string | undefined {
  const repairs = [...listDatabaseRepairs(placement), ...listTargetRepairs(placement, app)];
  if (repairs.length === 0) return undefined;
  const access = getPossibleUserAccess(placement);
  return access.known && access.value.canWrite !== 'all' ? undefined : repairs.join(' ');
}

function listDatabaseRepairs({ regions, write, writer }: Placement): readonly string[] {
  if (!writer?.known || !write?.known || !write.value.isAccepted) return [];
  const { region } = writer.value;
  const cluster = regions[region ?? '']?.cluster;
  return cluster?.known && mayWorkUnrepaired(cluster.value.status)
    ? [`The database in ${region} takes writes, but needs repair (${cluster.value.status}). Read its events in RDS.`]
    : [];
}

const listTargetRepairs = (placement: Placement, app: ApplicationConfig): readonly string[] =>
  SIDES.filter((side) => isTargetOutdated(placement, app[side]) || maySomeUsersReachNewName(placement, app[side])).map(
    (side) =>
      `\`traffic.${side}.target\` is out of date: that name no longer exists. Correct it in muster.yaml, and deploy Muster.`,
  );

/** Where both regions serve, only some users reach the new name. The public name then speaks for no region. */
function maySomeUsersReachNewName(placement: Placement, region: string): boolean {
  const { dns, users } = placement;
  const { frontDoor } = getRegionPlacement(placement, region);
  return (
    frontDoor.known && frontDoor.value.hasNoAddress === true && !users.known && dns.known && dns.value.length === 0
  );
}
