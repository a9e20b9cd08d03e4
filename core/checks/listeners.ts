import * as v from 'valibot';
import { type CheckOutcome, fail, pass, type ReadAws } from './check.ts';
import { firstItemSchema, listSchema } from './response-schemas.ts';

const TargetGroupSchema = v.object({ LoadBalancerArns: v.optional(v.array(v.string()), []) });

const formatTargetGroup = (arn: string): string => `target group ${arn.split('/')[1] ?? arn}`;

export async function readLoadBalancerArns(
  read: ReadAws,
  region: string,
  targetGroupArn: string,
): Promise<readonly string[]> {
  const { LoadBalancerArns } = await read({
    action: 'elasticloadbalancing:DescribeTargetGroups',
    region,
    input: { TargetGroupArns: [targetGroupArn] },
    schema: firstItemSchema('TargetGroups', TargetGroupSchema),
    ifMissing: {
      what: `there is no ${formatTargetGroup(targetGroupArn)} in ${region}`,
      fix: 'fix its targetGroupArn in muster.yaml',
    },
  });
  return LoadBalancerArns;
}

/**
 * Fails if a target group is not attached to a load balancer, because ELB then runs no health checks on its targets
 * ("Health checks for your target groups", Target.NotInUse).
 */
export async function checkHasLoadBalancer(
  read: ReadAws,
  region: string,
  targetGroupArn: string,
): Promise<CheckOutcome> {
  const label = `${formatTargetGroup(targetGroupArn)} in ${region}`;
  if ((await readLoadBalancerArns(read, region, targetGroupArn)).length > 0)
    return pass(`${label} is behind a load balancer`);
  const fix = 'give it a listener rule, or name another in muster.yaml: ELB checks none of its targets';
  return fail(`unused ${targetGroupArn}`, `${label} is behind no load balancer`, fix);
}

/** Returns the listeners of all load balancers in front of a target group, or undefined if it is behind none. */
export async function readTargetGroupListeners<T>(
  read: ReadAws,
  region: string,
  targetGroupArn: string,
  listenerSchema: v.GenericSchema<unknown, T>,
): Promise<readonly T[] | undefined> {
  const LoadBalancerArns = await readLoadBalancerArns(read, region, targetGroupArn);
  if (LoadBalancerArns.length === 0) return undefined;
  const listeners = await Promise.all(
    LoadBalancerArns.map((LoadBalancerArn) =>
      read({
        action: 'elasticloadbalancing:DescribeListeners',
        region,
        input: { LoadBalancerArn },
        schema: listSchema('Listeners', listenerSchema),
      }),
    ),
  );
  return listeners.flat();
}
