import { DescribeServicesCommand, StopTaskCommand, UpdateServiceCommand } from '@aws-sdk/client-ecs';
import type { Side } from '../../../core/base/side.ts';
import type { ServiceOfKind } from '../../../core/compute/rules.ts';
import type { ClientOptions } from '../../base/clients.ts';
import type { TaskClient } from '../client.ts';
import { getEcsClient } from './client.ts';
import { listTasks } from './list-tasks.ts';

export function createEcsTaskClient(
  config: ServiceOfKind<'ecs'>,
  region: string,
  side: Side,
  clientOptions: ClientOptions,
): TaskClient {
  const ecs = getEcsClient(region, clientOptions);
  const { cluster, service } = config[side];

  return {
    observe: async () => {
      const [answer, tasks] = await Promise.all([
        ecs.send(new DescribeServicesCommand({ cluster, services: [service] })),
        listTasks(ecs, config[side], 'RUNNING'),
      ]);
      const ecsService = answer.services?.[0];
      if (ecsService?.status !== 'ACTIVE') {
        throw new Error(`ECS service ${cluster}/${service} in ${region} is ${ecsService?.status ?? 'missing'}`);
      }
      const deploymentTimes_ms = (ecsService.deployments ?? []).flatMap((deployment) =>
        deployment.createdAt === undefined ? [] : [+deployment.createdAt],
      );
      return {
        controller: ecsService.deploymentController?.type ?? 'ECS',
        deployedAt_ms: deploymentTimes_ms.length === 0 ? undefined : Math.max(...deploymentTimes_ms),
        tasks: tasks.flatMap((task) =>
          // ECS may have started to stop a task since it listed it.
          task.taskArn === undefined || task.desiredStatus !== 'RUNNING'
            ? []
            : [
                {
                  arn: task.taskArn,
                  isRunning: task.lastStatus === 'RUNNING',
                  startedAt_ms: task.startedAt?.getTime(),
                },
              ],
        ),
      };
    },
    redeploy: async () => {
      await ecs.send(new UpdateServiceCommand({ cluster, service, forceNewDeployment: true }));
    },
    stop: async (taskArn, reason) => {
      await ecs.send(new StopTaskCommand({ cluster, task: taskArn, reason }));
    },
  };
}
