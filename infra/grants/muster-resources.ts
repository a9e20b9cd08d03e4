import { APPLICATION_CHANGING_KINDS, OPERATION_KINDS } from '../../core/base/kinds.ts';
import { getDeployedFunctionName, getLeaseTableName, getRunbookBucketName } from '../../core/base/names.ts';
import type { SecretKind } from '../../core/base/secrets.ts';
import { INDEX_STREAM_SUFFIX, type StreamKind } from '../../core/base/streams.ts';
import { hasArmedApplication } from '../../core/engine/armed.ts';
import {
  ACCOUNT_ID,
  buildArn,
  buildGlobalArn,
  type DeploymentTarget,
  getFunctionArn,
  getLogGroupName,
  getMachineArn,
  getTableArn,
  getTopicArn,
  listHomeRegions,
} from '../deployment-target.ts';
import { type Grant, grantIfAnyResource } from './grant.ts';

/** Resources of Muster's own whose ARNs only CloudFormation knows. */
export interface MusterResourceArns {
  readonly secretArns: Readonly<Record<SecretKind, string>>;
  /** Signs the ledger's chain. */
  readonly macKeyArn: string;
  /** Encrypts the ledger's table. */
  readonly dataKeyArn: string;
  readonly streamArn: string;
  readonly archiveBucketArn: string;
  readonly deadLetterQueueArn: string;
  /** Missing without a webhook. */
  readonly webhookSecretArn?: string;
  /** Missing unless an application with `mode: move` has `drill.isolate`. */
  readonly experimentTemplateArns?: readonly string[];
}

/** Names in place of those ARNs, for readers of the grants that have no stack. */
export const ARN_STAND_INS: MusterResourceArns = {
  secretArns: { signing: '<secret: signing>', botToken: '<secret: bot token>', selfTest: '<secret: self-test key>' },
  macKeyArn: '<key: MAC>',
  dataKeyArn: '<key: data>',
  streamArn: '<the table’s stream>',
  archiveBucketArn: '<archive bucket>',
  deadLetterQueueArn: '<dropped queue>',
};

/** The indexes are a part of app#, so that every reader of a lock may read them. Their writer cannot take a lock. */
type Partition = StreamKind | 'index';

/**
 * Rights to partitions of the ledger. `ForAllValues` alone is true of a request without a key, hence `Null`
 * (DynamoDB developer guide, "Using IAM policy conditions for fine-grained access control").
 */
const buildPartitionConditions = (
  deployment: DeploymentTarget,
  kinds: readonly Partition[],
): NonNullable<Grant['conditions']> => ({
  'ForAllValues:StringLike': {
    'dynamodb:LeadingKeys': kinds.map((kind) =>
      kind === 'index' ? `app#${deployment.region}#*${INDEX_STREAM_SUFFIX}-*` : `${kind}#${deployment.region}#*`,
    ),
  },
  Null: { 'dynamodb:LeadingKeys': 'false' },
});

/** DynamoDB uses the table's key with the caller's rights (DynamoDB developer guide, "Encryption at rest usage notes"). */
const KMS_READ_ACTIONS = ['kms:Decrypt', 'kms:DescribeKey'];
const KMS_WRITE_ACTIONS = ['kms:Encrypt', 'kms:GenerateDataKey', 'kms:ReEncryptFrom', 'kms:ReEncryptTo'];

/**
 * Grants reads and appends. PutItem is the only write, so Muster may not update or delete an item. The code of the
 * append adds the condition that the item is new.
 */
export function allowLedger(
  deployment: DeploymentTarget,
  arns: MusterResourceArns,
  readableStreams: readonly StreamKind[],
  appendableStreams: readonly Partition[],
  /** With `canReadByKey` the function may read the later events of a stream by their keys. */
  { canReadByKey = true }: { readonly canReadByKey?: boolean } = {},
): readonly Grant[] {
  const tableResources = [getTableArn(deployment)];
  const viaService = { 'kms:ViaService': `dynamodb.${deployment.region}.amazonaws.com` };
  const dataKeyScope = { resources: [arns.dataKeyArn], conditions: { StringEquals: viaService } };
  return [
    {
      sid: 'LedgerRead',
      actions: [...(canReadByKey ? ['dynamodb:BatchGetItem'] : []), 'dynamodb:Query'],
      resources: tableResources,
      conditions: buildPartitionConditions(deployment, readableStreams),
    },
    {
      sid: 'LedgerKey',
      actions: appendableStreams.length === 0 ? KMS_READ_ACTIONS : [...KMS_READ_ACTIONS, ...KMS_WRITE_ACTIONS],
      ...dataKeyScope,
    },
    ...(appendableStreams.length === 0
      ? []
      : [
          {
            sid: 'LedgerAppend',
            actions: ['dynamodb:PutItem'],
            resources: tableResources,
            conditions: buildPartitionConditions(deployment, appendableStreams),
          },
          {
            sid: 'LedgerSign',
            actions: ['kms:GenerateMac'],
            resources: [arns.macKeyArn],
            conditions: { StringEquals: { 'kms:MacAlgorithm': 'HMAC_SHA_256' } },
          },
        ]),
  ];
}

/** A function may write its own lease, and no other's. */
export const allowLease = ({ prefix, region }: DeploymentTarget, name: string): readonly Grant[] => [
  {
    sid: 'Lease',
    actions: ['dynamodb:PutItem'],
    resources: [buildArn('dynamodb', region, `table/${getLeaseTableName(prefix)}`)],
    conditions: {
      'ForAllValues:StringEquals': { 'dynamodb:LeadingKeys': [getDeployedFunctionName(prefix, name)] },
      Null: { 'dynamodb:LeadingKeys': 'false' },
    },
  },
];

/** Before a call that nothing brings back: were the votes signed with the ledger's key? */
export const allowVerifyVotes = (arns: MusterResourceArns): readonly Grant[] => [
  {
    sid: 'LedgerVerify',
    actions: ['kms:VerifyMac'],
    resources: [arns.macKeyArn],
    conditions: { StringEquals: { 'kms:MacAlgorithm': 'HMAC_SHA_256' } },
  },
];

export const allowReadSecrets = (arns: MusterResourceArns, ...kinds: readonly SecretKind[]): readonly Grant[] => [
  {
    sid: 'Secrets',
    actions: ['secretsmanager:GetSecretValue'],
    resources: kinds.map((kind) => arns.secretArns[kind]),
  },
];

export const allowInvoke = (deployment: DeploymentTarget, ...names: readonly string[]): readonly Grant[] => [
  {
    sid: 'Invoke',
    actions: ['lambda:InvokeFunction'],
    resources: names.map((name) => getFunctionArn(deployment, name)),
  },
];

/** The call carries only a name. The function that gets it reads every fact from the ledger. */
export const allowInvokeIfArmed = (deployment: DeploymentTarget, name: string): readonly Grant[] =>
  hasArmedApplication(deployment.scopedConfig) ? allowInvoke(deployment, name) : [];

const listMachineArns = (deployment: DeploymentTarget): readonly string[] =>
  OPERATION_KINDS.map((kind) => getMachineArn(deployment, kind));

export const allowStartExecutions = (deployment: DeploymentTarget): readonly Grant[] => [
  { sid: 'Start', actions: ['states:StartExecution'], resources: listMachineArns(deployment) },
];

/** The right to list running executions, which a deployment would change while people use them. */
export const allowListExecutions = (deployment: DeploymentTarget): readonly Grant[] => [
  {
    sid: 'Running',
    actions: ['states:ListExecutions'],
    resources: APPLICATION_CHANGING_KINDS.map((kind) => getMachineArn(deployment, kind)),
  },
];

export const allowDescribeExecutions = (deployment: DeploymentTarget): readonly Grant[] => [
  {
    sid: 'Executions',
    actions: ['states:DescribeExecution'],
    resources: OPERATION_KINDS.map((kind) =>
      buildArn('states', deployment.region, `execution:${deployment.prefix}-${kind}:*`),
    ),
    wildcardReason: 'an execution is named after its operation, which does not exist yet',
  },
];

/** The task token names the execution; the right is checked on its state machine. */
export const allowSendTaskSuccess = (): readonly Grant[] => [
  {
    sid: 'Wake',
    actions: ['states:SendTaskSuccess'],
    resources: ['*'],
    wildcardReason: 'AWS takes no resources here: the caller must know the task’s token, which only the ledger holds',
  },
];

/** The topic that `muster.yaml` pages people through. */
export const allowPagePeople = (deployment: DeploymentTarget): readonly Grant[] => {
  const pagingTopicArn = deployment.scopedConfig.paging?.topicArn;
  return grantIfAnyResource({
    sid: 'Page',
    actions: ['sns:Publish'],
    resources: pagingTopicArn === undefined ? [] : [pagingTopicArn],
  });
};

/** A stream mapping reads on the function's behalf (Lambda developer guide, "Using Lambda with DynamoDB"). */
export const allowReadTableStream = (arns: MusterResourceArns): readonly Grant[] => [
  {
    sid: 'Stream',
    actions: ['dynamodb:DescribeStream', 'dynamodb:GetRecords', 'dynamodb:GetShardIterator'],
    resources: [arns.streamArn],
  },
  // No condition here: which service's name the stream's own reads carry is not documented.
  { sid: 'StreamKey', actions: ['kms:Decrypt'], resources: [arns.dataKeyArn] },
  {
    sid: 'Streams',
    actions: ['dynamodb:ListStreams'],
    resources: ['*'],
    wildcardReason: 'ListStreams has no resource-level permission, and Lambda asks for it when the mapping is made',
  },
];

/** Events that Lambda gave up on are kept by Lambda with the function's role. */
export const allowSendToDeadLetterQueue = (arns: MusterResourceArns): readonly Grant[] => [
  { sid: 'Dropped', actions: ['sqs:SendMessage'], resources: [arns.deadLetterQueueArn] },
];

/** It may not read what it wrote: names and ETags say enough. */
export const allowWriteArchive = (arns: MusterResourceArns): readonly Grant[] => [
  { sid: 'ArchiveNames', actions: ['s3:ListBucket'], resources: [arns.archiveBucketArn] },
  {
    sid: 'Archive',
    actions: ['s3:PutObject'],
    resources: [`${arns.archiveBucketArn}/*`],
    wildcardReason: 'one object an event of the ledger',
  },
];

/** The runbooks for when Muster is gone; it may not read or remove them. */
export const allowExportRunbooks = (deployment: DeploymentTarget): readonly Grant[] => [
  {
    sid: 'Runbooks',
    actions: ['s3:PutObject'],
    resources: [...new Set([deployment.region, ...listHomeRegions(deployment)])].map((region) =>
      buildGlobalArn('s3', `${getRunbookBucketName(deployment.prefix, ACCOUNT_ID, region)}/*`),
    ),
    wildcardReason: 'a runbook and three scripts for each application',
  },
];

/** Every function's own log group and no other. */
export const allowWriteLogs = (deployment: DeploymentTarget, name: string): readonly Grant[] => [
  {
    sid: 'Logs',
    actions: ['logs:CreateLogStream', 'logs:PutLogEvents'],
    resources: [buildArn('logs', deployment.region, `log-group:${getLogGroupName(deployment, name)}:*`)],
    wildcardReason: 'Lambda names the log streams of a log group itself',
  },
];

/** The events of home's Aurora go to the stack's own topic. */
export const allowRelayAuroraEvents = (deployment: DeploymentTarget): readonly Grant[] => [
  { sid: 'Relay', actions: ['sns:Publish'], resources: [getTopicArn(deployment)] },
];

/** A state machine writes its log with this. */
export const DELIVER_LOGS_GRANT: Grant = {
  sid: 'Logs',
  actions: [
    'logs:CreateLogDelivery',
    'logs:GetLogDelivery',
    'logs:UpdateLogDelivery',
    'logs:DeleteLogDelivery',
    'logs:ListLogDeliveries',
    'logs:PutResourcePolicy',
    'logs:DescribeResourcePolicies',
    'logs:DescribeLogGroups',
  ],
  resources: ['*'],
  wildcardReason: 'log deliveries have no resource-level permissions (Step Functions, "Logging", "IAM policies")',
};

/** A variable of the receiver tells the deploy check which entrance is deployed. */
export const allowCheckDeployment = (deployment: DeploymentTarget): readonly Grant[] => [
  ...allowListExecutions(deployment),
  {
    sid: 'SeeEntrance',
    actions: ['lambda:GetFunctionConfiguration'],
    resources: [getFunctionArn(deployment, 'slack')],
  },
];
