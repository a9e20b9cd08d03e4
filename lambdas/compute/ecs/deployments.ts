import type { Service, Task } from '@aws-sdk/client-ecs';
import type { TargetsObserved } from '../../aws/targets.ts';

/**
 * Returns whether ECS shifts all traffic as soon as the new tasks are healthy, and then keeps the old ones. Canary and
 * linear deployments leave traffic on the old tasks, and so may a hook. Behind a Network Load Balancer, ECS delays the
 * shift: https://docs.aws.amazon.com/AmazonECS/latest/developerguide/nlb-resources-for-blue-green.html
 */
export function bakesOnceHealthy({ deploymentConfiguration = {}, loadBalancers = [] }: Service): boolean {
  const { strategy, bakeTimeInMinutes, lifecycleHooks = [] } = deploymentConfiguration;
  const hasNetworkBalancer = loadBalancers.some(({ advancedConfiguration }) =>
    advancedConfiguration?.productionListenerRule?.includes('/net/'),
  );
  return strategy === 'BLUE_GREEN' && bakeTimeInMinutes !== 0 && lifecycleHooks.length === 0 && !hasNetworkBalancer;
}

/** Returns whether each group that has the task shows it as healthy. Only with `awsvpc` has a task its own address. */
export function isHealthyTarget({ attachments = [] }: Task, groups: readonly TargetsObserved[]): boolean {
  const address = attachments.flatMap(({ details = [] }) => details).find(({ name }) => name === 'privateIPv4Address');
  const hasTask = (targets: TargetsObserved['healthy']): boolean => targets.some(({ id }) => id === address?.value);

  const ownGroups = groups.filter(({ registered }) => hasTask(registered));
  return ownGroups.length > 0 && ownGroups.every(({ healthy }) => hasTask(healthy));
}

/** Returns whether the newest deployment has all its tasks in good health, and has neither failed nor been rolled back. */
export function isNewestDeploymentUp(
  { deployments = [], desiredCount = 0, loadBalancers = [] }: Service,
  tasks: readonly Task[],
  groups: readonly TargetsObserved[],
): boolean {
  const [newest] = deployments.toSorted((a, b) => Number(b.createdAt) - Number(a.createdAt));
  if (newest?.status !== 'PRIMARY' || newest.rolloutState === 'FAILED') return false;

  const readyTasks = tasks
    .filter(
      (task) => task.startedBy === newest.id && task.lastStatus === 'RUNNING' && task.healthStatus !== 'UNHEALTHY',
    )
    .filter((task) => loadBalancers.length === 0 || isHealthyTarget(task, groups));
  return readyTasks.length >= Math.max(1, desiredCount);
}

export const countDesiredTasks = ({ desiredCount, taskSets = [] }: Service): number | undefined =>
  taskSets.length === 0 ? desiredCount : taskSets.reduce((sum, set) => sum + (set.computedDesiredCount ?? 0), 0);

/** Returns whether a single task set has tasks. With several, a healthy task may be one that gets no traffic. */
export const hasOneTaskSet = ({ taskSets = [] }: Service): boolean =>
  taskSets.filter(({ runningCount }) => runningCount !== 0).length === 1;
