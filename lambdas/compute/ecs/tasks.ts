import {
  DescribeServicesCommand,
  DescribeTasksCommand,
  paginateListTasks,
  StopTaskCommand,
  type Task,
  UpdateServiceCommand,
} from '@aws-sdk/client-ecs';
import type { Side } from '../../../core/base/side.ts';
import type { ServiceOfKind } from '../../../core/compute/rules.ts';
import type { ClientOptions } from '../../base/clients.ts';
import type { TaskClient } from '../client.ts';
import { getEcsClient } from './client.ts';

/** The most that one call describes (ECS API reference, DescribeTasks). */
const MAX_TASKS_PER_CALL = 100;

export function createEcsTaskClient(
  config: ServiceOfKind<'ecs'>,
  region: string,
  side: Side,
  clientOptions: ClientOptions,
): TaskClient {
  const ecs = getEcsClient(region, clientOptions);
  const { cluster, service } = config[side];

  const listTasks = async (): Promise<Task[]> => {
    const arns: string[] = [];
    const pages = paginateListTasks({ client: ecs }, { cluster, serviceName: service, desiredStatus: 'RUNNING' });
    for await (const page of pages) arns.push(...(page.taskArns ?? []));
    const tasks: Task[] = [];
    for (let offset = 0; offset < arns.length; offset += MAX_TASKS_PER_CALL) {
      const answer = await ecs.send(
        new DescribeTasksCommand({ cluster, tasks: arns.slice(offset, offset + MAX_TASKS_PER_CALL) }),
      );
      tasks.push(...(answer.tasks ?? []));
    }
    // ECS may have started to stop a task between the two calls.
    return tasks.filter((task) => task.desiredStatus === 'RUNNING');
  };

  return {
    observe: async () => {
      const [answer, tasks] = await Promise.all([
        ecs.send(new DescribeServicesCommand({ cluster, services: [service] })),
        listTasks(),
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
          task.taskArn === undefined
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
