import { DescribeServicesCommand, ECSClient, type Service, UpdateServiceCommand } from '@aws-sdk/client-ecs';
import { listBlueGreenGroups, listServiceTargetGroups } from '../../../core/aws/target-groups.ts';
import type { ServiceObserved } from '../../../core/aws/topology.ts';
import type { Side } from '../../../core/base/side.ts';
import { listSuspendedFlags, parseEcsScheduledAction } from '../../../core/compute/ecs/scaling.ts';
import type { ServiceOfKind } from '../../../core/compute/rules.ts';
import { countHealthy } from '../../aws/targets.ts';
import { batchCalls } from '../../base/batch-calls.ts';
import { type ClientOptions, cachePerRegion, createClientConfig } from '../../base/clients.ts';
import { createNotFoundError } from '../../base/errors.ts';
import { type ComputeClient, createOptionalReader, observeServiceTargets } from '../client.ts';
import { createScalingClient, type EcsServiceRef } from './scaling.ts';

export const getEcsClient = cachePerRegion(
  (region, clientOptions: ClientOptions) => new ECSClient(createClientConfig(region, clientOptions)),
);

/** https://docs.aws.amazon.com/AmazonECS/latest/APIReference/API_DescribeServices.html */
const MAX_SERVICES_PER_CALL = 10;

export function createEcsClient(
  service: ServiceOfKind<'ecs'>,
  region: string,
  side: Side,
  clientOptions: ClientOptions,
): ComputeClient {
  const ecs = getEcsClient(region, clientOptions);
  const scaling = createScalingClient(region, clientOptions);
  const serviceRef = service[side];
  const describe = async (services: readonly string[]): Promise<readonly Service[]> =>
    (await ecs.send(new DescribeServicesCommand({ cluster: serviceRef.cluster, services: [...services] }))).services ??
    [];

  const observe: ComputeClient['observe'] = async (scope, previous) => {
    const { told, unreadParts } = createOptionalReader(scope);
    const [services, target] = await Promise.all([
      describe([serviceRef.service]),
      previous === undefined || previous.unreadParts?.bounds !== undefined
        ? told('bounds', scaling.describeTarget(serviceRef))
        : undefined,
    ]);
    const ecsService = requireActiveService(services[0], serviceRef, region);
    const { targetGroupArn } = serviceRef;
    const targets =
      scope === 'left' || targetGroupArn === undefined
        ? undefined
        : await told(
            'health',
            observeServiceTargets(region, clientOptions, scope, listBlueGreenGroups(ecsService, targetGroupArn)),
          );
    const counts = {
      desired: ecsService.desiredCount ?? 0,
      running: ecsService.runningCount ?? 0,
      healthy: targets && countHealthy(targets),
    };
    if (previous !== undefined && previous.unreadParts?.bounds === undefined) {
      const { unreadParts: _, ...previousFields } = previous;
      return { ...previousFields, ...counts, ...unreadParts() };
    }
    return {
      name: service.name,
      region,
      min: target?.MinCapacity,
      max: target?.MaxCapacity,
      ...counts,
      ...(ecsService.schedulingStrategy === 'DAEMON' ? { isDaemon: true } : {}),
      ...(target === undefined ? {} : { suspended: listSuspendedFlags(target.SuspendedState) }),
      ...unreadParts(),
    };
  };

  const set: ComputeClient['set'] = async (capacity) => {
    // Set the bounds first, in both directions. Scaling undoes a desired count outside them.
    const [bounds] = await Promise.allSettled([scaling.setBounds(serviceRef, capacity)]);
    // Tasks start and stop without them, and the next look shows that they are missing.
    await ecs.send(
      new UpdateServiceCommand({
        cluster: serviceRef.cluster,
        service: serviceRef.service,
        desiredCount: capacity.desired,
      }),
    );
    if (bounds.status === 'rejected') throw Object.assign(bounds.reason as Error, { lacksOnlyBounds: true });
  };

  const observeCounts = async (names: readonly string[]): Promise<readonly (ServiceObserved | Error)[]> => {
    const described = await describe(names);
    return names.map((name) => {
      const ecsService = described.find(({ serviceName }) => serviceName === name);
      if (ecsService?.status !== 'ACTIVE')
        return createMissingError(ecsService, { ...serviceRef, service: name }, region);
      const { desiredCount: desired = 0, runningCount: running = 0 } = ecsService;
      return { name, region, min: undefined, max: undefined, desired, running, healthy: undefined };
    });
  };

  return {
    observe,
    observeInBatch: async (batches) => {
      const key = `ecs ${serviceRef.cluster}`;
      const batch = batches.get(key) ?? batchCalls(MAX_SERVICES_PER_CALL, observeCounts);
      batches.set(key, batch);
      return { ...(await batch(serviceRef.service)), name: service.name };
    },
    deployments: {
      listTargetGroups: async () => (await describe([serviceRef.service])).flatMap(listServiceTargetGroups),
      findAlternates: async (configuredArn) => {
        const ecsService = requireActiveService((await describe([serviceRef.service]))[0], serviceRef, region);
        // CodeDeploy, which has task sets, rewrites the listener itself.
        return {
          groups: listBlueGreenGroups(ecsService, configuredArn),
          needsAll: (ecsService.taskSets ?? []).length === 0,
        };
      },
    },
    set,
    setBounds: (bounds) => scaling.setBounds(serviceRef, bounds),
    listSchedules: async () =>
      (await scaling.listSchedules(serviceRef)).map((action) => parseEcsScheduledAction(service.name, action)),
    listActivities: (max) => scaling.listActivities(serviceRef, max),
  };
}

/** Throws if the service no longer exists. A service that is being deleted (`DRAINING`) starts no tasks. */
function requireActiveService(ecsService: Service | undefined, serviceRef: EcsServiceRef, region: string): Service {
  if (ecsService?.status === 'ACTIVE') return ecsService;
  throw createMissingError(ecsService, serviceRef, region);
}

const createMissingError = (ecsService: Service | undefined, serviceRef: EcsServiceRef, region: string): Error =>
  createNotFoundError(
    `ECS service ${serviceRef.cluster}/${serviceRef.service} in ${region} is ${ecsService?.status ?? 'missing'}`,
  );
