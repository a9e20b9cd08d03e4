import { type ReadAws, type ReadinessCheck, unlessAbsent } from '../../../checks/check.ts';
import {
  checkVcpuQuota,
  isMovingWith,
  type LoadReader,
  listAppsSharingQuotas,
  QUOTAS_CHECK,
  readQuota,
} from '../../checks.ts';
import { listEcsServices, type RegionalService, readEcsService } from './services.ts';
import { readTaskDefinition } from './tasks.ts';

/** "Fargate On-Demand vCPU resource count" (Fargate service quotas; Service Quotas shows the code). */
const FARGATE_VCPUS = { title: 'Fargate', ServiceCode: 'fargate', QuotaCode: 'L-3032A538' };
const CPU_UNITS_PER_VCPU = 1_024;

const readVcpus = async (read: ReadAws, regional: RegionalService): Promise<number> =>
  Number((await readTaskDefinition(read, regional))?.cpu ?? 0) / CPU_UNITS_PER_VCPU;

export const quotas: ReadinessCheck = {
  ...QUOTAS_CHECK,
  run: async (context) => {
    const services = listAppsSharingQuotas(context).flatMap((app) => listEcsServices(app, ['standby']));
    const vcpuNeeds = services.map(async (regional) => {
      const vcpus = await readVcpus(context.read, regional);
      return { desired: vcpus * regional.config.active.desired, max: vcpus * regional.config.active.max };
    });
    return checkVcpuQuota(context, FARGATE_VCPUS, await Promise.all(vcpuNeeds));
  },
};

export const ECS_LOAD: LoadReader = {
  readCount: async (read, app, name) => {
    const sides = listEcsServices(app).filter(({ config }) => config.name === name);
    const found = await Promise.all(sides.map((regional) => unlessAbsent(readEcsService(read, regional))));
    // A daemon takes no count.
    return Math.max(
      ...found.map((service) => (service?.schedulingStrategy === 'DAEMON' ? 0 : (service?.desiredCount ?? 0))),
    );
  },
  readShare: async ({ app, fleet, read }, getCount) => {
    const services = Object.entries(fleet).flatMap(([name, other]) =>
      (isMovingWith(app, other) ? listEcsServices(other, ['standby']) : []).map((regional) => {
        const { desired } = regional.config.active;
        return { regional, desired, growth: getCount(name, regional.config) - desired };
      }),
    );
    if (services.every(({ growth }) => growth === 0)) return 1;
    const vcpus = await Promise.all(services.map(({ regional }) => unlessAbsent(readVcpus(read, regional))));
    const sum = (key: 'desired' | 'growth'): number =>
      services.reduce((total, service, index) => total + service[key] * (vcpus[index] ?? 0), 0);
    const spareVcpus = Math.max(0, (await readQuota(read, app.standby, FARGATE_VCPUS)) - sum('desired'));
    return sum('growth') <= spareVcpus ? 1 : spareVcpus / sum('growth');
  },
};
