import { readFile } from 'node:fs/promises';
import { beforeAll, describe, expect, test } from 'vitest';
import { loadArtifacts, loadConfigOrExample } from '../../cli/artifacts.ts';
import type { Config } from '../../core/base/config/schema.ts';
import { MAIN_FUNCTIONS } from '../../core/flows/functions.ts';
import { listInvokedFunctions } from '../../infra/constructs/machine.ts';
import { createMusterApp } from '../../infra/muster-app.ts';
import { createWorld } from '../../sandbox/world/world.ts';
import { list, type Statement } from '../../simulator/aws/policy-evaluator.ts';
import { VirtualClock } from '../../simulator/clock.ts';
import { ROOT } from '../contract/sources.ts';
import { everyTemplate, type Resource, statementsOf, synthesize, type Template } from './template.ts';

let config: Config;
let muster: Template;
let all: readonly Template[];

beforeAll(async () => {
  config = await loadConfigOrExample();
  await loadArtifacts(config);
  const templates = await synthesize(config);
  muster = templates.muster;
  all = everyTemplate(templates);
});

const everywhere = (type: string): readonly Resource[] => all.flatMap((template) => template.ofType(type));
const statements = (): readonly Statement[] => statementsOf(all);
describe('functions', () => {
  test('every function in core/flows/functions.ts is deployed with its timeout, memory and concurrency', () => {
    const functions = muster.ofType('AWS::Lambda::Function').map(({ Properties }) => Properties);
    expect(functions.map((one) => one.FunctionName).sort()).toEqual(
      MAIN_FUNCTIONS.map(({ name }) => `muster-${name}`).sort(),
    );
    for (const spec of MAIN_FUNCTIONS) {
      const found = functions.find((one) => one.FunctionName === `muster-${spec.name}`);
      expect(found).toMatchObject({ Timeout: spec.timeout_s, MemorySize: spec.memory_mb, Handler: 'index.handler' });
      expect(found.ReservedConcurrentExecutions).toBe(spec.reservedConcurrency);
    }
  });

  test('every function runs Node 24 on arm64 with its own role and log group', () => {
    const functions = everywhere('AWS::Lambda::Function').map(({ Properties }) => Properties);
    for (const one of functions) expect(one).toMatchObject({ Runtime: 'nodejs24.x', Architectures: ['arm64'] });
    expect(new Set(functions.map((one) => JSON.stringify(one.Role))).size).toBe(functions.length);
    expect(new Set(functions.map((one) => JSON.stringify(one.LoggingConfig.LogGroup))).size).toBe(functions.length);
  });

  test('with few applications, only `readiness` and `reconciler` overflow into a managed policy', () => {
    expect(everywhere('AWS::IAM::Role').filter((role) => role.Properties.ManagedPolicyArns !== undefined)).toEqual([]);
    expect(everywhere('AWS::IAM::Policy')).toEqual([]);
    // The other is that of the people who use the command line; the roles are theirs.
    const policies = everywhere('AWS::IAM::ManagedPolicy').map(({ Properties }) => Properties);
    expect(policies.map(({ ManagedPolicyName, Roles, Users }) => [ManagedPolicyName, Roles, Users]).toSorted()).toEqual(
      [
        [undefined, [expect.stringMatching(/readiness/i)], undefined],
        [undefined, [expect.stringMatching(/reconciler/i)], undefined],
        ['muster-command-line-us-west-2', undefined, undefined],
      ],
    );
  });

  test('no environment variable holds a secret', () => {
    for (const { Properties } of everywhere('AWS::Lambda::Function')) {
      const text = JSON.stringify(Properties.Environment ?? {});
      expect(text).not.toMatch(/xox[a-z]-|signing_secret|bot_token|resolve:secretsmanager/);
    }
  });

  test('every log group has a retention period', () => {
    const groups = everywhere('AWS::Logs::LogGroup');
    expect(groups.length).toBeGreaterThan(MAIN_FUNCTIONS.length);
    for (const { Properties } of groups) expect(Properties.RetentionInDays).toBe(90);
  });

  test('functions have the same environment variable names when deployed as in the sandbox', async () => {
    const world = createWorld({
      config,
      seed: 'environment',
      clock: new VirtualClock(0),
      artifacts: await loadArtifacts(config),
    });
    for (const { name } of MAIN_FUNCTIONS) {
      const inSandbox = await world.lambda.service.operations['GetFunctionConfiguration']?.(
        { FunctionName: `muster-${name}` },
        {
          clock: world.clock,
          random: world.random,
          accountId: '111122223333',
          region: 'us-west-2',
          caller: { name: 'test', region: 'us-west-2' },
        },
      );
      const { Variables } = (inSandbox as { Environment: { Variables: Record<string, string> } }).Environment;
      const deployed = muster
        .ofType('AWS::Lambda::Function')
        .find(({ Properties }) => Properties.FunctionName === `muster-${name}`);
      expect(Object.keys(deployed?.Properties.Environment.Variables).sort(), name).toEqual(
        Object.keys(Variables).sort(),
      );
    }
  });
});

describe('the ledger', () => {
  test('the ledger table has deletion protection, point-in-time recovery, KMS encryption and a stream', () => {
    const [table] = muster.ofType('AWS::DynamoDB::Table');
    expect(table?.Properties).toMatchObject({
      TableName: 'muster-ledger',
      BillingMode: 'PAY_PER_REQUEST',
      DeletionProtectionEnabled: true,
      PointInTimeRecoverySpecification: { PointInTimeRecoveryEnabled: true },
      SSESpecification: { SSEEnabled: true, SSEType: 'KMS' },
      StreamSpecification: { StreamViewType: 'NEW_AND_OLD_IMAGES' },
    });
  });

  test('`protected: false` turns off the table’s deletion protection and the stack’s termination protection', async () => {
    const unprotected = await synthesize({ ...config, deployment: { ...config.deployment, protected: false } });
    expect(unprotected.muster.ofType('AWS::DynamoDB::Table')[0]?.Properties.DeletionProtectionEnabled).toBe(false);
    const isProtected = (isWanted: boolean): boolean | undefined =>
      createMusterApp({ ...config, deployment: { ...config.deployment, protected: isWanted } }).muster
        .terminationProtection;
    expect([isProtected(false), isProtected(true)]).toEqual([false, true]);
  });

  test('the ledger table, KMS keys and buckets are retained when the stack is deleted', () => {
    const kept = ['AWS::DynamoDB::Table', 'AWS::KMS::Key', 'AWS::S3::Bucket'].flatMap((type) => muster.ofType(type));
    expect(kept).toHaveLength(5);
    for (const one of kept) {
      expect(one.DeletionPolicy).toBe('RetainExceptOnCreate');
      expect(one.UpdateReplacePolicy).toBe('Retain');
    }
  });

  test('the ledger’s archive bucket uses Object Lock', () => {
    const [bucket] = muster.ofType('AWS::S3::Bucket');
    expect(bucket?.Properties.ObjectLockConfiguration).toEqual({
      ObjectLockEnabled: 'Enabled',
      Rule: { DefaultRetention: { Mode: 'GOVERNANCE', Days: 400 } },
    });
  });

  test('the ledger’s stream has two consumers, both with limited retries', () => {
    const mappings = muster.ofType('AWS::Lambda::EventSourceMapping').map(({ Properties }) => Properties);
    expect(mappings.map((one) => one.FunctionName).sort()).toEqual(['muster-archive', 'muster-notify']);
    for (const one of mappings) {
      const limits = one.FunctionName === 'muster-archive' ? [10_000, 82_800] : [100, 3_600];
      expect([one.MaximumRetryAttempts, one.MaximumRecordAgeInSeconds]).toEqual(limits);
      expect(one.DestinationConfig.OnFailure.Destination).toContain('AWS::SQS::Queue');
    }
  });
});

describe('the triggers of functions', () => {
  test('asynchronous functions get their configured retries and a failure destination', () => {
    const configs = muster.ofType('AWS::Lambda::EventInvokeConfig').map(({ Properties }) => Properties);
    const toFunctions = muster
      .ofType('AWS::Lambda::EventInvokeConfig')
      .filter(({ Properties }) => JSON.stringify(Properties.DestinationConfig).includes('muster-undelivered'));
    expect(toFunctions.length).toBeGreaterThan(1);
    for (const one of toFunctions) expect(JSON.stringify(one)).toMatch(/"DependsOn":[^\]]*"UndeliveredFunction/);
    expect(configs.length).toBeGreaterThan(4);
    for (const one of configs) {
      const spec = MAIN_FUNCTIONS.find(({ name }) => `muster-${name}` === one.FunctionName);
      expect(one.MaximumRetryAttempts).toBe(spec?.maxRetries);
      expect(one.MaximumEventAgeInSeconds).toBe(spec?.maxEventAge_s);
      const to = one.DestinationConfig.OnFailure.Destination;
      expect(to).toContain(
        spec?.onFailureFunction === undefined ? 'AWS::SQS::Queue' : `function:muster-${spec.onFailureFunction}`,
      );
    }
  });

  test('the state machine calls only functions that exist, and its role allows each of them', async () => {
    const definition = JSON.stringify(JSON.parse(await readFile(`${ROOT}statemachines/promote.asl.json`, 'utf8')));
    const called = listInvokedFunctions(definition);
    expect(called).toContain('step-promote-database');
    expect(called.filter((name) => !MAIN_FUNCTIONS.some((spec) => spec.name === name))).toEqual([]);
    const invoke = statements().find((one) => list(one.Resource).some((arn) => arn.endsWith('muster-step-verify')));
    expect(
      list(invoke?.Resource ?? [])
        .map((arn) => arn.split(':muster-')[1])
        .sort(),
    ).toEqual(called);
  });

  test('the promote state machine keeps its logical id, so that upgrades do not replace it', () => {
    const ids = Object.entries(muster.resources).flatMap(([id, { Type, Properties }]) =>
      Type === 'AWS::StepFunctions::StateMachine' && Properties.StateMachineName === 'muster-promote' ? [id] : [],
    );
    expect(ids).toEqual([expect.stringMatching(/^PromoteMachine/)]);
  });

  test('the state machine’s log excludes execution data, which contains task tokens', () => {
    const [machine] = muster.ofType('AWS::StepFunctions::StateMachine');
    expect(machine?.Properties.LoggingConfiguration).toMatchObject({ Level: 'ALL', IncludeExecutionData: false });
    expect(machine?.Properties.DefinitionSubstitutions).toEqual({ Prefix: 'muster' });
  });

  test('schedules and EventBridge rules match core/flows/functions.ts', () => {
    const scheduled = MAIN_FUNCTIONS.flatMap(({ name, schedule }) =>
      schedule === undefined ? [] : [[name, schedule]],
    );
    expect(
      muster
        .ofType('AWS::Scheduler::Schedule')
        .map(({ Properties }) => [Properties.Name.replace('muster-', ''), Properties.ScheduleExpression]),
    ).toEqual(scheduled);
    const watched = MAIN_FUNCTIONS.flatMap(({ onExecutionStatuses }) =>
      onExecutionStatuses === undefined ? [] : [onExecutionStatuses],
    );
    const rules = muster.ofType('AWS::Events::Rule').map(({ Properties }) => Properties.EventPattern.detail.status);
    expect(rules).toEqual(watched);
  });

  test('public functions can be invoked anonymously only through their function URLs', () => {
    const open = everywhere('AWS::Lambda::Permission').filter(({ Properties }) => Properties.Principal === '*');
    const rights = open.map(({ Properties }) => [
      Properties.Action,
      Properties.FunctionUrlAuthType ?? Properties.InvokedViaFunctionUrl,
    ]);
    // The receiver, and the flag's endpoint that Route 53 asks.
    expect(rights.sort()).toEqual([
      ['lambda:InvokeFunction', true],
      ['lambda:InvokeFunction', true],
      ['lambda:InvokeFunctionUrl', 'NONE'],
      ['lambda:InvokeFunctionUrl', 'NONE'],
    ]);
  });
});
