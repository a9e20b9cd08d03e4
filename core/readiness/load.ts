import type { ApplicationLoad, ServiceLoad } from '../aws/load.ts';
import type { ApplicationConfig, Config, ServiceConfig } from '../base/config/schema.ts';
import { getStandbyCheckId, servesBoth } from '../base/config/serves.ts';
import { hasDials } from '../base/config/traffic-zone.ts';
import { type ReadAws, type ReadinessCheck, warn } from '../checks/check.ts';
import { type LoadReader, QUOTAS_CHECK, SCALING_CHECK } from '../compute/checks.ts';
import { EC2_LOAD_READER } from '../compute/ec2/checks.ts';
import { ECS_LOAD_READER } from '../compute/ecs/checks/quotas.ts';
import { EKS_LOAD_READER } from '../compute/eks/checks.ts';
import { FUNCTION_LOAD_READER } from '../compute/function/checks.ts';
import { LAMBDA_LOAD_READER } from '../compute/lambda/checks.ts';
import { findServiceGrowth, formatServiceGrowth, type ServiceGrowth } from '../plan/capacity/load.ts';
import { readEndpointGroup } from '../traffic/accelerator/checks.ts';
import { readStandbyCheck } from './checks/both-regions.ts';

const LOAD_READERS: Readonly<Record<ServiceConfig['kind'], LoadReader>> = {
  ecs: ECS_LOAD_READER,
  ec2: EC2_LOAD_READER,
  eks: EKS_LOAD_READER,
  lambda: LAMBDA_LOAD_READER,
  function: FUNCTION_LOAD_READER,
};
const MAX_SAMPLES = 24;

type GetAwsReader = (app: ApplicationConfig) => Promise<ReadAws>;

/**
 * Samples each service's desired count, and returns the updated history with the share of the service's growth that
 * fits the standby's quota. Never rejects.
 */
export async function sampleFleetLoad(
  fleet: Config['applications'],
  previousLoads: readonly ApplicationLoad[],
  getReader: GetAwsReader,
  now: string,
  /** For an application that both regions serve: returns whether Muster has scaled one region to the capacity of both. */
  hasRaisedCounts: (application: string, app: ApplicationConfig) => Promise<boolean> = async () => false,
): Promise<readonly ApplicationLoad[]> {
  const loadLists = await Promise.all(
    Object.entries(fleet).map(async ([application, app]): Promise<readonly ApplicationLoad[]> => {
      if (!app.followLoad || app.services.length === 0) return [];
      const previousLoad = previousLoads.find((load) => load.application === application);
      const read = await getReader(app);
      if (await isSumMisleading(app, read, () => hasRaisedCounts(application, app)))
        return previousLoad === undefined ? [] : [previousLoad];

      const countPromises = app.services.map((service) =>
        LOAD_READERS[service.kind].readDesiredCount(read, app, service.name),
      );
      const counts = await Promise.all(countPromises).catch(() => undefined);
      // Keep the previous samples if a read fails, because the unreachable region may be the one that had the load.
      if (counts === undefined) return previousLoad === undefined ? [] : [previousLoad];

      // Readiness also runs after a change. The runs of one hour make one sample, so that 24 of them cover a day.
      const isSameHour = previousLoad?.at.slice(0, 13) === now.slice(0, 13);
      const services = app.services.map(({ name }, index): ServiceLoad => {
        const previous = previousLoad?.services.find(({ service }) => service === name);
        const samples = [...(previous?.counts ?? [])];
        samples.push(Math.max(counts[index] ?? 0, (isSameHour ? samples.pop() : 0) ?? 0));
        return { ...previous, service: name, counts: samples.slice(-MAX_SAMPLES) };
      });
      return [{ application, at: now, services }];
    }),
  );

  const loads = loadLists.flat();
  return Promise.all(loads.map((load) => addQuotaShares(load, fleet, loads, getReader)));
}

/**
 * Returns whether adding up two serving regions' counts would count the load twice. That happens while one region is
 * out of rotation, or still has extra capacity during `bake_minutes`.
 */
async function isSumMisleading(
  app: ApplicationConfig,
  read: ReadAws,
  hasRaisedCounts: () => Promise<boolean>,
): Promise<boolean> {
  if (!servesBoth(app)) return false;
  const isOut = hasDials(app.traffic)
    ? readEndpointGroup(read, app.traffic, 'standby').then(
        ({ EndpointGroup }) => EndpointGroup.TrafficDialPercentage === 0,
      )
    : readStandbyCheck(read, getStandbyCheckId(app) ?? '').then(({ Disabled, Inverted }) => Disabled && Inverted);
  return (await Promise.all([isOut.catch(() => false), hasRaisedCounts().catch(() => true)])).includes(true);
}

const findServiceLoad = (
  loads: readonly ApplicationLoad[],
  appName: string,
  service: string,
): ServiceLoad | undefined =>
  loads.find(({ application }) => application === appName)?.services.find((load) => load.service === service);

/**
 * Adds the share of each service's growth that fits the quota. Services with the same home and quota get the same
 * share, so that one cannot starve another.
 */
async function addQuotaShares(
  load: ApplicationLoad,
  fleet: Config['applications'],
  loads: readonly ApplicationLoad[],
  getReader: GetAwsReader,
): Promise<ApplicationLoad> {
  const app = fleet[load.application];
  if (app === undefined) return load;
  const getWantedCount = (appName: string, service: ServiceConfig): number =>
    findServiceGrowth(service, { counts: findServiceLoad(loads, appName, service.name)?.counts ?? [] })?.count ??
    service.active.desired;
  const context = { app, fleet, read: await getReader(app) };
  const servicePromises = load.services.map(
    async ({ share: previousShare = 1, ...serviceLoad }): Promise<ServiceLoad> => {
      const kind = app.services.find(({ name }) => name === serviceLoad.service)?.kind;
      const sharePromise =
        kind &&
        (LOAD_READERS[kind]
          .readGrowthShareInQuota?.(context, serviceLoad.service, getWantedCount)
          .catch(() => undefined) ??
          1);
      // If the quota cannot be read, keep the previously computed fraction.
      const share = (await sharePromise) ?? previousShare;
      return share < 1 ? { ...serviceLoad, share } : serviceLoad;
    },
  );
  return { ...load, services: await Promise.all(servicePromises) };
}

const createGrowthCapCheck =
  (cap: ServiceGrowth['cap'], formatFix: (app: ApplicationConfig, service: string) => string): ReadinessCheck['run'] =>
  async ({ appName, app, loadSamples = [] }) =>
    app.services.flatMap((service) => {
      const growth = findServiceGrowth(service, findServiceLoad(loadSamples, appName, service.name));
      if (growth === undefined || growth.cap !== cap) return [];
      const what = `a promote starts less than has run. ${formatServiceGrowth(growth)}`;
      return [warn(`capped ${service.name} ${cap}`, what, formatFix(app, service.name))];
    });

/**
 * Warns if a promote would start less capacity than has recently run. Doctor skips these checks, because only the
 * hourly run has load samples.
 */
export const LOAD_CHECKS: readonly ReadinessCheck[] = [
  {
    ...SCALING_CHECK,
    run: createGrowthCapCheck('active.max', (_, service) => `raise active.max of ${service} in muster.yaml`),
  },
  {
    ...QUOTAS_CHECK,
    run: createGrowthCapCheck(
      'quota',
      ({ standby }, service) =>
        `raise the Fargate quota of vCPUs in ${standby}, and that of Fargate Spot if ${service} uses it`,
    ),
  },
];
