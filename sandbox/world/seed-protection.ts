import { createHash } from 'node:crypto';
import type { IpPermission } from '@aws-sdk/client-ec2';
import type { Rule, WebACL } from '@aws-sdk/client-wafv2';
import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import type { Side } from '../../core/base/side.ts';
import type { RegionalServices } from './services.ts';

type Tier = 'balancer' | 'tasks' | 'database';

/** The name of the account's multi-region CloudTrail trail. */
export const TRAIL_NAME = 'audit';

export const getVpcCidr = (side: Side): string => (side === 'home' ? '10.0.0.0/16' : '10.1.0.0/16');
export const getBalancerVpcId = (region: string): string => `vpc-front-${region}`;

export const getSecurityGroupId = (app: ApplicationConfig, side: Side, tier: Tier): string =>
  `sg-${createHash('sha256').update(`${app.traffic.record} ${side} ${tier}`).digest('hex').slice(0, 17)}`;

export const admitRange = (port: number, CidrIp: string): IpPermission => ({
  IpProtocol: 'tcp',
  FromPort: port,
  ToPort: port,
  IpRanges: [{ CidrIp }],
});

export function setIngress(
  { ec2 }: RegionalServices,
  app: ApplicationConfig,
  side: Side,
  tier: Tier,
  IpPermissions: IpPermission[],
): void {
  ec2.seedNetwork(app[side], {
    securityGroups: [{ GroupId: getSecurityGroupId(app, side, tier), GroupName: tier, IpPermissions }],
  });
}

export function seedFlowLog(
  { ec2 }: RegionalServices,
  region: string,
  vpcId: string,
  DeliverLogsStatus = 'SUCCESS',
): void {
  ec2.seedNetwork(region, {
    flowLogs: [{ FlowLogId: `fl-of-${vpcId}`, ResourceId: vpcId, FlowLogStatus: 'ACTIVE', DeliverLogsStatus }],
  });
}

/**
 * Creates one side's security groups, flow log and trail. Both sides get equivalent rules, with their own ids and CIDR
 * ranges. The simulator does not enforce the rules.
 */
export function seedProtection(app: ApplicationConfig, side: Side, services: RegionalServices): void {
  const UserIdGroupPairs = [{ GroupId: getSecurityGroupId(app, side, 'balancer') }];
  setIngress(services, app, side, 'balancer', [admitRange(443, '0.0.0.0/0')]);
  setIngress(services, app, side, 'tasks', [{ IpProtocol: 'tcp', FromPort: 8080, ToPort: 8080, UserIdGroupPairs }]);
  setIngress(services, app, side, 'database', [admitRange(5432, getVpcCidr(side))]);
  seedFlowLog(services, app[side], getBalancerVpcId(app[side]));
  services.cloudtrail.seedTrail({ name: TRAIL_NAME, region: app.home, isMultiRegion: true, isLogging: true });
}

/** Returns a web ACL in the load balancer's region and account. One of its rules holds a secret. */
export function buildWebAcl(balancerArn: string): WebACL & { Rules: Rule[] } {
  const [, , , region, account] = balancerArn.split(':');
  const [, , Name, Id] = balancerArn.split('/');
  const prefix = `arn:aws:wafv2:${region}:${account}:regional`;
  const VisibilityConfig = { MetricName: Name, SampledRequestsEnabled: true, CloudWatchMetricsEnabled: true };
  const rules: Omit<Rule, 'Priority' | 'VisibilityConfig'>[] = [
    {
      Name: 'monitoring',
      Action: { Allow: {} },
      Statement: {
        ByteMatchStatement: {
          FieldToMatch: { SingleHeader: { Name: 'x-monitoring' } },
          SearchString: new TextEncoder().encode('secret-of-the-monitor'),
          PositionalConstraint: 'EXACTLY',
          TextTransformations: [{ Priority: 0, Type: 'NONE' }],
        },
      },
    },
    {
      Name: 'blocked-addresses',
      Action: { Block: {} },
      Statement: { IPSetReferenceStatement: { ARN: `${prefix}/ipset/blocked/${Id}` } },
    },
    {
      Name: 'common',
      OverrideAction: { None: {} },
      Statement: { ManagedRuleGroupStatement: { VendorName: 'AWS', Name: 'AWSManagedRulesCommonRuleSet' } },
    },
    {
      Name: 'rate-limit',
      Action: { Block: {} },
      Statement: { RateBasedStatement: { Limit: 2_000, AggregateKeyType: 'IP' } },
    },
  ];
  const Rules = rules.map((rule, Priority) => ({ ...rule, Priority, VisibilityConfig }));
  return { Name, Id, ARN: `${prefix}/webacl/${Name}/${Id}`, DefaultAction: { Allow: {} }, VisibilityConfig, Rules };
}
