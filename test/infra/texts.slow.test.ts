import { beforeAll, expect, test } from 'vitest';
import { loadArtifacts, loadConfigOrExample } from '../../cli/artifacts.ts';
import { withOptionalParts } from './optional-parts.ts';
import { everyTemplate, type Resource, synthesize } from './template.ts';

/** What each service accepts, from its API reference. A refused text rolls the whole stack back. */
const PATTERNS: Readonly<Record<string, RegExp>> = {
  'CloudWatch::Alarm AlarmDescription': /^.{0,1024}$/su,
  'CloudWatch::Alarm AlarmName': /^[ -~]{1,255}$/,
  'CloudWatch::Alarm MetricName': /^[ -~]{1,255}$/,
  'CloudWatch::Dashboard DashboardName': /^[\w-]{1,255}$/,
  'DynamoDB::Table TableName': /^[\w.-]{3,255}$/,
  'Events::Rule Description': /^.{0,512}$/su,
  'IAM::ManagedPolicy Description': /^[ -~¡-ÿ]{0,1000}$/,
  'IAM::ManagedPolicy ManagedPolicyName': /^[\w+=,.@-]{1,128}$/,
  'IAM::Role RoleName': /^[\w+=,.@-]{1,64}$/,
  'KMS::Alias AliasName': /^alias\/[\w/-]{1,250}$/,
  'KMS::Key Description': /^.{0,8192}$/su,
  'Lambda::Function FunctionName': /^[\w-]{1,64}$/,
  'Logs::LogGroup LogGroupName': /^[\w./#-]{1,512}$/,
  'Route53::RecordSet Name': /^([\w-]{1,63}\.)+[a-z]{2,63}$/i,
  'S3::Bucket BucketName': /^[a-z\d][a-z\d.-]{1,61}[a-z\d]$/,
  'SNS::Topic TopicName': /^[\w-]{1,256}$/,
  'SQS::Queue QueueName': /^[\w-]{1,80}$/,
  'Scheduler::Schedule Name': /^[\w.-]{1,64}$/,
  'SecretsManager::Secret Description': /^.{0,2048}$/su,
  'SecretsManager::Secret Name': /^[\w/+=.@-]{1,512}$/,
  'StepFunctions::StateMachine StateMachineName': /^[\w-]{1,80}$/,
};
/** These name another resource. */
const REFERENCE = /^Lambda::(?!Function )\w+ FunctionName$/;
/** The characters that every service accepts (Tagging AWS Resources, "Tag naming limits and requirements"). */
const TAG = { Key: /^(?!aws:)[\w .:/=+@-]{1,128}$/, Value: /^[\w .:/=+@-]{0,256}$/ };

function findRefused({ Type, Properties = {} }: Resource): readonly string[] {
  return Object.entries(Properties).flatMap(([key, value]) => {
    const where = `${Type.replace('AWS::', '')} ${key}`;
    if (key.endsWith('Tags')) {
      const tags = value as readonly { Key: string; Value: string }[];
      return tags
        .filter(({ Key, Value }) => !TAG.Key.test(Key) || !TAG.Value.test(Value))
        .map(({ Value }) => `${where}: ${Value}`);
    }
    if (!/(Name|Description|Comment)$/.test(key) || REFERENCE.test(where)) return [];
    if (PATTERNS[where] === undefined) return [`${where} has no pattern here`];
    return PATTERNS[where].test(String(value)) ? [] : [`${where}: ${value}`];
  });
}

let resources: readonly Resource[];
beforeAll(async () => {
  const example = await loadConfigOrExample();
  await loadArtifacts(example);
  const templates = await synthesize(withOptionalParts(example));
  resources = everyTemplate(templates).flatMap((template) => Object.values(template.resources));
}, 300_000);

test('AWS accepts every tag, name and description', () => {
  expect(resources.filter(({ Type }) => Type === 'AWS::Route53::HealthCheck')).toHaveLength(2);
  expect(resources.flatMap(findRefused)).toEqual([]);
});

test('the character check rejects a question mark in a tag', () => {
  const Properties = { HealthCheckTags: [{ Key: 'Name', Value: 'is home to be served?' }] };
  expect(findRefused({ Type: 'AWS::Route53::HealthCheck', Properties })).toHaveLength(1);
});

test('`reserveConcurrency: false` removes reserved concurrency and gives single-instance functions a DynamoDB lease', () => {
  const functions = resources
    .filter(({ Type }) => Type === 'AWS::Lambda::Function')
    .map(({ Properties }) => Properties);
  expect(functions.filter((one) => one.ReservedConcurrentExecutions !== undefined)).toEqual([]);
  const leased = functions.filter((one) => one.Environment?.Variables.MUSTER_LEASE_TABLE === 'muster-leases');
  const names = leased.map((one) => one.FunctionName);
  expect(names).toEqual(['reconciler', 'notify', 'watch', 'readiness'].map((name) => `muster-${name}`));
  const rights = JSON.stringify(resources.filter(({ Type }) => /^AWS::IAM::(Role|ManagedPolicy)$/.test(Type)));
  for (const name of names) expect(rights).toContain(`"dynamodb:LeadingKeys":["${name}"]`);
  expect(resources.map(({ Properties }) => Properties?.TableName)).toContain('muster-leases');
});
