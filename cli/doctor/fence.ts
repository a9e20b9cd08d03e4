import {
  DescribeRulesCommand,
  ElasticLoadBalancingV2Client,
  type Rule,
} from '@aws-sdk/client-elastic-load-balancing-v2';
import type { TargetGroupOwners } from '../../core/aws/block-rules.ts';
import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { planBlockRulesFromConfig } from '../../lambdas/compute/block-rule.ts';
import { createCliClientConfig } from '../aws-account.ts';
import { bad, type DoctorFinding, ok, type PendingChecks, runAwsCheck, warn } from './finding.ts';

/** Whether home's listeners can turn the application's users away when home is left. */
export function startFenceChecks(area: string, app: ApplicationConfig, groupOwners: TargetGroupOwners): PendingChecks {
  const { fence, home } = app;
  const elb = new ElasticLoadBalancingV2Client(createCliClientConfig(home));
  return (fence?.listeners ?? []).map((arn) =>
    runAwsCheck({
      area,
      resource: `listener ${arn}`,
      region: home,
      action: 'elasticloadbalancing:DescribeRules',
      read: () => elb.send(new DescribeRulesCommand({ ListenerArn: arn })),
      evaluate: ({ Rules = [] }) => [evaluateFenceRules(area, arn, Rules, app, groupOwners)],
      adviceIfAbsent: {
        means: 'users of home cannot be turned away: the fence waits for its tasks to drain (300 s by default)',
        todo: 'fix fence.listeners in muster.yaml',
      },
    }),
  );
}

/** Pure. */
export function evaluateFenceRules(
  area: string,
  listenerArn: string,
  rules: readonly Rule[],
  app: ApplicationConfig,
  groupOwners?: TargetGroupOwners,
): DoctorFinding {
  const { missingRules, blocker } = planBlockRulesFromConfig(listenerArn, rules, app, app.home, groupOwners);
  if (blocker !== undefined) {
    return bad(area, {
      what: `home's users cannot be turned away: ${blocker}`,
      means: 'the fence waits for home’s tasks to drain (300 s by default)',
      todo: 'change the rule, or fix fence.listeners in muster.yaml',
    });
  }
  if (missingRules.length > 0) return ok(area, `home's listener has room for the rules of the fence`);
  return warn(area, {
    what: `home's listener ${listenerArn} is closed: Muster's rule answers users with 503`,
    means: 'home is fenced, or a rule was left behind',
    todo: '/dr status says whether a fence stands; where none does, delete the rules that answer muster-fence',
  });
}
