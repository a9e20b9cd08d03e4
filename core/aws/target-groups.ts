/** The parts of DescribeServices' answer that name an ECS service's target groups. */
export interface EcsLoadBalancing {
  readonly loadBalancers?: readonly EcsLoadBalancer[] | undefined;
  /**
   * CodeDeploy's task sets. The primary set names the current target group, while `loadBalancers` keeps the original
   * group.
   */
  readonly taskSets?: readonly TaskSet[] | undefined;
}
interface EcsLoadBalancer {
  readonly targetGroupArn?: string | undefined;
  /** Set for ECS's own blue/green deployments. */
  readonly advancedConfiguration?: { readonly alternateTargetGroupArn?: string | undefined } | undefined;
}
interface TaskSet {
  readonly status?: string | undefined;
  readonly loadBalancers?: readonly EcsLoadBalancer[] | undefined;
}

const listTargetGroupPair = ({ targetGroupArn, advancedConfiguration }: EcsLoadBalancer): readonly string[] =>
  [targetGroupArn, advancedConfiguration?.alternateTargetGroupArn].filter((arn) => arn !== undefined);

/** Returns every target group in which a service may have tasks. CodeDeploy's present one comes first. */
export function listServiceTargetGroups({ loadBalancers = [], taskSets = [] }: EcsLoadBalancing): readonly string[] {
  const sortedSets = taskSets.toSorted((a, b) => Number(b.status === 'PRIMARY') - Number(a.status === 'PRIMARY'));
  const taskSetBalancers = sortedSets.flatMap((taskSet) => taskSet.loadBalancers ?? []);
  return [...new Set([...taskSetBalancers, ...loadBalancers].flatMap(listTargetGroupPair))];
}

/**
 * Returns the target groups that blue/green deployments alternate with `configuredGroup`, the group in muster.yaml.
 * Groups of other load balancers are excluded, because they contain the same tasks.
 */
export function listBlueGreenGroups(service: EcsLoadBalancing, configuredGroup: string): readonly string[] {
  const allGroups = listServiceTargetGroups(service);
  if (allGroups.length === 0) return [configuredGroup];
  // CodeDeploy allows only one load balancer per service, so no group needs to be excluded.
  if ((service.taskSets ?? []).length > 0) return allGroups;
  return (
    (service.loadBalancers ?? []).map(listTargetGroupPair).find((pair) => pair.includes(configuredGroup)) ?? allGroups
  );
}
