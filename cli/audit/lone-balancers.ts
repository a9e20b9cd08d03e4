import { DescribeTargetHealthCommand, ElasticLoadBalancingV2Client } from '@aws-sdk/client-elastic-load-balancing-v2';
import { createCliClientConfig } from '../aws-account.ts';
import { flatMapInBatches } from '../discover/account/reader.ts';
import type { ApplicationDraft } from '../discover/application-draft.ts';
import {
  findBalancersForGroups,
  findCounterpartBalancer,
  findScalingGroupsBehind,
  findServicesBehind,
  listTargetGroupArnsBehind,
} from '../discover/balancers.ts';
import { findBalancerBehind } from '../discover/chains.ts';
import type { Inventory, LoadBalancer, RegionInventory } from '../discover/inventory.ts';
import { listMembers } from '../discover/merge.ts';

/**
 * Returns home's public load balancers that have running targets, and neither an application nor a standby. Discovery
 * drafts none of them: a sole application would then lose the database, stores and workers that it gets as the only one.
 */
export function readLoneBalancers(
  drafts: readonly ApplicationDraft[],
  inventory: Inventory,
): Promise<readonly LoadBalancer[]> {
  const { home, standby } = inventory;
  const drafted = new Set(
    drafts.flatMap(listMembers).flatMap(({ traffic, services }) => {
      const groupArns = services.items.flatMap(({ resources }) => resources.home.targetGroupArns);
      return findBalancerBehind(inventory, 'home', traffic.home) ?? findBalancersForGroups(groupArns, home);
    }),
  );
  const balancers = home.loadBalancers.items.filter(
    (each) => !each.isInternal && !drafted.has(each) && findCounterpartBalancer(each, home, standby).kind !== 'known',
  );
  return flatMapInBatches(balancers, async (balancer) => {
    for (const arn of listTargetGroupArnsBehind(balancer.arn, home))
      if (await mayHaveRunningTargets(arn, home)) return [balancer];
    return [];
  });
}

/** Asks AWS only about a target group that no service or Auto Scaling group fills, such as one of single instances. */
async function mayHaveRunningTargets(
  arn: string,
  { region, services, scalingGroups }: RegionInventory,
): Promise<boolean> {
  const behind = [...findServicesBehind(services.items, arn), ...findScalingGroupsBehind(scalingGroups.items, arn)];
  if (behind.length > 0) return behind.some(({ desired }) => desired > 0);
  const client = new ElasticLoadBalancingV2Client(createCliClientConfig(region));
  return client.send(new DescribeTargetHealthCommand({ TargetGroupArn: arn })).then(
    ({ TargetHealthDescriptions = [] }) =>
      TargetHealthDescriptions.some(({ TargetHealth }) => TargetHealth?.State !== 'unused'),
    () => true,
  );
}
