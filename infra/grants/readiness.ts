import { READINESS_READ_ACTIONS, type ReadAction } from '../../core/checks/actions.ts';
import { arn, type DeploymentTarget, globalArn, listHomeRegions } from '../deployment-target.ts';
import { type Grant, listApplications } from './grant.ts';

/** The only action for resources that muster.yaml names (`check` in arc.ts). */
const ROUTING_CONTROL_ACTION = 'route53-recovery-cluster:GetRoutingControlState';
type WildcardReadAction = Exclude<(typeof READINESS_READ_ACTIONS)[number], typeof ROUTING_CONTROL_ACTION>;

/** The resource of each action in the Service Authorization Reference, or undefined if the action has none. */
const ARN_BUILDER_BY_ACTION: Readonly<Record<WildcardReadAction, ((region: string) => string) | undefined>> = {
  'acm:DescribeCertificate': (region) => arn('acm', region, 'certificate/*'),
  'application-autoscaling:DescribeScalableTargets': undefined,
  'application-autoscaling:DescribeScheduledActions': undefined,
  'autoscaling:DescribeAutoScalingGroups': undefined,
  'autoscaling:DescribeScheduledActions': undefined,
  'cognito-idp:DescribeUserPool': (region) => arn('cognito-idp', region, 'userpool/*'),
  'cognito-idp:ListUserPoolReplicas': (region) => arn('cognito-idp', region, 'userpool/*'),
  'dynamodb:DescribeTable': (region) => arn('dynamodb', region, 'table/*'),
  'ec2:DescribeSubnets': undefined,
  'ec2:DescribeTransitGatewayVpcAttachments': undefined,
  'ec2:DescribeVpcs': undefined,
  'ecr:DescribeImages': (region) => arn('ecr', region, 'repository/*'),
  'ecs:DescribeServices': (region) => arn('ecs', region, 'service/*'),
  'ecs:DescribeTaskDefinition': undefined,
  'elasticache:DescribeGlobalReplicationGroups': () => arn('elasticache', '', 'globalreplicationgroup:*'),
  'elasticache:DescribeReplicationGroups': (region) => arn('elasticache', region, 'replicationgroup:*'),
  'elasticloadbalancing:DescribeListeners': undefined,
  'elasticloadbalancing:DescribeRules': undefined,
  'elasticloadbalancing:DescribeTargetGroups': undefined,
  'elasticloadbalancing:DescribeTargetHealth': undefined,
  'iam:GetRole': () => arn('iam', '', 'role/*'),
  'kms:DescribeKey': (region) => arn('kms', region, 'key/*'),
  'kms:ListGrants': (region) => arn('kms', region, 'key/*'),
  'lambda:GetAccountSettings': undefined,
  'rds:DescribeDBClusters': (region) => arn('rds', region, 'cluster:*'),
  'rds:DescribeDBInstances': (region) => arn('rds', region, 'db:*'),
  'rds:DescribeDBProxies': (region) => arn('rds', region, 'db-proxy:*'),
  // IAM checks the proxy as well as its endpoint.
  'rds:DescribeDBProxyEndpoints': (region) => arn('rds', region, 'db-proxy*:*'),
  'route53:GetHealthCheck': () => globalArn('route53', 'healthcheck/*'),
  'route53:GetHostedZone': () => globalArn('route53', 'hostedzone/*'),
  'route53:ListResourceRecordSets': () => globalArn('route53', 'hostedzone/*'),
  's3:GetEncryptionConfiguration': () => globalArn('s3', '*'),
  's3:GetReplicationConfiguration': () => globalArn('s3', '*'),
  'secretsmanager:DescribeSecret': (region) => arn('secretsmanager', region, 'secret:*'),
  'servicequotas:GetAWSDefaultServiceQuota': undefined,
  'servicequotas:GetServiceQuota': (region) => arn('servicequotas', region, 'fargate/*'),
  'sqs:GetQueueAttributes': (region) => arn('sqs', region, '*'),
  'sqs:GetQueueUrl': (region) => arn('sqs', region, '*'),
  'ssm:DescribeParameters': undefined,
};

/**
 * What the checks of readiness read, in the regions of the applications: one statement for all actions on the same resources,
 * so that the policy stays small however many applications there are. Nothing here changes anything, and nothing reads what is
 * kept in a secret, a parameter, a bucket or a table.
 */
export function allowReadinessChecks(deployment: DeploymentTarget): readonly Grant[] {
  if (listApplications(deployment).length === 0) return [];
  const regions = [deployment.region, ...listHomeRegions(deployment)];
  const actionsByResources = new Map<string, ReadAction[]>();
  for (const action of READINESS_READ_ACTIONS) {
    if (action === ROUTING_CONTROL_ACTION) continue;
    const toArn = ARN_BUILDER_BY_ACTION[action];
    const resources = toArn === undefined ? ['*'] : [...new Set(regions.map(toArn))];
    const key = resources.join(' ');
    actionsByResources.set(key, [...(actionsByResources.get(key) ?? []), action]);
  }
  return [...actionsByResources].map(([resources, actions]) => ({
    sid: toSid(actions[0] ?? ''),
    actions,
    resources: resources.split(' '),
    wildcardReason:
      resources === '*'
        ? 'these have no resource-level permissions'
        : 'what an application needs is found in its task definitions and clusters, not in muster.yaml',
  }));
}

/** `kms:DescribeKey` -> `LookKmsDescribeKey` */
const toSid = (action: string): string =>
  `Look${action.replace(/(?:^|[^a-zA-Z0-9])([a-zA-Z0-9])/g, (_, letter: string) => letter.toUpperCase())}`;
