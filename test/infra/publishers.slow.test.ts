import { readFileSync } from 'node:fs';
import { beforeAll, expect, test } from 'vitest';
import { loadArtifacts, loadConfigOrExample } from '../../cli/artifacts.ts';
import { inAnotherAccount } from '../../sandbox/rehearsal/scenarios/accounts.ts';
import { ROOT } from '../contract/sources.ts';
import { buildShape } from '../sim/stories/shape.ts';
import { withOptionalParts } from './optional-parts.ts';
import { type Resource, synthesize, type Template } from './template.ts';

/** The functions that may publish, each with the beginning of a row that describes one of its pages. */
const ROW_BY_FUNCTION: Readonly<Record<string, string>> = {
  watch: '| [Users are not served]',
  reconciler: '| While users are down, an approved move pauses',
  notify: '| Muster [cannot post a request]',
  'step-request-approval': '| A request, other than for a deletion, lacks an approval',
  'step-read-approval': '| A request, other than for a deletion, lacks an approval',
  'step-fence': '| While users are served, [a step is stuck]',
  'step-stop-writes': '| While users are served, [a step is stuck]',
  'step-scale-out': '| While users are served, [a step is stuck]',
  'step-set-switches': '| While users are served, [a step is stuck]',
  'step-verify': '| While users are served, [a step is stuck]',
};

const manual = readFileSync(`${ROOT}docs/guides/slack-and-paging.md`, 'utf8');
const SECTION = /^## Everything that pages\n(.*?)^#/ms.exec(manual)?.[1] ?? '';

const templates: Pick<Template, 'resources'>[] = [];
beforeAll(async () => {
  const example = await loadConfigOrExample();
  await loadArtifacts(example);
  const armed = buildShape(['aurora', 'eks', 'stop', 'armed'], ['replica', 'ecs']);
  const configs = [
    withOptionalParts(example),
    inAnotherAccount(example),
    { ...armed, deployment: { ...armed.deployment, entrance: 'api-gateway' as const } },
  ];
  for (const config of configs) {
    const { muster, stop, homes, eks, others } = await synthesize(config);
    const elsewhere = [...others.values()].flatMap((there) => [there.access, there.stop]);
    templates.push(...[muster, stop, ...homes, ...eks, ...elsewhere].filter((one) => one !== undefined));
  }
}, 300_000);

/** Returns `function NAME`, `alarm ANCHOR`, `service NAME`, or the type of anything else that names a topic. */
function describePublisher({ Type, Properties = {} }: Resource, topicIds: readonly string[]): readonly string[] {
  const text = JSON.stringify(Properties);
  switch (Type) {
    case 'AWS::SNS::TopicPolicy':
      return Properties.PolicyDocument.Statement.filter(({ Effect }: { Effect: string }) => Effect === 'Allow').flatMap(
        ({ Principal }: { Principal: object }) => Object.values(Principal).flatMap((name) => `service ${name}`),
      );
    case 'AWS::CloudWatch::Alarm':
      return [`alarm ${/#[\w-]+/.exec(Properties.AlarmDescription)?.[0]}`];
    case 'AWS::IAM::Role':
    case 'AWS::IAM::Policy':
    case 'AWS::IAM::ManagedPolicy': {
      const name = /^muster-(.*)-us-west-2$/.exec(Properties.RoleName)?.[1] ?? Type;
      return /"sns:(Publish|[A-Z]?\w*\*)"/.test(text) ? [`function ${name}`] : [];
    }
    // A subscription only receives, and a function that knows a topic still needs its role's permission.
    case 'AWS::SNS::Subscription':
    case 'AWS::Lambda::Function':
      return [];
    default:
      return text.includes(':sns:') || topicIds.some((id) => text.includes(`"${id}"`)) ? [Type] : [];
  }
}

function listPublishers(stacks: typeof templates): readonly string[] {
  const publishers = stacks.flatMap(({ resources }) => {
    const topicIds = Object.keys(resources).filter((id) => resources[id]?.Type === 'AWS::SNS::Topic');
    return Object.values(resources).flatMap((resource) => describePublisher(resource, topicIds));
  });
  return [...new Set(publishers)].sort();
}

function isInManual(publisher: string): boolean {
  const [kind, name = ''] = publisher.split(' ');
  if (kind === 'alarm') return SECTION.includes(`(../operate.md${name})`);
  // CloudWatch publishes for the alarms, which are listed one by one.
  if (kind === 'service') return name === 'cloudwatch.amazonaws.com';
  const row = kind === 'function' ? ROW_BY_FUNCTION[name] : undefined;
  return row !== undefined && SECTION.includes(`\n${row}`);
}

test('"Everything that pages" has every resource that may publish to a paging topic', () => {
  expect(listPublishers(templates).filter((publisher) => !isInManual(publisher))).toEqual([]);
});

test('every function and alarm that "Everything that pages" describes may publish', () => {
  const alarms = [...SECTION.matchAll(/operate\.md(#alarm-[\w-]+)/g)].map(([, anchor]) => `alarm ${anchor}`);
  const functions = Object.keys(ROW_BY_FUNCTION).map((name) => `function ${name}`);
  expect(listPublishers(templates)).toEqual(expect.arrayContaining([...alarms, ...functions]));
});

test.each<[string, Resource['Properties']]>([
  ['AWS::RDS::EventSubscription', { SnsTopicArn: { Ref: 'Pages' } }],
  ['AWS::Events::Rule', { Targets: [{ Arn: 'arn:aws:sns:us-west-2:111122223333:on-call' }] }],
  ['AWS::CloudWatch::Alarm', { AlarmDescription: 'It is new. #alarm-new' }],
  ['AWS::IAM::Role', { RoleName: 'muster-archive-us-west-2', Policies: [{ Action: 'sns:Publish' }] }],
  [
    'AWS::SNS::TopicPolicy',
    { PolicyDocument: { Statement: [{ Effect: 'Allow', Principal: { Service: 'events.rds.amazonaws.com' } }] } },
  ],
])('a new %s that may publish is reported', (Type, Properties) => {
  const resources = { Pages: { Type: 'AWS::SNS::Topic', Properties: {} }, New: { Type, Properties } };
  expect(listPublishers([{ resources }]).map(isInManual)).toEqual([false]);
});
