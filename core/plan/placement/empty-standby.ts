import type { ApplicationConfig } from '../../base/config/schema.ts';
import { isWorkerService } from '../capacity/capacity-calls.ts';
import { listLoadBalancedServices } from '../capacity/idle-services.ts';
import { getChecks } from '../health/checks.ts';
import { getRegionPlacement, type Placement } from './placement.ts';

/**
 * Returns whether a standby that idles at 0 runs no task that could serve a user, and shows no sign of one since that
 * time. False if a count is unknown. Pure.
 */
export function isStandbyEmpty(app: ApplicationConfig, placement: Placement, since: string): boolean {
  const { frontDoor, services } = getRegionPlacement(placement, app.standby);
  if (frontDoor.known && getChecks(frontDoor.value).ok > 0) return false;
  // With only workers in muster.yaml, something that Muster does not count may serve users.
  if (app.services.every(isWorkerService)) return false;
  const balanced = listLoadBalancedServices(app);
  return app.services
    .filter((service) => !isWorkerService(service) || balanced.includes(service))
    .every(({ idle, name }) => {
      const count = services[name];
      if (idle.desired > 0 || count?.known !== true || count.value.mayServeUnready) return false;
      return count.value.running === 0 && (count.value.lastRegisteredAt ?? '') < since;
    });
}
