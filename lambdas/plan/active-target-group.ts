import type { ApplicationConfig, ListenerConfig } from '../../core/base/config/schema.ts';
import type { ListenerObserved } from '../aws/listener.ts';
import { findFullestGroupArn, observeTargets } from '../aws/targets.ts';
import type { ClientOptions } from '../base/clients.ts';
import { getComputeClient } from '../compute/kinds.ts';

/** The target of a listener that sends users to the application. */
export interface ActiveTargetGroup {
  /** The target group that holds the tasks. */
  readonly arn: string;
  /** The other groups that ECS's next blue/green deployment needs in the listener, with the weight 0. */
  readonly alternateArns: readonly string[];
  /** The groups with healthy tasks. Set only during a deployment, while several groups have tasks. */
  readonly servingArns?: readonly string[];
}

/** Returns whether a listener forwards to the tasks. During a deployment, Muster leaves the choice of group to it. */
export const doesForwardToTasks = (
  { targetGroupArn, targetGroups = [] }: ListenerObserved,
  { arn, servingArns = [] }: ActiveTargetGroup,
): boolean =>
  targetGroupArn === arn || (targetGroups.length > 0 && targetGroups.every((group) => servingArns.includes(group)));

/**
 * Asks AWS for the target group behind `listener.activeTargetGroupArn`. Each blue/green deployment moves the tasks to
 * the other group of a pair.
 */
export async function observeActiveTargetGroup(
  { services }: Pick<ApplicationConfig, 'services'>,
  { activeTargetGroupArn: configuredArn }: ListenerConfig,
  region: string,
  clientOptions: ClientOptions,
): Promise<ActiveTargetGroup> {
  const service = services.find((candidate) => candidate.standby.targetGroupArn === configuredArn);
  const deployments = service && getComputeClient(service, region, 'standby', clientOptions).deployments;
  if (!deployments) return { arn: configuredArn, alternateArns: [] };
  const { groupArns, needsAllInListener } = await deployments.findAlternateTargetGroups(configuredArn);
  if (groupArns.length === 1) return { arn: groupArns[0] ?? configuredArn, alternateArns: [] };

  const groups = await observeTargets(region, clientOptions, groupArns);
  const arn = findFullestGroupArn(groups) ?? configuredArn;
  const isDeploying = groups.filter(({ registered }) => registered.length > 0).length > 1;
  return {
    arn,
    alternateArns: needsAllInListener ? groupArns.filter((group) => group !== arn) : [],
    ...(isDeploying && {
      servingArns: groups.flatMap(({ groupArn, healthy }) => (healthy.length > 0 ? groupArn : [])),
    }),
  };
}
