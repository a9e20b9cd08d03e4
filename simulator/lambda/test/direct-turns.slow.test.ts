import { build } from 'esbuild';
import { expect, test } from 'vitest';
import { absentModules } from '../../../scripts/absent-modules.ts';
import { BUNDLING } from '../../../scripts/build.ts';
import { directAws } from '../direct/plugin.ts';
import { createWorld } from './world.ts';

type Call = readonly [string, string, string, string];

/** Package, client, command, input; each service and protocol that the stand-in has a number of its own for. */
const CALLS: readonly Call[] = [
  ['rds', 'RDSClient', 'DescribeDBClustersCommand', '{}'],
  ['ecs', 'ECSClient', 'DescribeServicesCommand', "{ services: ['a'] }"],
  ['cloudwatch', 'CloudWatchClient', 'DescribeAlarmsCommand', '{}'],
  ['cloudwatch', 'CloudWatchClient', 'PutMetricDataCommand', "{ Namespace: 'a', MetricData: [] }"],
  [
    'kms',
    'KMSClient',
    'GenerateMacCommand',
    "{ KeyId: 'k', Message: new Uint8Array(1), MacAlgorithm: 'HMAC_SHA_256' }",
  ],
  ['dynamodb', 'DynamoDBClient', 'QueryCommand', "{ TableName: 'a' }"],
  ['eventbridge', 'EventBridgeClient', 'DescribeRuleCommand', "{ Name: 'a' }"],
  ['iam', 'IAMClient', 'GetRoleCommand', "{ RoleName: 'a' }"],
  ['iam', 'IAMClient', 'SimulatePrincipalPolicyCommand', "{ PolicySourceArn: 'a', ActionNames: ['a'] }"],
  ['lambda', 'LambdaClient', 'InvokeCommand', "{ FunctionName: 'a', Payload: '{}' }"],
  ['lambda', 'LambdaClient', 'GetEventSourceMappingCommand', "{ UUID: 'a' }"],
  ['route-53', 'Route53Client', 'GetHealthCheckCommand', "{ HealthCheckId: 'a' }"],
  [
    'route-53',
    'Route53Client',
    'ChangeResourceRecordSetsCommand',
    "{ HostedZoneId: 'a', ChangeBatch: { Changes: [] } }",
  ],
  ['s3', 'S3Client', 'HeadObjectCommand', "{ Bucket: 'a', Key: 'a' }"],
  ['s3', 'S3Client', 'PutObjectCommand', "{ Bucket: 'a', Key: 'a', Body: 'a' }"],
  ['scheduler', 'SchedulerClient', 'GetScheduleCommand', "{ Name: 'a' }"],
  ['secrets-manager', 'SecretsManagerClient', 'GetSecretValueCommand', "{ SecretId: 'a' }"],
  ['s3', 'S3Client', 'DeleteObjectCommand', "{ Bucket: 'a', Key: 'a' }"],
  ['sts', 'STSClient', 'AssumeRoleCommand', "{ RoleArn: 'a', RoleSessionName: 'a' }"],
];

/** Counts the turns until each request leaves, for calls that begin some turns after each other. */
function source([pkg, client, command, input]: Call, probe: string): string {
  return `
    import { ${client}, ${command} } from '@aws-sdk/client-${pkg}';
    import { SNSClient, PublishCommand } from '@aws-sdk/client-sns';
    import { ConfiguredRetryStrategy } from '@smithy/core/retry';
    let turn = 0, left = [], expected = 0;
    const leaves = () => left.push(turn);
    ${probe}
    const count = () => { turn += 1; if (left.length < expected) queueMicrotask(count); };
    let asked = [], wait = 0;
    const GIVEN = {
      credentials: async () => {
        asked.push(turn);
        for (let i = 0; i < wait; i += 1) await undefined;
        return { accessKeyId: 'ASIAX', secretAccessKey: 'b', sessionToken: 'c' };
      },
    };
    let whose = {};
    const client = () => new ${client}({
      region: 'us-west-2', ...whose,
      retryStrategy: new ConfiguredRetryStrategy(1, () => 1),
      requestHandler: { requestTimeout: 500, throwOnRequestTimeout: true },
    });
    const play = async (calls) => {
      turn = 0; left = []; asked = []; expected = calls.length;
      const sent = calls.map(async ([client, late]) => {
        for (let i = 0; i < late; i += 1) await undefined;
        await client.send(new ${command}(${input})).catch(() => undefined);
      });
      count();
      await Promise.all(sent);
      return { asked, left };
    };
    export const handler = async ({ first, given }) => {
      whose = given ? GIVEN : {};
      if (!first) {
        const another = new SNSClient({ region: 'us-west-2', maxAttempts: 1 });
        await another.send(new PublishCommand({ Message: 'a' })).catch(() => undefined);
      }
      const ofService = await play([[client(), 0], [client(), 0]]);
      const warm = client();
      const result = { ofService, ofClient: await play([[warm, 0]]), later: await play([[warm, 0]]) };
      const slow = client();
      wait = 300;
      result.waiting = await play([[slow, 0], [slow, 0]]);
      wait = 0;
      // In between a client's first calls may meet at other things that it gets once, and be a turn or two off.
      for (const late of [0, 5, 120]) {
        const one = client();
        result['pair ' + late] = await play([[one, 0], [one, late], [client(), 0]]);
      }
      return result;
    };`;
}

const BY_HTTPS = `
  import https from 'node:https';
  const request = https.request;
  https.request = (...args) => { leaves(); return request(...args); };`;
const DIRECTLY = `
  import aws from 'simulator:aws';
  const attempt = aws.attempt;
  aws.attempt = (...args) => { leaves(); return attempt(...args); };`;

async function measured(call: Call, direct: boolean): Promise<unknown> {
  const contents = source(call, direct ? DIRECTLY : BY_HTTPS);
  const plugins = direct ? [absentModules, directAws] : [absentModules];
  const stdin = { contents, resolveDir: import.meta.dirname, loader: 'js' as const };
  const { outputFiles } = await build({ stdin, ...BUNDLING, write: false, plugins });
  const world = createWorld({ send: async () => ({ status: 500, headers: {}, body: new Uint8Array() }) });
  const results = [];
  for (const given of [true, false]) {
    // The first call of an environment, and one after a call to another service.
    for (const first of [true, false]) {
      world.define('turns', outputFiles[0]?.text ?? '', { timeout_s: 900 });
      const { value, error } = await world.call('turns', { first, given });
      expect(error, JSON.stringify(value)).toBe(false);
      results.push(value);
    }
  }
  return results;
}

test.each(CALLS)('an in-process call is sent after as many async turns as an SDK call: %s %s %s', async (...call) => {
  expect(await measured(call, true)).toEqual(await measured(call, false));
});
