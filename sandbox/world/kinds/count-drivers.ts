import type { CapacityConfig } from '../../../core/base/config/schema.ts';
import type { Side } from '../../../core/base/side.ts';
import type { FaultPoint } from '../../../simulator/aws/faults.ts';
import type { Workload } from '../../../simulator/aws/services/eks/workload.ts';
import { PASSWORD_VARIABLE } from '../password.ts';
import { getNormalCapacity, seedTargetGroups } from '../seed-services.ts';
import type { ComputeKind } from './compute-kind.ts';
import type { ServiceOf, Site } from './site.ts';

type DriverService = ServiceOf<'eks' | 'function'>;

/** Returns the map key of a workload that a team's own count driver manages. */
export const toWorkloadKey = (event: { application?: string | undefined; name: string; region: string }): string =>
  `${event.region} ${event.application} ${event.name}`;

export function getWorkload({ config, services: { eks } }: Site, service: DriverService, side: Side): Workload {
  const region = config[side];
  const workload =
    service.kind === 'eks'
      ? eks.findDeployment(region, service[side])
      : eks.ownWorkloads.get(toWorkloadKey({ ...service, region }));
  if (workload === undefined) throw new Error(`the sandbox has no service ${service.name} in ${region}`);
  return workload;
}

/** Returns the event of a call, if it invokes a function. */
export function parseInvocation({
  action,
  input,
}: Pick<FaultPoint, 'action' | 'input'>): Record<string, unknown> | undefined {
  if (action !== 'Invoke') return undefined;
  try {
    return JSON.parse(Buffer.from(input['Payload'] as Uint8Array).toString()) ?? undefined;
  } catch {
    return undefined;
  }
}

/** Returns whether the call invokes a driver with `do: "observe"`, which is read-only. */
export const isDriverObservation = (call: Pick<FaultPoint, 'action' | 'input'>): boolean =>
  parseInvocation(call)?.['do'] === 'observe';

/** An autoscaler of Kubernetes has no minimum of 0. */
const toBounds = (service: DriverService, { min, max }: CapacityConfig) => ({
  min: service.kind === 'eks' ? Math.max(1, min) : min,
  max,
});

export const COUNT_DRIVER: ComputeKind<DriverService> = {
  seed: (site, service, side, changes, { accountId }) => {
    const { ecr, eks } = site.services;
    const region = site.config[side];
    const capacity = getNormalCapacity(site.config, service, side);
    seedTargetGroups(site, service, side, changes, 'ip');
    const { targetGroupArn } = service[side];
    const seed = { region, replicas: capacity.desired, bounds: toBounds(service, capacity), targetGroupArn };
    if (service.kind === 'function') eks.seedOwnWorkload(toWorkloadKey({ ...service, region }), seed);
    else eks.seedDeployment({ ...service[side], ...seed, isPublic: service[side].vpc === undefined });
    const { name } = service;
    ecr.seedImage(region, name, '1', `sha256:${name}`);
    const image = `${accountId}.dkr.ecr.${region}.amazonaws.com/${name}:1`;
    const env = [{ name: 'AWS_REGION', value: region }, PASSWORD_VARIABLE];
    getWorkload(site, service, side).containers = [{ name, image, env }];
  },
  apis: ['lambda'],
  faults: [],
  listTargets: (site, service, side) => getWorkload(site, service, side).listReadyIps(),
  countExecuting: (site, service, side) =>
    getWorkload(site, service, side).pods.filter(({ state }) => state !== 'starting').length,
  readDesiredCount: (site, service, side) => getWorkload(site, service, side).replicas,
  readBounds: (site, service, side) => {
    const { bounds } = getWorkload(site, service, side);
    return [bounds?.min, bounds?.max];
  },
  findRequestedCount: ({ application, name }, _, call) => {
    const event = parseInvocation(call);
    const isForService = event?.['do'] === 'set' && event['application'] === application && event['name'] === name;
    return isForService && typeof event['desired'] === 'number' ? event['desired'] : undefined;
  },
  setStartFailure: (site, service, side, reason) => getWorkload(site, service, side).setStartFailure(reason),
  setCountByHand: async (site, service, side, count) => getWorkload(site, service, side).scale(count),
  scaleByHand: async (site, service, side, capacity) => {
    const workload = getWorkload(site, service, side);
    const replicas = Math.max(capacity.desired, workload.replicas);
    workload.setBounds(toBounds(service, { ...capacity, max: Math.max(capacity.max, replicas) }));
    workload.scale(replicas);
  },
};
