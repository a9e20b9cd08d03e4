import type { ApplicationConfig } from '../../base/config/schema.ts';
import { isWorkerService } from '../capacity/capacity-calls.ts';
import { getRegionPlacement, listWriteRegions, type Placement } from './placement.ts';

export type Workers = Pick<ApplicationConfig, 'services' | 'workers'>;

/** Returns those of the workers that are switched on in a region. Tasks that were told to stop do not count. */
export function listActiveWorkers(placement: Placement, region: string, { services, workers }: Workers): Workers {
  const regionPlacement = getRegionPlacement(placement, region);
  return {
    services: services.filter((service) => {
      const observed = regionPlacement.services[service.name];
      return isWorkerService(service) && observed?.known === true && observed.value.desired > 0;
    }),
    workers: workers.filter(({ name }) => {
      const observed = regionPlacement.workers[name];
      return observed?.known === true && observed.value.isEnabled;
    }),
  };
}

/** Returns the names of the workers that run in both regions, although writes belong in the standby alone. */
export function listWorkersLeftAtHome(placement: Placement, app: ApplicationConfig): readonly string[] {
  if (listWriteRegions(placement).join() !== app.standby) return [];
  const { services, workers } = listActiveWorkers(placement, app.home, listActiveWorkers(placement, app.standby, app));
  return [...services, ...workers].map(({ name }) => name);
}
