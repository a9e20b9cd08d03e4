import type { CreateRuleOutput } from '@aws-sdk/client-elastic-load-balancing-v2';
import type { RunningApplication } from './applications.ts';
import { createDirectReader } from './kinds/site.ts';
import type { World } from './world.ts';

/**
 * Adds another team's empty target group, `reports`, to a region's load balancer. Returns a function that removes its
 * rule.
 */
export function addIdleTargetGroup(world: World, app: RunningApplication, region: string): () => void {
  const { elb } = app.services;
  const call = createDirectReader(world, app)<CreateRuleOutput>;
  const { Rules = [] } = call(region, elb.service, 'CreateRule', {
    ListenerArn: app.listenerArn(region),
    Priority: 4000,
    Conditions: [{ Field: 'host-header', HostHeaderConfig: { Values: ['reports.example.com'] } }],
    Actions: [{ Type: 'forward', TargetGroupArn: elb.seedTargetGroup({ region, name: 'reports' }) }],
  });
  return () => void call(region, elb.service, 'DeleteRule', { RuleArn: Rules[0]?.RuleArn });
}
