import { parseDenial } from '../../core/base/failed-call-log.ts';
import { AWS_WORDS } from './aws-words.ts';

/** Maps the SDK's name of each service that Muster calls to its prefix in IAM. */
const IAM_PREFIXES: Readonly<Record<string, string>> = {
  ACM: 'acm',
  ApiGatewayV2: 'apigateway',
  ApplicationAutoScaling: 'application-autoscaling',
  AutoScaling: 'autoscaling',
  CloudFront: 'cloudfront',
  CloudTrail: 'cloudtrail',
  CloudWatch: 'cloudwatch',
  CloudWatchLogs: 'logs',
  CodeBuild: 'codebuild',
  CognitoIdentityProvider: 'cognito-idp',
  DynamoDB: 'dynamodb',
  EC2: 'ec2',
  ECR: 'ecr',
  ECS: 'ecs',
  EKS: 'eks',
  ElastiCache: 'elasticache',
  ElasticLoadBalancingV2: 'elasticloadbalancing',
  EventBridge: 'events',
  Fis: 'fis',
  GlobalAccelerator: 'globalaccelerator',
  IAM: 'iam',
  KMS: 'kms',
  Lambda: 'lambda',
  RDS: 'rds',
  Route53: 'route53',
  Route53RecoveryCluster: 'route53-recovery-cluster',
  Route53RecoveryControlConfig: 'route53-recovery-control-config',
  S3: 's3',
  S3Control: 's3',
  Scheduler: 'scheduler',
  SecretsManager: 'secretsmanager',
  ServiceQuotas: 'servicequotas',
  SFN: 'states',
  SNS: 'sns',
  SQS: 'sqs',
  SSM: 'ssm',
  STS: 'sts',
  WAFV2: 'wafv2',
};
const KNOWN_PREFIXES = new Set(Object.values(IAM_PREFIXES));

/** The calls whose permission has another name (Service Authorization Reference). */
const ACTION_BY_CALL: Readonly<Record<string, string>> = {
  'lambda:Invoke': 'lambda:InvokeFunction',
  's3:GetBucketEncryption': 's3:GetEncryptionConfiguration',
  's3:GetBucketReplication': 's3:GetReplicationConfiguration',
  's3:HeadBucket': 's3:ListBucket',
  's3:HeadObject': 's3:GetObject',
  's3:ListObjectsV2': 's3:ListBucket',
};

/** `SFN`, `StartExecution` -> `states:StartExecution`. */
export const formatCall = (service: string, operation: string): string =>
  `${IAM_PREFIXES[service] ?? service.toLowerCase()}:${operation}`;

export const getActionOfCall = (call: string): string => ACTION_BY_CALL[call] ?? call;

/**
 * Returns an IAM action or an error code with `*` for each word that is not AWS's, such as `rds:Describe*Clusters`.
 * Returns undefined for a text of another form.
 */
export function maskAwsName(text: string): string | undefined {
  const [, prefix, name] = /^(?:([a-z][a-z0-9-]*):)?([A-Z][\w.]{0,99})$/.exec(text) ?? [];
  if (name === undefined) return undefined;

  const masked = name
    .replace(/[A-Z]+\d*(?![a-z])|[A-Z][a-z]+|[^A-Z._]+/g, (word) => (AWS_WORDS.has(word) ? word : '*'))
    .replace(/\*+/g, '*');
  return prefix === undefined ? masked : `${KNOWN_PREFIXES.has(prefix) ? prefix : '*'}:${masked}`;
}

/** Returns the IAM actions that a text names. The end of an ARN, such as `function:Orders`, is none. */
export const findActions = (text: string): readonly string[] =>
  [...text.matchAll(/(?<![\w:/.-])([a-z][a-z0-9-]*):[A-Z]\w+/g)].flatMap(([action, prefix = '']) =>
    KNOWN_PREFIXES.has(prefix) ? action : [],
  );

/** A driver's message may also begin with a name and a colon, so a code must have one of these words. */
const ERROR_WORD_PATTERN =
  /Exception|Fault|Error|Fail|Denied|Forbidden|Unauthorized|Invalid|Not[A-Z]|NoSuch|Throttl|Exceeded|Unavailable|Exists|InUse/;

/** Returns the error code and the denial in a text that quotes AWS as `toCallFailure` does: `Code: message`. */
export function findAwsError(text: string) {
  const { action, policy } = parseDenial(text);
  const code = text.match(/(?<=^|[ (])[A-Z][\w.]+(?=: )/g)?.find((word) => ERROR_WORD_PATTERN.test(word));
  return { code, deniedAction: action, deniedBy: policy };
}
