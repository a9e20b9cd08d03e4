import { DescribeTasksCommand, type ECSClient, paginateListTasks, type Task } from '@aws-sdk/client-ecs';
import type { EcsServiceRef } from './scaling.ts';

/**
 * Lists and describes a service's tasks. ListTasks returns at most 100 at a time, which is also the limit of one
 * DescribeTasks call (ECS API reference).
 */
export async function listTasks(
  ecs: ECSClient,
  { cluster, service }: EcsServiceRef,
  desiredStatus: 'RUNNING' | 'STOPPED',
): Promise<readonly Task[]> {
  const tasks: Task[] = [];
  const pages = paginateListTasks({ client: ecs }, { cluster, serviceName: service, desiredStatus });
  for await (const { taskArns = [] } of pages) {
    if (taskArns.length === 0) continue;
    const answer = await ecs.send(new DescribeTasksCommand({ cluster, tasks: taskArns }));
    tasks.push(...(answer.tasks ?? []));
  }
  return tasks;
}

/**
 * Counts the tasks that were told to stop and have not ended. `runningCount` leaves them out, although their containers
 * work while they drain, and then for up to `stopTimeout` (ECS Developer Guide, "Amazon ECS task lifecycle").
 */
export async function countStoppingTasks(ecs: ECSClient, ref: EcsServiceRef): Promise<number> {
  const tasks = await listTasks(ecs, ref, 'STOPPED');
  return tasks.filter(({ lastStatus }) => lastStatus !== 'STOPPED' && lastStatus !== 'DELETED').length;
}
