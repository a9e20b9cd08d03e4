import { readFileSync } from 'node:fs';
import { beforeAll, expect, test } from 'vitest';
import { loadArtifacts, loadConfigOrExample } from '../../cli/artifacts.ts';
import { VERSION } from '../../core/base/version.ts';
import { MAIN_FUNCTIONS } from '../../core/flows/functions.ts';
import { inAnotherAccount } from '../../sandbox/rehearsal/scenarios/accounts.ts';
import { type Resource, synthesize, type Template } from './template.ts';

/**
 * The public endpoints, deny policies, alarms and limits, as CloudFormation gets them. A review reads the diff of
 * deployed.txt. The rights of the functions' own roles are in docs/reference/rights.md.
 */
const GUARDS =
  /^AWS::(IAM::|KMS::Key|S3::|DynamoDB::|SNS::|SQS::|Lambda::(Permission|Url|Function|EventSourceMapping|EventInvokeConfig)|CloudWatch::Alarm|Scheduler::|Events::|SecretsManager::|Route53::HealthCheck)/;
const OF_FUNCTIONS = ['ReservedConcurrentExecutions', 'Timeout'];

let stacks: readonly (readonly [string, Template | undefined])[];
beforeAll(async () => {
  const config = await loadConfigOrExample();
  await loadArtifacts(config);
  const { muster, stop, homes } = await synthesize(config);
  const [there] = [...(await synthesize(inAnotherAccount(config))).others.values()];
  stacks = [
    ['Muster', muster],
    ['Stop', stop],
    ['Home', homes[0]],
    ['Access, in another account', there?.access],
  ];
});

/** The deployment makes ids up from a path; the path is what a person reads. */
const plain = (text: string): string => text.replace(/(?<=[a-z])[0-9A-F]{8}(?=\b|\.)/g, '');

const NAMES = MAIN_FUNCTIONS.map(({ name }) => name);

/** Returns the text of a resource, with `<it>` for its function. Resources with the same text are listed together. */
function said({ Type, Properties = {}, DeletionPolicy }: Resource): { readonly of?: string; readonly text: string } {
  const isOfFunction = NAMES.some((name) => `muster-${name}-us-west-2` === Properties.RoleName);
  const shown = Object.entries(Properties).filter(([key]) => {
    if (Type === 'AWS::Lambda::Function') return OF_FUNCTIONS.includes(key);
    return key !== 'Tags' && !(isOfFunction && key === 'Policies');
  });
  const text = plain(
    [
      ...(DeletionPolicy === undefined ? [] : [`  when the stack goes: ${DeletionPolicy}`]),
      ...shown.map(([key, value]) => `  ${key}: ${JSON.stringify(value)}`),
    ].join('\n'),
  );
  const [of, ...others] = NAMES.filter((name) => new RegExp(`muster-([a-z-]+-)?${name}(-us-west-2)?"`).test(text));
  if (of === undefined || others.length > 0) return { text };
  return { of, text: text.replace(new RegExp(`\\b${of}\\b`, 'g'), '<it>') };
}

function pageOf(template: Template | undefined): readonly string[] {
  const groups = new Map<string, string[]>();
  for (const [id, resource] of Object.entries(template?.resources ?? {})) {
    if (!GUARDS.test(resource.Type)) continue;
    const { of, text } = said(resource);
    const key = `${resource.Type}\n${text}`;
    groups.set(key, [...(groups.get(key) ?? []), of ?? plain(id)]);
  }
  return [...groups].map(([key, names]) => key.replace('\n', `: ${names.join(', ')}\n`)).sort();
}

test('the templates’ security settings match the reviewed snapshot', async () => {
  const page = stacks.flatMap(([name, template]) => [`# ${name}`, ...pageOf(template), '']).join('\n');
  await expect(page.replaceAll(VERSION, '<version>')).toMatchFileSnapshot('deployed.txt');
});

test('no template hard-codes the slash command /dr', () => {
  for (const [name, template] of stacks)
    expect(JSON.stringify(template?.resources), name).not.toMatch(/(?<![\w/.-])\/dr(?![\w/-])/);
});

test.each<[string, string, (properties: Resource['Properties']) => object]>([
  ['a deny of the ledger is gone', 'AWS::DynamoDB::Table', ({ ResourcePolicy: _, ...rest }) => rest],
  ['an alarm can never ring', 'AWS::CloudWatch::Alarm', (one) => ({ ...one, Threshold: 1e9 })],
  ['an alarm has no action', 'AWS::CloudWatch::Alarm', ({ AlarmActions: _, ...rest }) => rest],
  ['a function is no longer bounded', 'AWS::Lambda::Function', ({ ReservedConcurrentExecutions: _, ...rest }) => rest],
  [
    'a topic takes alarms of other accounts',
    'AWS::SNS::TopicPolicy',
    (one) => JSON.parse(JSON.stringify(one).replace(/"aws:SourceAccount":"\d+"/, '')),
  ],
  ['the URL of the command line is open', 'AWS::Lambda::Url', (one) => ({ ...one, AuthType: 'NONE' })],
  [
    'functions may be called past their URL',
    'AWS::Lambda::Permission',
    ({ InvokedViaFunctionUrl: _, ...rest }) => rest,
  ],
  ['another service may assume a role', 'AWS::IAM::Role', (one) => ({ ...one, AssumeRolePolicyDocument: {} })],
])('the snapshot of security settings changes when %s', (_, type, change) => {
  const [, muster] = stacks[0] ?? [];
  const found = muster?.ofType(type) ?? [];
  const shown = found.filter((one) => said(one).text !== said({ ...one, Properties: change(one.Properties) }).text);
  expect(shown.length).toBeGreaterThan(0);
});

const readPage = (path: string): string => readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8');
const listProperties = (type: string): readonly string[] =>
  stacks
    .flatMap(([, template]) => Object.values(template?.resources ?? {}))
    .filter(({ Type }) => Type === `AWS::${type}`)
    .map(({ Properties }) => JSON.stringify(Properties));

test.each([
  ['CT.LAMBDA.PR.3', 'Lambda::Function', 'VpcConfig'],
  ['CT.LAMBDA.PR.5', 'Lambda::Url', 'AWS_IAM'],
  ['CT.CLOUDWATCH.PR.1', 'CloudWatch::Alarm', 'AlarmActions'],
  ['CT.CLOUDWATCH.PR.3', 'Logs::LogGroup', 'KmsKeyId'],
  ['CT.S3.PR.1', 'S3::Bucket', 'PublicAccessBlockConfiguration'],
  ['CT.S3.PR.2', 'S3::Bucket', 'LoggingConfiguration'],
  ['CT.S3.PR.4', 'S3::Bucket', 'NotificationConfiguration'],
  ['CT.S3.PR.6', 'S3::Bucket', 'LifecycleConfiguration'],
  ['CT.S3.PR.9', 'S3::Bucket', 'ObjectLockEnabled'],
  ['CT.S3.PR.10', 'S3::Bucket', 'aws:kms'],
  ['CT.S3.PR.11', 'S3::Bucket', 'VersioningConfiguration'],
  ['CT.KMS.PR.3', 'KMS::Key', 'GrantIsForAWSResource'],
  ['CT.SQS.PR.1', 'SQS::Queue', 'Redrive'],
  ['CT.SQS.PR.2', 'SQS::Queue', 'SqsManagedSseEnabled'],
  ['CT.STEPFUNCTIONS.PR.1', 'StepFunctions::StateMachine', 'LoggingConfiguration'],
  ['CT.STEPFUNCTIONS.PR.2', 'StepFunctions::StateMachine', 'TracingConfiguration'],
])('the manual lists the control %s if and only if a %s lacks %s', (control, type, demanded) => {
  const isNamed = new RegExp(`${control}\\b`).test(readPage('docs/guides/company-rules.md'));
  expect(isNamed).toBe(listProperties(type).some((text) => !text.includes(demanded)));
});

test.each([
  ['log groups', 'Logs::LogGroup', 'RetentionInDays', 1],
  ['the queue', 'SQS::Queue', 'MessageRetentionPeriod', 86_400],
  ['[the ledger]', 'DynamoDB::Table', 'RecoveryPeriodInDays', 1],
])('the security page gives the retention of %s', (store, type, key, unitsPerDay) => {
  const row = readPage('docs/reference/security.md')
    .split('\n')
    .find((line) => line.startsWith(`| ${store}`));
  const periods = listProperties(type).map(
    (text) => Number(new RegExp(`"${key}":(\\d+)`).exec(text)?.[1]) / unitsPerDay,
  );
  expect(row).toContain(` ${[...new Set(periods)].join(' or ')} days`);
});
