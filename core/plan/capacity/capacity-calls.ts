import type { ApplicationConfig, ServiceConfig } from '../../base/config/schema.ts';
import { KIND_TRAITS } from '../../base/kinds.ts';
import { COMPUTE_RULES, getComputeRules } from '../../compute/kinds.ts';
import type { ComputeRules } from '../../compute/rules.ts';
import { getDatabaseRules, getMoveRules } from '../../data/kinds.ts';
import type { Plan } from '../plan.ts';

/** Returns whether the service must run in one region only. */
export const isWorkerService = (service: ServiceConfig): boolean => 'worker' in service && service.worker;

export const isServerless = (service: ServiceConfig): boolean => getComputeRules(service).isServerless;

/** Returns whether the application has services, and none of them has capacity that Muster could raise. */
export const isOnlyServerless = (app: Pick<ApplicationConfig, 'services'> | undefined): boolean =>
  app !== undefined && app.services.length > 0 && app.services.every(isServerless);

/**
 * Returns whether all services behind home's load balancer are workers. A region can then serve users only after the
 * other is fenced.
 */
export function isServedOnlyByWorkers({ services }: Pick<ApplicationConfig, 'services'>): boolean {
  const balancedServices = services.filter(({ home }) => home.targetGroupArn !== undefined);
  return balancedServices.length > 0 && balancedServices.every(isWorkerService);
}

/**
 * Returns the step that starts a service in the target region. Normally that is `scale-out`, which runs in parallel
 * with a promote's fence. A worker must start after the fence, so it waits for `switch-workers` if the fence comes
 * later: in a failback, which scales out hours earlier, and if the source must first stop writing. Returns undefined if
 * the approved plan excludes the service because it does not exist there.
 */
export function findServiceStartStep(
  service: ServiceConfig,
  {
    kind,
    without: excludedServices = [],
    oneRegion: oneRegionTables,
    database,
    rotation,
  }: Pick<Plan, 'kind' | 'without' | 'oneRegion' | 'database' | 'rotation'>,
): 'scale-out' | 'switch-workers' | undefined {
  if (excludedServices.includes(service.name)) return undefined;
  // A take-out moves only users, and the workers stay as they are.
  if (rotation !== undefined && isWorkerService(service)) return undefined;
  // If the database needs all writes stopped before it moves, the fence waits for `scale-out`.
  const isFenceAfterScaleOut = getMoveRules({ database }).findCallObstacle !== null;
  const mustAwaitFence =
    KIND_TRAITS[kind].fenceMode === 'awaited' || oneRegionTables !== undefined || isFenceAfterScaleOut;
  return isWorkerService(service) && mustAwaitFence ? 'switch-workers' : 'scale-out';
}

/**
 * Returns the services to stop. A forced move stops all of them, because the source region may keep running. A planned
 * move stops only the workers if the database fences its old writer itself.
 */
export const listServicesToFence = (
  plan: Pick<Plan, 'forced'> & Partial<Pick<Plan, 'database'>>,
  app: ApplicationConfig,
): ApplicationConfig['services'] =>
  app.services.filter(
    (service) =>
      plan.forced ||
      plan.database?.choice !== undefined ||
      getDatabaseRules(app).plannedFenceScope === 'everything' ||
      isWorkerService(service),
  );

/**
 * Returns the distinct AWS calls for these services. The order is part of a plan's hash, so it follows the kinds and
 * not muster.yaml.
 */
export function listComputeCalls(
  services: readonly ServiceConfig[],
  purpose: keyof ComputeRules['callsByPurpose'],
): readonly string[] {
  const kinds = Object.keys(COMPUTE_RULES);
  const sorted = services.toSorted((a, b) => kinds.indexOf(a.kind) - kinds.indexOf(b.kind));
  return [...new Set(sorted.flatMap((service) => getComputeRules(service).callsByPurpose[purpose]))];
}

/** Returns the AWS calls that set min, max and desired of these services. */
export const listCapacityCalls = (services: readonly ServiceConfig[]): readonly string[] =>
  listComputeCalls(services, 'scale');

/** Returns the AWS calls that set the services to 0 and keep scaling from undoing it. */
export const listFenceCalls = (services: readonly ServiceConfig[]): readonly string[] => [
  ...listComputeCalls(services, 'suspend'),
  ...listCapacityCalls(services),
];

export const NO_SERVICES_REASON = 'the application has no services';
