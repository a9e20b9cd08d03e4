import { mayShareUsers } from '../../aws/record-sets.ts';
import type { ApplicationConfig } from '../../base/config/schema.ts';
import { formatCount } from '../../base/units.ts';
import { getComputeRules } from '../../compute/kinds.ts';
import { getChecks } from '../health/checks.ts';
import { getRegionPlacement, type Placement } from '../placement/placement.ts';
import { getUserAccess } from '../placement/user-access.ts';
import { isWorkerService } from './capacity-calls.ts';

const MAX_NAMED_SERVICES = 3;

/**
 * Says which services run below `active.min` while the standby has all users, as after a failover by Route 53 alone.
 * Returns undefined if none does, or if no user is served anyway. Pure.
 */
export function describeIdleStandby(placement: Placement, app: ApplicationConfig): string | undefined {
  const access = getUserAccess(placement);
  if (!areAllUsersInStandby(placement, app) || (access.known && access.value.canWrite === 'none')) return undefined;
  const [first, ...others] = app.services.flatMap((service) => {
    const count = getRegionPlacement(placement, app.standby).services[service.name];
    return !isWorkerService(service) && count?.known && count.value.running < service.active.min
      ? {
          name: service.name,
          running: count.value.running,
          needed: service.active.desired,
          noun: getComputeRules(service).countNoun,
        }
      : [];
  });
  if (first === undefined) return undefined;
  const othersText =
    others.length < MAX_NAMED_SERVICES
      ? others.map(({ name, running, needed }) => `, and ${running} of ${needed} for ${name}`).join('')
      : `, and too few for ${others.length} other services`;
  return `${app.standby} runs ${first.running} of the ${formatCount(first.needed, first.noun)} that ${first.name} needs${othersText}.`;
}

function areAllUsersInStandby(placement: Placement, { home, standby, traffic }: ApplicationConfig): boolean {
  const { dns, resolvedTo } = placement;
  if (!dns.known || (resolvedTo ?? dns.value).join() !== standby) return false;
  if (resolvedTo === undefined && !mayShareUsers(traffic)) return true;
  // Records that share users may lead all of Muster's resolvers to the standby, while a working home keeps its users.
  const { frontDoor } = getRegionPlacement(placement, home);
  return frontDoor.known && getChecks(frontDoor.value).ok === 0;
}
