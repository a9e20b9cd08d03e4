import type { Service, TaskDefinition } from '@aws-sdk/client-ecs';
import { SIDES } from '../../core/base/side.ts';
import { listServicesOfKind } from '../../core/compute/rules.ts';
import type { RunningApplication } from './applications.ts';
import { createDirectReader, type Surroundings } from './kinds/site.ts';

/**
 * The team adds a worker with the settings of the application's first ECS service, and forgets muster.yaml. It has one
 * task at home, and none in the standby. Does nothing for an application without ECS.
 */
export function seedUnlistedWorker(world: Surroundings, application: RunningApplication, name: string): void {
  const { config } = application;
  const { ecs } = application.services;
  const [model] = listServicesOfKind(config, 'ecs');
  if (model === undefined) return;

  const read = createDirectReader(world, application);
  for (const side of SIDES) {
    const region = config[side];
    const { cluster, service } = model[side];
    const { services } = read<{ services: Service[] }>(region, ecs.service, 'DescribeServices', {
      cluster,
      services: [service],
    });
    const { taskDefinition } = read<{ taskDefinition: TaskDefinition }>(region, ecs.service, 'DescribeTaskDefinition', {
      taskDefinition: services[0]?.taskDefinition ?? `${cluster}-${service}`,
    });
    ecs.seedService({
      region,
      cluster,
      name,
      taskDefinition: ecs.seedTaskDefinition(region, { ...taskDefinition, family: `${cluster}-${name}` }),
      desiredCount: side === 'home' ? 1 : 0,
      launchType: 'FARGATE',
    });
  }
}
