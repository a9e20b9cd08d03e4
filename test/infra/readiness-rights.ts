import { anywhere, arn, ask, type Rights, text } from './asked.ts';

const userPool =
  (action: string): Rights =>
  (input, { region }) => [ask(action, arn('cognito-idp', region, `userpool/${text(input['UserPoolId'])}`))];

/** The rights of the calls that only the checks of readiness make. */
export const READINESS_RIGHTS: Readonly<Record<string, Rights>> = {
  'acm:DescribeCertificate': (input) => [ask('acm:DescribeCertificate', text(input['CertificateArn']))],
  'cloudtrail:DescribeTrails': anywhere('cloudtrail:DescribeTrails'),
  'cloudtrail:GetTrailStatus': (input) => [ask('cloudtrail:GetTrailStatus', text(input['Name']))],
  'ec2:DescribeFlowLogs': anywhere('ec2:DescribeFlowLogs'),
  'ec2:DescribeSecurityGroups': anywhere('ec2:DescribeSecurityGroups'),
  'elastic-load-balancing-v2:DescribeListenerCertificates': anywhere(
    'elasticloadbalancing:DescribeListenerCertificates',
  ),
  'elastic-load-balancing-v2:DescribeLoadBalancers': anywhere('elasticloadbalancing:DescribeLoadBalancers'),
  'elastic-load-balancing-v2:DescribeTags': anywhere('elasticloadbalancing:DescribeTags'),
  'rds:DescribeDBClusterParameters': (input, { region }) => [
    ask(
      'rds:DescribeDBClusterParameters',
      arn('rds', region, `cluster-pg:${text(input['DBClusterParameterGroupName'])}`),
    ),
  ],
  'rds:DescribeDBParameters': (input, { region }) => [
    ask('rds:DescribeDBParameters', arn('rds', region, `pg:${text(input['DBParameterGroupName'])}`)),
  ],
  'route-53:ListHostedZones': anywhere('route53:ListHostedZones'),
  'wafv2:GetWebACLForResource': (input, { region }) => [
    ...['wafv2:GetWebACLForResource', 'wafv2:GetWebACL'].map((action) =>
      ask(action, arn('wafv2', region, 'regional/webacl/shop/1')),
    ),
    ...['wafv2:GetWebACLForResource', 'elasticloadbalancing:GetLoadBalancerWebACL'].map((action) =>
      ask(action, text(input['ResourceArn'])),
    ),
  ],
  'ecr:DescribeImages': (input, { region }) => [
    ask('ecr:DescribeImages', arn('ecr', region, `repository/${text(input['repositoryName'])}`)),
  ],
  'cognito-identity-provider:DescribeUserPool': userPool('cognito-idp:DescribeUserPool'),
  'cognito-identity-provider:ListUserPoolReplicas': userPool('cognito-idp:ListUserPoolReplicas'),
  'ec2:DescribeImages': anywhere('ec2:DescribeImages'),
  'ec2:DescribeInstanceTypes': anywhere('ec2:DescribeInstanceTypes'),
  'ec2:DescribeLaunchTemplateVersions': anywhere('ec2:DescribeLaunchTemplateVersions'),
  'ec2:DescribeRouteTables': anywhere('ec2:DescribeRouteTables'),
  'ec2:DescribeSubnets': anywhere('ec2:DescribeSubnets'),
  'ec2:DescribeTransitGatewayVpcAttachments': anywhere('ec2:DescribeTransitGatewayVpcAttachments'),
  'ec2:DescribeVpcs': anywhere('ec2:DescribeVpcs'),
  'elasticache:DescribeGlobalReplicationGroups': (input) => [
    ask(
      'elasticache:DescribeGlobalReplicationGroups',
      arn('elasticache', '', `globalreplicationgroup:${text(input['GlobalReplicationGroupId'])}`),
    ),
  ],
  'elasticache:FailoverGlobalReplicationGroup': (input) => [
    ask(
      'elasticache:FailoverGlobalReplicationGroup',
      arn('elasticache', '', `globalreplicationgroup:${text(input['GlobalReplicationGroupId'])}`),
    ),
  ],
  'elasticache:DescribeReplicationGroups': (input, { region }) => [
    ask(
      'elasticache:DescribeReplicationGroups',
      arn('elasticache', region, `replicationgroup:${text(input['ReplicationGroupId'])}`),
    ),
  ],
  'iam:SimulatePrincipalPolicy': (input) => [ask('iam:SimulatePrincipalPolicy', text(input['PolicySourceArn']))],
  'sfn:DescribeStateMachine': (input) => [ask('states:DescribeStateMachine', text(input['stateMachineArn']))],
  's3:GetBucketVersioning': (input) => [ask('s3:GetBucketVersioning', `arn:aws:s3:::${text(input['Bucket'])}`)],
  'iam:GetRole': (input) => [ask('iam:GetRole', arn('iam', '', `role/${text(input['RoleName'])}`))],
  'lambda:GetAccountSettings': anywhere('lambda:GetAccountSettings'),
  'lambda:ListFunctions': anywhere('lambda:ListFunctions'),
  'sfn:ListStateMachines': anywhere('states:ListStateMachines'),
  'lambda:ListEventSourceMappings': anywhere('lambda:ListEventSourceMappings'),
  'lambda:ListProvisionedConcurrencyConfigs': (input, { region }) => [
    ask('lambda:ListProvisionedConcurrencyConfigs', arn('lambda', region, `function:${text(input['FunctionName'])}`)),
  ],
  'rds:DescribeDBProxies': (input, { region }) => [
    ask('rds:DescribeDBProxies', arn('rds', region, `db-proxy:${text(input['DBProxyName'])}`)),
  ],
  'rds:DescribeDBProxyEndpoints': (input, { region }) => [
    ask('rds:DescribeDBProxyEndpoints', arn('rds', region, `db-proxy-endpoint:${text(input['DBProxyEndpointName'])}`)),
  ],
  'rds:DescribeDBProxyTargets': (input, { region }) =>
    [`db-proxy:${text(input['DBProxyName'])}`, 'target-group:default'].map((part) =>
      ask('rds:DescribeDBProxyTargets', arn('rds', region, part)),
    ),
  'sqs:GetQueueAttributes': (input, { region }) => [
    ask('sqs:GetQueueAttributes', arn('sqs', region, text(input['QueueUrl']).split('/').at(-1) ?? '')),
  ],
  'sqs:GetQueueUrl': (input, { region }) => [ask('sqs:GetQueueUrl', arn('sqs', region, text(input['QueueName'])))],
  'sns:GetTopicAttributes': (input) => [ask('sns:GetTopicAttributes', text(input['TopicArn']))],
  'ssm:DescribeParameters': anywhere('ssm:DescribeParameters'),
  'service-quotas:GetAWSDefaultServiceQuota': anywhere('servicequotas:GetAWSDefaultServiceQuota'),
  'service-quotas:GetServiceQuota': (input, { region }) => [
    ask(
      'servicequotas:GetServiceQuota',
      arn('servicequotas', region, `${text(input['ServiceCode'])}/${text(input['QuotaCode'])}`),
    ),
  ],
  'elastic-load-balancing-v2:DescribeTargetGroups': anywhere('elasticloadbalancing:DescribeTargetGroups'),
  'dynamodb:DescribeTable': (input, call) => [
    ask('dynamodb:DescribeTable', arn('dynamodb', call.region, `table/${text(input['TableName'])}`)),
  ],
  's3:GetBucketEncryption': (input) => [ask('s3:GetEncryptionConfiguration', `arn:aws:s3:::${text(input['Bucket'])}`)],
  's3:GetBucketReplication': (input) => [
    ask('s3:GetReplicationConfiguration', `arn:aws:s3:::${text(input['Bucket'])}`),
  ],
  'ecs:DescribeServiceRevisions': (input) =>
    (input['serviceRevisionArns'] as string[])
      .flatMap((revision) => [revision, revision.replace(/:service-revision(\/.*)\/\d+$/, ':service$1')])
      .map((resource) => ask('ecs:DescribeServiceRevisions', resource)),
  'ecs:DescribeCapacityProviders': (input, { region }) =>
    (input['capacityProviders'] as string[]).map((name) =>
      ask('ecs:DescribeCapacityProviders', arn('ecs', region, `capacity-provider/${name}`)),
    ),
  'ecs:DescribeContainerInstances': (input) =>
    (input['containerInstances'] as string[]).map((host) => ask('ecs:DescribeContainerInstances', host)),
  'ecs:ListContainerInstances': (input, { region }) => [
    ask('ecs:ListContainerInstances', arn('ecs', region, `cluster/${text(input['cluster'])}`)),
  ],
  'ecs:DescribeTaskDefinition': anywhere('ecs:DescribeTaskDefinition'),
  'secrets-manager:DescribeSecret': (input, { region }) => {
    const id = text(input['SecretId']);
    return [
      ask('secretsmanager:DescribeSecret', id.startsWith('arn:') ? id : arn('secretsmanager', region, `secret:${id}`)),
    ];
  },
  'secrets-manager:ListSecretVersionIds': (input) => [
    ask('secretsmanager:ListSecretVersionIds', text(input['SecretId'])),
  ],
  'kms:ListGrants': (input) => [ask('kms:ListGrants', text(input['KeyId']))],
};
