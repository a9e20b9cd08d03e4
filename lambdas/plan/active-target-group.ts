import type { ApplicationConfig, ListenerConfig } from '../../core/base/config/schema.ts';
import { findFullestGroupArn, observeTargets } from '../aws/targets.ts';
import type { ClientOptions } from '../base/clients.ts';
import { getComputeClient } from '../compute/kinds.ts';

/** The target of a listener that sends users to the application. */
export interface ActiveTargetGroup {
  /** The target group that holds the tasks. */
  readonly arn: string;
  /** The other groups that ECS's next blue/green deployment needs in the listener, with the weight 0. */
  readonly alternateArns: readonly string[];
}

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
  const arn = findFullestGroupArn(await observeTargets(region, clientOptions, groupArns)) ?? configuredArn;
  return { arn, alternateArns: needsAllInListener ? groupArns.filter((group) => group !== arn) : [] };
}
