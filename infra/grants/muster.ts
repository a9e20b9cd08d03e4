import { KINDS, MOVING_KINDS } from '../../core/base/kinds.ts';
import { functionName, leaseTableName, runbookBucketName } from '../../core/base/names.ts';
import type { Secret } from '../../core/base/secrets.ts';
import type { StreamKind } from '../../core/base/streams.ts';
import { hasArmedApplication } from '../../core/engine/armed.ts';
import {
  ACCOUNT_ID,
  arn,
  type DeploymentTarget,
  functionArn,
  globalArn,
  listHomeRegions,
  logGroupName,
  machineArn,
  tableArn,
  topicArn,
} from '../deployment-target.ts';
import { type Grant, grantIfAny } from './grant.ts';

/** Resources of Muster's own whose ARNs only CloudFormation knows. */
export interface OwnArns {
  readonly secretArns: Readonly<Record<Secret, string>>;
  /** Signs the ledger's chain. */
  readonly macKeyArn: string;
  /** Encrypts the ledger's table. */
  readonly dataKeyArn: string;
  readonly streamArn: string;
  readonly archiveArn: string;
  readonly droppedQueueArn: string;
  /** Missing without a webhook. */
  readonly webhookSecretArn?: string;
  /** Missing without `drill.isolate`. */
  readonly experimentTemplateArns?: readonly string[];
}

/**
 * Rights to partitions of the ledger. `ForAllValues` alone is true of a request without a key, hence `Null`
 * (DynamoDB developer guide, "Using IAM policy conditions for fine-grained access control").
 */
const partitionConditions = (
  deployment: DeploymentTarget,
  kinds: readonly StreamKind[],
): NonNullable<Grant['conditions']> => ({
  'ForAllValues:StringLike': { 'dynamodb:LeadingKeys': kinds.map((kind) => `${kind}#${deployment.region}#*`) },
  Null: { 'dynamodb:LeadingKeys': 'false' },
});

/** DynamoDB uses the table's key with the caller's rights (DynamoDB developer guide, "Encryption at rest usage notes"). */
const KEY_READS = ['kms:Decrypt', 'kms:DescribeKey'];
const KEY_WRITES = ['kms:Encrypt', 'kms:GenerateDataKey', 'kms:ReEncryptFrom', 'kms:ReEncryptTo'];

/**
 * Grants reads and appends. PutItem is the only write, so Muster may not update or delete an item. The code of the
 * append adds the condition that the item is new.
 */
export function allowLedger(
  deployment: DeploymentTarget,
  ownArns: OwnArns,
  reads: readonly StreamKind[],
  appends: readonly StreamKind[],
  /** With `follows` the function may read the later events of a stream by their keys. */
  { follows = true }: { readonly follows?: boolean } = {},
): readonly Grant[] {
  const table = [tableArn(deployment)];
  const viaService = { 'kms:ViaService': `dynamodb.${deployment.region}.amazonaws.com` };
  const key = { resources: [ownArns.dataKeyArn], conditions: { StringEquals: viaService } };
  return [
    {
      sid: 'LedgerRead',
      actions: [...(follows ? ['dynamodb:BatchGetItem'] : []), 'dynamodb:Query'],
      resources: table,
      conditions: partitionConditions(deployment, reads),
    },
    { sid: 'LedgerKey', actions: appends.length === 0 ? KEY_READS : [...KEY_READS, ...KEY_WRITES], ...key },
    ...(appends.length === 0
      ? []
      : [
          {
            sid: 'LedgerAppend',
            actions: ['dynamodb:PutItem'],
            resources: table,
            conditions: partitionConditions(deployment, appends),
          },
          {
            sid: 'LedgerSign',
            actions: ['kms:GenerateMac'],
            resources: [ownArns.macKeyArn],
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
    resources: [arn('dynamodb', region, `table/${leaseTableName(prefix)}`)],
    conditions: {
      'ForAllValues:StringEquals': { 'dynamodb:LeadingKeys': [functionName(prefix, name)] },
      Null: { 'dynamodb:LeadingKeys': 'false' },
    },
  },
];

/** Before a call that nothing brings back: were the votes signed with the ledger's key? */
export const allowVerifyVotes = (ownArns: OwnArns): readonly Grant[] => [
  {
    sid: 'LedgerVerify',
    actions: ['kms:VerifyMac'],
    resources: [ownArns.macKeyArn],
    conditions: { StringEquals: { 'kms:MacAlgorithm': 'HMAC_SHA_256' } },
  },
];

export const allowReadSecrets = (ownArns: OwnArns, ...secrets: readonly Secret[]): readonly Grant[] => [
  {
    sid: 'Secrets',
    actions: ['secretsmanager:GetSecretValue'],
    resources: secrets.map((secret) => ownArns.secretArns[secret]),
  },
];

export const allowInvoke = (deployment: DeploymentTarget, ...names: readonly string[]): readonly Grant[] => [
  { sid: 'Invoke', actions: ['lambda:InvokeFunction'], resources: names.map((name) => functionArn(deployment, name)) },
];

/** The call carries only a name. The function that gets it reads every fact from the ledger. */
export const allowInvokeIfArmed = (deployment: DeploymentTarget, name: string): readonly Grant[] =>
  hasArmedApplication(deployment.config) ? allowInvoke(deployment, name) : [];

const machineArns = (deployment: DeploymentTarget): readonly string[] =>
  KINDS.map((kind) => machineArn(deployment, kind));

export const allowStartExecutions = (deployment: DeploymentTarget): readonly Grant[] => [
  { sid: 'Start', actions: ['states:StartExecution'], resources: machineArns(deployment) },
];

/** The right to list running executions, which a deployment would change while people use them. */
export const allowListExecutions = (deployment: DeploymentTarget): readonly Grant[] => [
  {
    sid: 'Running',
    actions: ['states:ListExecutions'],
    resources: MOVING_KINDS.map((kind) => machineArn(deployment, kind)),
  },
];

export const allowDescribeExecutions = (deployment: DeploymentTarget): readonly Grant[] => [
  {
    sid: 'Executions',
    actions: ['states:DescribeExecution'],
    resources: KINDS.map((kind) => arn('states', deployment.region, `execution:${deployment.prefix}-${kind}:*`)),
    pattern: 'an execution is named after its operation, which does not exist yet',
  },
];

/** The task token names the execution; the right is checked on its state machine. */
export const allowSendTaskSuccess = (): readonly Grant[] => [
  {
    sid: 'Wake',
    actions: ['states:SendTaskSuccess'],
    resources: ['*'],
    pattern: 'AWS takes no resources here: the caller must know the task’s token, which only the ledger holds',
  },
];

/** The topic that `muster.yaml` pages people through. */
export const allowPage = (deployment: DeploymentTarget): readonly Grant[] => {
  const topic = deployment.config.paging?.topicArn;
  return grantIfAny({ sid: 'Page', actions: ['sns:Publish'], resources: topic === undefined ? [] : [topic] });
};

/** A stream mapping reads on the function's behalf (Lambda developer guide, "Using Lambda with DynamoDB"). */
export const allowReadStream = (ownArns: OwnArns): readonly Grant[] => [
  {
    sid: 'Stream',
    actions: ['dynamodb:DescribeStream', 'dynamodb:GetRecords', 'dynamodb:GetShardIterator'],
    resources: [ownArns.streamArn],
  },
  // No condition here: which service's name the stream's own reads carry is not documented.
  { sid: 'StreamKey', actions: ['kms:Decrypt'], resources: [ownArns.dataKeyArn] },
  {
    sid: 'Streams',
    actions: ['dynamodb:ListStreams'],
    resources: ['*'],
    pattern: 'ListStreams has no resource-level permission, and Lambda asks for it when the mapping is made',
  },
];

/** Events that Lambda gave up on are kept by Lambda with the function's role. */
export const allowSendDropped = (ownArns: OwnArns): readonly Grant[] => [
  { sid: 'Dropped', actions: ['sqs:SendMessage'], resources: [ownArns.droppedQueueArn] },
];

/** It may not read what it wrote: names and ETags say enough. */
export const allowWriteArchive = (ownArns: OwnArns): readonly Grant[] => [
  { sid: 'ArchiveNames', actions: ['s3:ListBucket'], resources: [ownArns.archiveArn] },
  {
    sid: 'Archive',
    actions: ['s3:PutObject'],
    resources: [`${ownArns.archiveArn}/*`],
    pattern: 'one object an event of the ledger',
  },
];

/** The runbooks for when Muster is gone; it may not read or remove them. */
export const allowExportRunbooks = (deployment: DeploymentTarget): readonly Grant[] => [
  {
    sid: 'Runbooks',
    actions: ['s3:PutObject'],
    resources: [...new Set([deployment.region, ...listHomeRegions(deployment)])].map((region) =>
      globalArn('s3', `${runbookBucketName(deployment.prefix, ACCOUNT_ID, region)}/*`),
    ),
    pattern: 'a page and three scripts for each application',
  },
];

/** Every function's own log group and no other. */
export const allowWriteLogs = (deployment: DeploymentTarget, name: string): readonly Grant[] => [
  {
    sid: 'Logs',
    actions: ['logs:CreateLogStream', 'logs:PutLogEvents'],
    resources: [arn('logs', deployment.region, `log-group:${logGroupName(deployment, name)}:*`)],
    pattern: 'Lambda names the log streams of a log group itself',
  },
];

/** The events of home's Aurora go to the stack's own topic. */
export const allowRelayPages = (deployment: DeploymentTarget): readonly Grant[] => [
  { sid: 'Relay', actions: ['sns:Publish'], resources: [topicArn(deployment)] },
];
