import { ACMClient, DescribeCertificateCommand } from '@aws-sdk/client-acm';
import {
  ApplicationAutoScalingClient,
  DescribeScalableTargetsCommand,
  DescribeScheduledActionsCommand,
} from '@aws-sdk/client-application-auto-scaling';
import {
  AutoScalingClient,
  DescribeAutoScalingGroupsCommand,
  DescribeScheduledActionsCommand as DescribeGroupScheduleCommand,
} from '@aws-sdk/client-auto-scaling';
import { CloudWatchClient, GetMetricDataCommand } from '@aws-sdk/client-cloudwatch';
import {
  CognitoIdentityProviderClient,
  DescribeUserPoolCommand,
  ListUserPoolReplicasCommand,
} from '@aws-sdk/client-cognito-identity-provider';
import { DescribeTableCommand, DynamoDBClient } from '@aws-sdk/client-dynamodb';
import {
  DescribeInstanceTypesCommand,
  DescribeLaunchTemplateVersionsCommand,
  DescribeImagesCommand as DescribeMachineImagesCommand,
  DescribeRouteTablesCommand,
  DescribeSubnetsCommand,
  DescribeTransitGatewayVpcAttachmentsCommand,
  DescribeVpcsCommand,
  EC2Client,
} from '@aws-sdk/client-ec2';
import { DescribeImagesCommand, ECRClient } from '@aws-sdk/client-ecr';
import { DescribeServicesCommand, DescribeTaskDefinitionCommand, ECSClient } from '@aws-sdk/client-ecs';
import {
  DescribeListenersCommand,
  DescribeRulesCommand,
  DescribeTargetGroupsCommand,
  DescribeTargetHealthCommand,
  ElasticLoadBalancingV2Client,
} from '@aws-sdk/client-elastic-load-balancing-v2';
import {
  DescribeGlobalReplicationGroupsCommand,
  DescribeReplicationGroupsCommand,
  ElastiCacheClient,
} from '@aws-sdk/client-elasticache';
import { GetRoleCommand, IAMClient } from '@aws-sdk/client-iam';
import { DescribeKeyCommand, KMSClient, ListGrantsCommand } from '@aws-sdk/client-kms';
import { GetAccountSettingsCommand, GetFunctionConcurrencyCommand, LambdaClient } from '@aws-sdk/client-lambda';
import {
  DescribeDBClustersCommand,
  DescribeDBInstancesCommand,
  DescribeDBParameterGroupsCommand,
  DescribeDBProxiesCommand,
  DescribeDBProxyEndpointsCommand,
  DescribeGlobalClustersCommand,
  DescribeOrderableDBInstanceOptionsCommand,
  RDSClient,
} from '@aws-sdk/client-rds';
import {
  GetHealthCheckCommand,
  GetHostedZoneCommand,
  ListResourceRecordSetsCommand,
  Route53Client,
} from '@aws-sdk/client-route-53';
import { GetRoutingControlStateCommand, Route53RecoveryClusterClient } from '@aws-sdk/client-route53-recovery-cluster';
import {
  GetBucketEncryptionCommand,
  GetBucketReplicationCommand,
  GetBucketVersioningCommand,
  HeadBucketCommand,
  S3Client,
} from '@aws-sdk/client-s3';
import { DescribeSecretCommand, SecretsManagerClient } from '@aws-sdk/client-secrets-manager';
import {
  GetAWSDefaultServiceQuotaCommand,
  GetServiceQuotaCommand,
  ServiceQuotasClient,
} from '@aws-sdk/client-service-quotas';
import { GetQueueAttributesCommand, GetQueueUrlCommand, SQSClient } from '@aws-sdk/client-sqs';
import { DescribeParametersCommand, SSMClient } from '@aws-sdk/client-ssm';
import type { ReadAction } from '../../core/checks/actions.ts';
import type { ReadRequest } from '../../core/checks/check.ts';

export type SdkClientConfig = { readonly region: string };

interface Client {
  send(command: unknown): Promise<unknown>;
}
/**
 * The SDK classes that call an action. The SDK's types of inputs and answers end here. A question is data, and its own
 * schema checks the answer.
 */
interface SdkCall {
  readonly client: new (settings: never) => unknown;
  readonly command: new (input: never) => unknown;
}

const sdkCall = (client: SdkCall['client'], command: SdkCall['command']): SdkCall => ({ client, command });

const SDK_CALLS: Readonly<Record<ReadAction, SdkCall>> = {
  'acm:DescribeCertificate': sdkCall(ACMClient, DescribeCertificateCommand),
  'application-autoscaling:DescribeScalableTargets': sdkCall(
    ApplicationAutoScalingClient,
    DescribeScalableTargetsCommand,
  ),
  'application-autoscaling:DescribeScheduledActions': sdkCall(
    ApplicationAutoScalingClient,
    DescribeScheduledActionsCommand,
  ),
  'autoscaling:DescribeAutoScalingGroups': sdkCall(AutoScalingClient, DescribeAutoScalingGroupsCommand),
  'autoscaling:DescribeScheduledActions': sdkCall(AutoScalingClient, DescribeGroupScheduleCommand),
  'cloudwatch:GetMetricData': sdkCall(CloudWatchClient, GetMetricDataCommand),
  'cognito-idp:DescribeUserPool': sdkCall(CognitoIdentityProviderClient, DescribeUserPoolCommand),
  'cognito-idp:ListUserPoolReplicas': sdkCall(CognitoIdentityProviderClient, ListUserPoolReplicasCommand),
  'dynamodb:DescribeTable': sdkCall(DynamoDBClient, DescribeTableCommand),
  'ec2:DescribeImages': sdkCall(EC2Client, DescribeMachineImagesCommand),
  'ec2:DescribeInstanceTypes': sdkCall(EC2Client, DescribeInstanceTypesCommand),
  'ec2:DescribeLaunchTemplateVersions': sdkCall(EC2Client, DescribeLaunchTemplateVersionsCommand),
  'ec2:DescribeRouteTables': sdkCall(EC2Client, DescribeRouteTablesCommand),
  'ec2:DescribeSubnets': sdkCall(EC2Client, DescribeSubnetsCommand),
  'ec2:DescribeTransitGatewayVpcAttachments': sdkCall(EC2Client, DescribeTransitGatewayVpcAttachmentsCommand),
  'ec2:DescribeVpcs': sdkCall(EC2Client, DescribeVpcsCommand),
  'ecr:DescribeImages': sdkCall(ECRClient, DescribeImagesCommand),
  'ecs:DescribeServices': sdkCall(ECSClient, DescribeServicesCommand),
  'ecs:DescribeTaskDefinition': sdkCall(ECSClient, DescribeTaskDefinitionCommand),
  'elasticache:DescribeGlobalReplicationGroups': sdkCall(ElastiCacheClient, DescribeGlobalReplicationGroupsCommand),
  'elasticache:DescribeReplicationGroups': sdkCall(ElastiCacheClient, DescribeReplicationGroupsCommand),
  'elasticloadbalancing:DescribeListeners': sdkCall(ElasticLoadBalancingV2Client, DescribeListenersCommand),
  'elasticloadbalancing:DescribeRules': sdkCall(ElasticLoadBalancingV2Client, DescribeRulesCommand),
  'elasticloadbalancing:DescribeTargetGroups': sdkCall(ElasticLoadBalancingV2Client, DescribeTargetGroupsCommand),
  'elasticloadbalancing:DescribeTargetHealth': sdkCall(ElasticLoadBalancingV2Client, DescribeTargetHealthCommand),
  'iam:GetRole': sdkCall(IAMClient, GetRoleCommand),
  'kms:DescribeKey': sdkCall(KMSClient, DescribeKeyCommand),
  'kms:ListGrants': sdkCall(KMSClient, ListGrantsCommand),
  'lambda:GetAccountSettings': sdkCall(LambdaClient, GetAccountSettingsCommand),
  'lambda:GetFunctionConcurrency': sdkCall(LambdaClient, GetFunctionConcurrencyCommand),
  'rds:DescribeDBClusters': sdkCall(RDSClient, DescribeDBClustersCommand),
  'rds:DescribeDBInstances': sdkCall(RDSClient, DescribeDBInstancesCommand),
  'rds:DescribeDBParameterGroups': sdkCall(RDSClient, DescribeDBParameterGroupsCommand),
  'rds:DescribeDBProxies': sdkCall(RDSClient, DescribeDBProxiesCommand),
  'rds:DescribeDBProxyEndpoints': sdkCall(RDSClient, DescribeDBProxyEndpointsCommand),
  'rds:DescribeGlobalClusters': sdkCall(RDSClient, DescribeGlobalClustersCommand),
  'rds:DescribeOrderableDBInstanceOptions': sdkCall(RDSClient, DescribeOrderableDBInstanceOptionsCommand),
  'route53-recovery-cluster:GetRoutingControlState': sdkCall(
    Route53RecoveryClusterClient,
    GetRoutingControlStateCommand,
  ),
  'route53:GetHealthCheck': sdkCall(Route53Client, GetHealthCheckCommand),
  'route53:GetHostedZone': sdkCall(Route53Client, GetHostedZoneCommand),
  'route53:ListResourceRecordSets': sdkCall(Route53Client, ListResourceRecordSetsCommand),
  's3:GetBucketVersioning': sdkCall(S3Client, GetBucketVersioningCommand),
  's3:GetEncryptionConfiguration': sdkCall(S3Client, GetBucketEncryptionCommand),
  's3:GetReplicationConfiguration': sdkCall(S3Client, GetBucketReplicationCommand),
  's3:ListBucket': sdkCall(S3Client, HeadBucketCommand),
  'secretsmanager:DescribeSecret': sdkCall(SecretsManagerClient, DescribeSecretCommand),
  'servicequotas:GetAWSDefaultServiceQuota': sdkCall(ServiceQuotasClient, GetAWSDefaultServiceQuotaCommand),
  'servicequotas:GetServiceQuota': sdkCall(ServiceQuotasClient, GetServiceQuotaCommand),
  'sqs:GetQueueAttributes': sdkCall(SQSClient, GetQueueAttributesCommand),
  'sqs:GetQueueUrl': sdkCall(SQSClient, GetQueueUrlCommand),
  'ssm:DescribeParameters': sdkCall(SSMClient, DescribeParametersCommand),
};

/** Makes calls with one client a service and endpoint, as long as it is kept. */
export function createSdkReader(getClientConfig: (region: string) => SdkClientConfig) {
  const clients = new Map<string, Client>();
  return ({ action, region, endpoint, input }: ReadCall): Promise<unknown> => {
    const { client: Client, command: Command } = SDK_CALLS[action];
    const key = `${action.split(':')[0]} ${endpoint ?? region}`;
    // SQS's client would prefer the host of a queue's URL to AWS_ENDPOINT_URL.
    const clientConfig = {
      ...getClientConfig(region),
      useQueueUrlAsEndpoint: false,
      ...(endpoint === undefined ? {} : { endpoint }),
    };
    const client = clients.get(key) ?? (new Client(clientConfig as never) as Client);
    clients.set(key, client);
    return client.send(new Command(input as never));
  };
}

/** A question without the shape of its answer. */
type ReadCall = Omit<ReadRequest<unknown>, 'answer'>;
export type SdkReader = ReturnType<typeof createSdkReader>;
