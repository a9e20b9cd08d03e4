import {
  findScalingGroupsBehind,
  findServicesBehind,
  findTargetGroupsByArn,
  getQualifiedServiceName,
} from './balancers.ts';
import { findBalancerBehind } from './chains.ts';
import type { DiscoveredApp } from './discovered-app.ts';
import { draftEks, type EksDraft } from './eks.ts';
import type { EcsService, Inventory, RegionInventory, ScalingGroup } from './inventory.ts';

/** The compute resources that run an application in the home region. */
export interface Compute {
  readonly ecsServices: readonly EcsService[];
  readonly scalingGroups: readonly ScalingGroup[];
  readonly eks?: EksDraft;
  /** True if no other compute can be behind the application's load balancer. */
  readonly isComplete: boolean;
  /** Set if no target group links the resources to the application, and they were assigned because it is the only one. */
  readonly isGuessed?: true;
}

interface Claims {
  readonly isOnlyApplication: boolean;
  readonly claimedResources: Set<string>;
}

/** Returns an application's compute resources, given the ECS services that are already assigned to it. */
export function findCompute(
  app: DiscoveredApp,
  ecsServices: readonly EcsService[],
  inventory: Inventory,
  claims: Claims,
): Compute {
  const { home } = inventory;
  const scalingGroups = findScalingGroupsBehind(home.scalingGroups.items, app.targetGroupArns);
  const partial = { ecsServices, scalingGroups, isComplete: false };
  const balancer = findBalancerBehind(inventory, 'home', app.traffic.home);
  if (balancer?.kubernetes !== undefined) return { ...partial, eks: draftEks(app, inventory) };
  if (![home.services, home.scalingGroups, home.targetGroups, home.loadBalancers].every((each) => each.isComplete))
    return partial;
  const hasEks = (home.eksClusters?.items.length ?? 0) > 0;
  const mayHaveEks = hasEks || home.eksClusters?.isComplete === false;
  const unexplainedCount = countUnexplainedGroups(app, home);
  if (ecsServices.length + scalingGroups.length > 0) {
    // Allow one unexplained target group per blue/green service, because CodeDeploy keeps a second, empty group.
    const spareCount = ecsServices.filter((each) => each.isBlueGreen && each.targetGroupArns.length === 1).length;
    return { ...partial, isComplete: !mayHaveEks || unexplainedCount <= spareCount };
  }
  const hasGroups = app.targetGroupArns.length > 0;
  if (hasGroups && unexplainedCount === 0) return { ...partial, isComplete: true };
  if (hasEks && balancer !== undefined) return { ...partial, eks: draftEks(app, inventory) };
  if (mayHaveEks || hasGroups) return partial;
  if (claims.isOnlyApplication && balancer !== undefined) return claimUntiedCompute(home, claims);
  return { ...partial, isComplete: !home.scalingGroups.items.some(isUntied) };
}

const isUntied = ({ targetGroupArns }: EcsService | ScalingGroup): boolean => targetGroupArns.length === 0;

/** Counts the target groups with no known ECS service, Auto Scaling group or Lambda. They may hold pods or instances. */
const countUnexplainedGroups = ({ targetGroupArns }: DiscoveredApp, home: RegionInventory): number =>
  findTargetGroupsByArn(home.targetGroups.items, targetGroupArns).filter(
    ({ arn, isLambda }) =>
      !isLambda &&
      findServicesBehind(home.services.items, arn).length === 0 &&
      findScalingGroupsBehind(home.scalingGroups.items, arn).length === 0,
  ).length;

/**
 * Assigns the only ECS cluster or Auto Scaling group without a target group to the application. If there are several,
 * the user must choose.
 */
function claimUntiedCompute(home: RegionInventory, { claimedResources }: Claims): Compute {
  const ecsServices = home.services.items.filter(isUntied);
  const scalingGroups = home.scalingGroups.items.filter(isUntied);
  const count = new Set(ecsServices.map(({ cluster }) => cluster)).size + scalingGroups.length;
  if (count !== 1) return { ecsServices: [], scalingGroups: [], isComplete: count === 0 };
  for (const service of ecsServices) claimedResources.add(getQualifiedServiceName(service));
  return { ecsServices, scalingGroups, isComplete: true, isGuessed: true };
}
