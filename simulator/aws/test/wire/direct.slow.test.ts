import * as cloudwatch from '@aws-sdk/client-cloudwatch';
import * as dynamodb from '@aws-sdk/client-dynamodb';
import * as ecs from '@aws-sdk/client-ecs';
import * as elb from '@aws-sdk/client-elastic-load-balancing-v2';
import * as eventbridge from '@aws-sdk/client-eventbridge';
import * as kms from '@aws-sdk/client-kms';
import * as lambda from '@aws-sdk/client-lambda';
import * as rds from '@aws-sdk/client-rds';
import * as route53 from '@aws-sdk/client-route-53';
import * as s3 from '@aws-sdk/client-s3';
import * as scheduler from '@aws-sdk/client-scheduler';
import * as sfn from '@aws-sdk/client-sfn';
import * as sns from '@aws-sdk/client-sns';
import * as sts from '@aws-sdk/client-sts';
import { describe, expect, test } from 'vitest';
import type { DirectAnswer } from '../../../wire.ts';
import { AwsError, type Operation } from '../../service.ts';
import { modelOf } from '../../wire/model.ts';
import { ANA, clientOptions } from './sdk-client.ts';
import { recording, world } from './world.ts';

const SCHEMAS: Readonly<Record<string, Schemas>> = {
  rds,
  ecs,
  dynamodb,
  kms,
  cloudwatch,
  'elastic-load-balancing-v2': elb,
  eventbridge,
  lambda,
  'route-53': route53,
  s3,
  scheduler,
  sfn,
  sns,
  sts,
};

interface Client {
  send(command: unknown): Promise<Readonly<Record<string, unknown>>>;
}
type Schemas = Readonly<Record<string, unknown>>;

/** The same call by the real SDK over the wire and without it: what the service was given, what came back. */
async function bothWays(id: string, action: string, input: object, operation: Operation) {
  const schemas = SCHEMAS[id] ?? {};
  const { service, inputs } = recording(id, schemas, { [action]: operation });
  const { endpoint } = world([service]);
  const name = Object.keys(schemas).find((key) => /^[A-Z]\w*Client$/.test(key)) ?? '';
  const Client = schemas[name] as new (options: object) => Client;
  const Command = schemas[`${action}Command`] as new (given: object) => unknown;
  const wire = await new Client(clientOptions(endpoint.handle))
    .send(new Command(input))
    .catch((error: unknown) => error);
  const call = { service: id, operation: action, input: { ...input }, region: 'us-west-2', userAgent: '' };
  const direct = await endpoint.call(call, ANA);
  return { wire: wire as Readonly<Record<string, unknown>>, direct, inputs };
}

/**
 * Returns the error that the stand-in for the SDK makes of an answer (simulator/lambda/direct/client.ts), without its
 * class.
 */
function errorOf({ status, result }: DirectAnswer): object {
  if (result.ok) return {};
  const { name, message, fault, retryable, members } = result.error;
  return { name, message, fault, retryable, status, ...members };
}

/** Members that the SDK repeats from the response, beside those of the error's shape. */
const REPEATED = ['$metadata', '$fault', '$retryable', '$response', 'name', 'message', 'stack'];
/** Answers that the wire's codec or the SDK adds to every error of a protocol. */
const ADDED = ['Error', 'Code', 'Type', 'RequestId', 'HostId', '__type', 'xmlns'];

function thrownOf(error: Readonly<Record<string, unknown>>): object {
  const { name, message, $fault: fault, $retryable: retryable, $metadata } = error;
  const own = Object.entries(error).filter(
    // The SDK's reader of XML makes an empty list of a list that is not there.
    ([key, value]) => ![...REPEATED, ...ADDED].includes(key) && value !== undefined && String(value) !== '',
  );
  const { httpStatusCode: status } = $metadata as { httpStatusCode: number };
  return { name, message, fault, retryable, status, ...Object.fromEntries(own) };
}

const OPERATIONS: readonly (readonly [string, string, object])[] = [
  ['rds', 'DescribeGlobalClusters', {}],
  ['ecs', 'DescribeServices', { services: ['a'] }],
  ['dynamodb', 'Query', { TableName: 'a' }],
  ['kms', 'GenerateMac', { KeyId: 'a', Message: Buffer.from('a'), MacAlgorithm: 'HMAC_SHA_256' }],
  ['cloudwatch', 'DescribeAlarms', {}],
  ['elastic-load-balancing-v2', 'DescribeListeners', {}],
  ['eventbridge', 'DescribeRule', { Name: 'a' }],
  ['lambda', 'Invoke', { FunctionName: 'a' }],
  ['route-53', 'GetHealthCheck', { HealthCheckId: 'a' }],
  ['s3', 'GetObject', { Bucket: 'a', Key: 'a' }],
  ['s3', 'HeadObject', { Bucket: 'a', Key: 'a' }],
  ['scheduler', 'GetSchedule', { Name: 'a' }],
  ['sfn', 'DescribeExecution', { executionArn: 'a' }],
  ['sns', 'Publish', { Message: 'a' }],
  ['sts', 'AssumeRole', { RoleArn: 'a', RoleSessionName: 'a' }],
];

const UNDECLARED = [
  'Throttling',
  'ThrottlingException',
  'AccessDenied',
  'AccessDeniedException',
  'InternalFailure',
  'SlowDown',
  'ExpiredToken',
];

describe('errors of in-process calls', () => {
  test.each(OPERATIONS)('%s %s throws the same errors in-process as over HTTP', async (id, action, input) => {
    const { service } = recording(id, SCHEMAS[id] ?? {}, {});
    for (const code of [...modelOf(service).errors.keys(), ...UNDECLARED]) {
      const { wire, direct } = await bothWays(id, action, input, () => {
        throw new AwsError(code, `said ${code}`);
      });
      expect(errorOf(direct), code).toEqual(thrownOf(wire));
    }
  });

  test('an in-process error has the same fields as the SDK’s error', async () => {
    const item = { id: { S: 'a' }, list: { L: [{ N: '1' }] } };
    const { wire, direct } = await bothWays('dynamodb', 'PutItem', { TableName: 'a', Item: item }, () => {
      throw new AwsError('ConditionalCheckFailedException', 'no', { Item: item });
    });
    expect(errorOf(direct)).toEqual(thrownOf(wire));
    expect(errorOf(direct)).toMatchObject({ Item: item });
  });
});

const EIGHT = new Date('2026-11-20T08:00:00.250Z');

describe('input and output of in-process calls', () => {
  test.each([
    [
      'rds',
      'DescribeGlobalClusters',
      { Filters: [{ Name: 'a', Values: ['b'] }], MaxRecords: 20, Marker: undefined },
      {
        GlobalClusters: [{ GlobalClusterIdentifier: 'a', GlobalClusterMembers: [{ Readers: ['b'], IsWriter: true }] }],
      },
    ],
    ['rds', 'DescribeDBClusters', {}, { DBClusters: [{ ClusterCreateTime: EIGHT, AllocatedStorage: 3 }] }],
    ['rds', 'DescribeDBClusters', {}, { DBClusters: [], Marker: undefined }],
    [
      'ecs',
      'DescribeServices',
      { services: ['a'], cluster: 'b' },
      { services: [{ deployments: [{ createdAt: EIGHT, desiredCount: 2 }], events: [] }], failures: [] },
    ],
    [
      'dynamodb',
      'Query',
      { TableName: 'a', ExpressionAttributeValues: { ':b': { B: Buffer.from('b') } }, ScanIndexForward: false },
      { Items: [{ n: { N: '1' }, m: { M: { b: { BOOL: true } } }, l: { L: [] } }], Count: 1 },
    ],
    ['kms', 'GenerateMac', { KeyId: 'a', Message: Buffer.from('a'), MacAlgorithm: 'HMAC_SHA_256' }, { KeyId: 'a' }],
    [
      'cloudwatch',
      'GetMetricData',
      { StartTime: EIGHT, EndTime: EIGHT, MetricDataQueries: [{ Id: 'a' }] },
      { MetricDataResults: [{ Id: 'a', Timestamps: [EIGHT], Values: [1.5] }] },
    ],
    ['elastic-load-balancing-v2', 'DescribeTargetHealth', { TargetGroupArn: 'a' }, { TargetHealthDescriptions: [] }],
    ['lambda', 'GetFunctionConfiguration', { FunctionName: 'a' }, { FunctionName: 'a', MemorySize: 128 }],
    [
      'route-53',
      'ChangeResourceRecordSets',
      {
        HostedZoneId: 'Z1',
        ChangeBatch: { Changes: [{ Action: 'UPSERT', ResourceRecordSet: { Name: 'a', Type: 'A', TTL: 60 } }] },
      },
      { ChangeInfo: { Id: 'a', Status: 'PENDING', SubmittedAt: EIGHT } },
    ],
    [
      's3',
      'HeadObject',
      { Bucket: 'a', Key: 'a/b' },
      { ETag: '"a"', ContentLength: 2, LastModified: EIGHT, Metadata: { By: 'ana' } },
    ],
    [
      's3',
      'ListObjectsV2',
      { Bucket: 'a', Prefix: 'b' },
      { Contents: [{ Key: 'b', LastModified: EIGHT }], KeyCount: 1 },
    ],
    ['s3', 'ListObjectsV2', { Bucket: 'a' }, { Contents: [], KeyCount: 0 }],
    ['scheduler', 'GetSchedule', { Name: 'a' }, { Name: 'a', StartDate: EIGHT, State: 'ENABLED' }],
    ['sfn', 'DescribeExecution', { executionArn: 'a' }, { executionArn: 'a', status: 'RUNNING', startDate: EIGHT }],
    [
      'sns',
      'Publish',
      { Message: 'a', MessageAttributes: { b: { DataType: 'String', StringValue: 'c' } } },
      { MessageId: 'a' },
    ],
  ] as const)('%s %s has the same input and output in-process as over HTTP', async (id, action, input, output) => {
    const { wire, direct, inputs } = await bothWays(id, action, input, () => structuredClone(output));
    const { $metadata, ...read } = wire;
    expect(inputs[1]).toEqual(inputs[0]);
    if (!direct.result.ok) throw new Error(direct.result.error.message);
    expect(direct.result.output).toEqual(read);
    expect(direct.status).toBe(($metadata as { httpStatusCode: number }).httpStatusCode);
  });

  test('in-process Lambda payloads and S3 bodies support transformToString', async () => {
    const invoked = await bothWays('lambda', 'Invoke', { FunctionName: 'a', Payload: '{"a":1}' }, (input) => ({
      StatusCode: 200,
      Payload: input.Payload,
    }));
    if (!invoked.direct.result.ok) throw new Error('refused');
    const payload = invoked.direct.result.output['Payload'] as { transformToString(): string };
    expect(payload.transformToString()).toBe('{"a":1}');
    const [sent, given] = invoked.inputs.map((one) => Buffer.from((one as { Payload: Uint8Array }).Payload));
    expect(given).toEqual(sent);
    const got = await bothWays('s3', 'GetObject', { Bucket: 'a', Key: 'a' }, () => ({ Body: Buffer.from('text') }));
    if (!got.direct.result.ok) throw new Error('refused');
    const body = got.direct.result.output['Body'] as { transformToString(): Promise<string> };
    expect(await body.transformToString()).toBe('text');
  });

  test('an in-process call fails on a missing input field or a misspelt output field', async () => {
    const { wire, direct } = await bothWays('ecs', 'DescribeServices', {}, () => ({}));
    expect(errorOf(direct)).toEqual(thrownOf(wire));
    const misspelt = bothWays('ecs', 'DescribeServices', { services: ['a'] }, () => ({ Services: [] }));
    await expect(misspelt).rejects.toThrow('answered the member Services');
  });
});
