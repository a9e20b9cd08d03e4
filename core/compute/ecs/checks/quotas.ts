import { ignoreAbsent, type ReadAws, type ReadinessCheck } from '../../../checks/check.ts';
import {
  checkVcpuQuota,
  combineRegionCounts,
  hasSameHomeAndAccount,
  type LoadReader,
  listAppsSharingQuotas,
  QUOTAS_CHECK,
  readQuota,
} from '../../checks.ts';
import { type EcsService, listEcsServices, type RegionalEcsService, readEcsService } from './services.ts';
import { readTaskDefinition } from './tasks.ts';

/** "Fargate On-Demand vCPU resource count" (Fargate service quotas; Service Quotas shows the code). */
const FARGATE_VCPU_QUOTA = { title: 'Fargate', ServiceCode: 'fargate', QuotaCode: 'L-3032A538' };
const CPU_UNITS_PER_VCPU = 1_024;

/**
 * Returns whether a service counts against the Fargate On-Demand quota. A service has either a launch type or capacity
 * providers (API reference, CreateService). If it has neither, or mixes On-Demand with Spot, all its tasks count.
 */
const mayUseFargateOnDemand = ({ launchType = 'FARGATE', capacityProviderStrategy: strategy }: EcsService): boolean =>
  strategy.length === 0
    ? launchType === 'FARGATE'
    : strategy.some(({ capacityProvider }) => capacityProvider === 'FARGATE');

/** Returns the vCPUs that one task uses of the Fargate On-Demand quota. */
async function readVcpusPerTask(read: ReadAws, service: RegionalEcsService): Promise<number> {
  if (!mayUseFargateOnDemand(await readEcsService(read, service))) return 0;
  return Number((await readTaskDefinition(read, service))?.cpu ?? 0) / CPU_UNITS_PER_VCPU;
}

export const ecsQuotasCheck: ReadinessCheck = {
  ...QUOTAS_CHECK,
  run: async (context) => {
    const services = listAppsSharingQuotas(context).flatMap((app) => listEcsServices(app, ['standby']));
    const pendingNeeds = services.map(async (service) => {
      const vcpusPerTask = await readVcpusPerTask(context.read, service);
      return {
        desired: vcpusPerTask * service.config.active.desired,
        max: vcpusPerTask * service.config.active.max,
      };
    });
    return checkVcpuQuota(context, FARGATE_VCPU_QUOTA, await Promise.all(pendingNeeds));
  },
};

export const ECS_LOAD_READER: LoadReader = {
  readDesiredCount: async (read, app, name) => {
    const services = listEcsServices(app).filter(({ config }) => config.name === name);
    const described = await Promise.all(services.map((service) => ignoreAbsent(readEcsService(read, service))));
    // Count a daemon service as 0, because its desired count cannot be set.
    return combineRegionCounts(
      app,
      described.map((service) => (service?.schedulingStrategy === 'DAEMON' ? 0 : (service?.desiredCount ?? 0))),
    );
  },
  readGrowthShareInQuota: async ({ app, fleet, read }, serviceName, getCount) => {
    const services = Object.entries(fleet).flatMap(([name, other]) =>
      (hasSameHomeAndAccount(app, other) ? listEcsServices(other, ['standby']) : []).map((regionalService) => {
        const { desired } = regionalService.config.active;
        return { regionalService, desired, growth: getCount(name, regionalService.config) - desired };
      }),
    );
    if (services.every(({ growth }) => growth === 0)) return 1;
    const requestedService = listEcsServices(app, ['standby']).find(({ config }) => config.name === serviceName);
    if (requestedService !== undefined && (await ignoreAbsent(readVcpusPerTask(read, requestedService))) === 0)
      return 1;
    const vcpusPerTask = await Promise.all(
      services.map(({ regionalService }) => ignoreAbsent(readVcpusPerTask(read, regionalService))),
    );
    const sumVcpus = (key: 'desired' | 'growth'): number =>
      services.reduce((total, service, index) => total + service[key] * (vcpusPerTask[index] ?? 0), 0);
    const spareVcpus = Math.max(0, (await readQuota(read, app.standby, FARGATE_VCPU_QUOTA)) - sumVcpus('desired'));
    return sumVcpus('growth') <= spareVcpus ? 1 : spareVcpus / sumVcpus('growth');
  },
};
