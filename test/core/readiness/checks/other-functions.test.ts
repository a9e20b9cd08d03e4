import { expect, test } from 'vitest';
import { parse } from 'yaml';
import type { ApplicationConfig } from '../../../../core/base/config/schema.ts';
import { ADVISORY_CHECK_IDS } from '../../../../core/base/readiness-ids.ts';
import { type CheckContext, type ReadAws, ReadError } from '../../../../core/checks/check.ts';
import { runCheck } from '../../../../core/checks/run.ts';
import { EMPTY_READINESS, type Readiness, toReadinessNotice } from '../../../../core/events/readiness.ts';
import { findUnsafeFinding } from '../../../../core/evidence/verdict/planned-refusal.ts';
import { otherFunctionsCheck } from '../../../../core/readiness/checks/other-functions.ts';
import { applyCheckResults } from '../../../../core/readiness/ready.ts';
import { buildShape, type ShapeWord } from '../../../sim/stories/shape.ts';
import { fakeAnswers, NOW } from '../world.ts';

const [HOME, STANDBY] = ['us-east-2', 'us-west-2'];
const DATA = {
  table: ['no-db', 'table'],
  aurora: ['aurora-cluster'],
  replica: ['replica'],
} as const satisfies Record<string, readonly ShapeWord[]>;
type Data = keyof typeof DATA;

const toArn = (service: string, region: string, name: string): string =>
  `arn:aws:${service}:${region}:111122223333:${name}`;
const toUuid = (region: string, index: number): string =>
  `${region === HOME ? 'a' : 'b'}${index}000000-0000-4000-8000-000000000000`;

function nameData(data: Data, region: string): Record<string, string> {
  if (data === 'table') return { TABLE_NAME: 'shop-stock' };
  const id = `shop-${region === HOME ? 'a' : 'b'}.${data === 'aurora' ? 'cluster-' : ''}c0example`;
  return { DB_URL: `postgres://app:hush@${id}.${region}.rds.amazonaws.com/shop` };
}

/** What one region has beside the listed services. */
interface Region {
  readonly functions: Readonly<Record<string, Record<string, string>>>;
  /** The function of each queue. */
  readonly consumers?: Readonly<Record<string, string>>;
  readonly isConsumerOff?: boolean;
  readonly sender?: string;
  readonly workflows?: Readonly<Record<string, object>>;
  readonly isStrong?: boolean;
}
type Account = (region: string) => Region;

const createReader = (account: Account): ReadAws =>
  fakeAnswers({
    'lambda:ListFunctions': ({ region }) => ({
      Functions: Object.entries(account(region).functions).map(([FunctionName, Variables]) => ({
        FunctionName,
        Environment: { Variables },
      })),
    }),
    'lambda:ListEventSourceMappings': ({ region }) => ({
      EventSourceMappings: Object.entries(account(region).consumers ?? {}).map(([queue, name], index) => ({
        UUID: toUuid(region, index),
        FunctionArn: toArn('lambda', region, `function:${name}:live`),
        EventSourceArn: toArn('sqs', region, queue),
        State: account(region).isConsumerOff ? 'Disabled' : 'Enabled',
      })),
    }),
    'sqs:GetQueueUrl': { QueueUrl: 'url' },
    'sqs:GetQueueAttributes': ({ region }) => ({
      Attributes: { Policy: JSON.stringify(account(region).sender ?? '') },
    }),
    'states:ListStateMachines': ({ region }) => ({
      stateMachines: Object.keys(account(region).workflows ?? {}).map((name) => ({ name, stateMachineArn: name })),
    }),
    'states:DescribeStateMachine': ({ region, input }) => {
      const name = String(input['stateMachineArn']);
      return { name, definition: JSON.stringify(account(region).workflows?.[name]) };
    },
    'dynamodb:DescribeTable': ({ region }) => ({
      Table: { TableStatus: 'ACTIVE', MultiRegionConsistency: account(region).isStrong ? 'STRONG' : 'EVENTUAL' },
    }),
    'rds:DescribeDBInstances': { DBInstances: [{ ReadReplicaSourceDBInstanceIdentifier: 'shop-a' }] },
    'events:ListTargetsByRule': { Targets: [{ Arn: toArn('lambda', HOME, 'function:on-rule') }] },
    'scheduler:GetSchedule': { Target: { Arn: toArn('lambda', HOME, 'function:on-schedule:live') } },
  });

const buildApp = (data: Data, words: readonly ShapeWord[] = ['lambda'], more: object = {}): ApplicationConfig => ({
  ...(buildShape([...DATA[data], ...words]).applications['shop'] as ApplicationConfig),
  ...more,
});

async function run(
  app: ApplicationConfig,
  account: Account,
  changes: Partial<CheckContext> = {},
  earlier: Readiness = EMPTY_READINESS,
): Promise<Readiness> {
  const context = { appName: 'shop', app, fleet: { shop: app }, read: createReader(account), now: NOW, ...changes };
  const outcomes = await runCheck(otherFunctionsCheck, context);
  expect(JSON.stringify(outcomes)).not.toContain('hush');
  return applyCheckResults(earlier, new Map([['other-services', outcomes]]), NOW, NOW);
}

const listFindings = ({ findings }: Readiness): readonly string[] =>
  findings.map(({ verdict, id }) => `${verdict} ${id.replace(/\/\S+/, '').trim()}`);

const withConsumer =
  (data: Data, more: (region: string) => Partial<Region> = () => ({})): Account =>
  (region) => ({ functions: { mailer: nameData(data, region) }, consumers: { mail: 'mailer' }, ...more(region) });
const CONSUMER = 'fail unsafe-move consumer mailer';
const listLines = (fix = ''): unknown[] => [...fix.matchAll(/`(- .*?)`/g)].flatMap(([, line = '']) => parse(line));

test.each<[Data, ShapeWord]>([
  ['table', 'lambda'],
  ['aurora', 'lambda'],
  ['replica', 'lambda'],
  ['aurora', 'no-compute'],
  ['aurora', 'ecs'],
])('with %s and %s, a consumer that the file lacks fails until its lines are pasted', async (data, compute) => {
  const app = buildApp(data, [compute]);
  const state = await run(app, withConsumer(data));
  expect(listFindings(state)).toEqual([CONSUMER]);

  const [worker, pair] = listLines(state.findings[0]?.fix);
  expect(worker).toMatchObject({ home: { uuid: toUuid(HOME, 0) }, standby: { uuid: toUuid(STANDBY, 0) } });
  expect(pair).toEqual({ home: 'mail', standby: 'mail' });

  const pasted = buildApp(data, [compute], { workers: [worker], queues: [pair] });
  expect(state.findings).toHaveLength(1);
  expect([app, pasted].map((one) => findUnsafeFinding(state.findings, one))).toEqual([state.findings[0], undefined]);
  expect(listFindings(await run(pasted, withConsumer(data), {}, state))).toEqual([]);
});

test('the finding holds no automatic failover, and does not speak against a rescue', async () => {
  const state = await run(buildApp('aurora'), withConsumer('aurora'));
  expect(ADVISORY_CHECK_IDS).toEqual(expect.arrayContaining([...(state.findings[0]?.checks ?? ['none'])]));
  expect(toReadinessNotice(state, NOW).fails).toEqual([]);
});

test('consumers with generated names each get their own counterpart', async () => {
  const account: Account = (region) => {
    const parts = region === HOME ? ['Mail1A', 'Order2B'] : ['Order2B', 'Mail1A'];
    const toName = (part: string): string => `Shop-${part}-${region === HOME ? 'kQ3x' : 'Zp9w'}`;
    return {
      functions: Object.fromEntries(parts.map((part) => [toName(part), nameData('aurora', region)])),
      consumers: Object.fromEntries(parts.map((part) => [toName(`${part}Queue`), toName(part)])),
    };
  };
  const { findings } = await run(buildApp('aurora'), account);
  expect(findings.map(({ fix }) => listLines(fix))).toMatchObject([
    [{ name: 'jobs-a0000000', standby: { uuid: toUuid(STANDBY, 1) } }, { standby: 'Shop-Mail1AQueue-Zp9w' }],
    [{ name: 'jobs-a1000000', standby: { uuid: toUuid(STANDBY, 0) } }, { standby: 'Shop-Order2BQueue-Zp9w' }],
  ]);
});

test('beside Aurora, the mapping of a listed function fails too', async () => {
  const account: Account = (region) => {
    const name = `shop-write-${region === HOME ? 'a' : 'b'}`;
    return { functions: { [name]: nameData('aurora', region) }, consumers: { mail: name } };
  };
  expect(listFindings(await run(buildApp('aurora'), account))).toEqual(['fail unsafe-move consumer shop-write-a']);
});

const ONE_TOPIC = toArn('sns', HOME, 'mail');

test('if one topic feeds both queues, the advice is never to forward them', async () => {
  const account = withConsumer('aurora', (region) => ({ sender: ONE_TOPIC, isConsumerOff: region === STANDBY }));
  const { findings } = await run(buildApp('aurora'), account);
  expect(findings.map(({ fix }) => fix)).toEqual([expect.stringContaining(`enable its mapping ${toUuid(STANDBY, 0)}`)]);
});

const callTask = (region: string) => ({ settling: { Resource: toArn('lambda', region, 'function:task') } });
const withTask =
  (data: Data): Account =>
  (region) => ({ functions: { task: nameData(data, region) }, workflows: callTask(region) });
const withFunction =
  (data: Data, name = 'stray', more: Record<string, string> = {}): Account =>
  (region) => ({ functions: { [name]: { ...nameData(data, region), ...more } } });
const withVariables =
  (variables: Record<string, string>): Account =>
  (region) => ({
    functions: region === HOME ? { stray: variables } : {},
  });
const usingTable =
  (action: string): Account =>
  () => ({
    functions: {},
    workflows: { settling: { Resource: `arn:aws:states:::dynamodb:${action}`, TableName: 'shop-stock' } },
  });

test.each<[string, ApplicationConfig, Account, readonly string[]]>([
  [
    'a task beside a replica',
    buildApp('replica'),
    withTask('replica'),
    ['fail unsafe-move task task', 'warn workflow settling'],
  ],
  ['a task beside Aurora', buildApp('aurora'), withTask('aurora'), ['warn workflow settling']],
  ['a task beside a table', buildApp('table'), withTask('table'), ['warn workflow settling']],
  ['a workflow that writes to the table itself', buildApp('table'), usingTable('putItem'), ['warn workflow settling']],
  ['a stray beside a table', buildApp('table'), withFunction('table'), ['warn other-function home stray']],
  [
    'a stray beside tasks on ECS',
    buildApp('replica', ['ecs']),
    withFunction('replica'),
    ['warn other-function home stray'],
  ],
  [
    'a function of the standby with home’s database',
    buildApp('aurora'),
    () => ({ functions: { stray: nameData('aurora', HOME) } }),
    ['warn other-function standby stray'],
  ],
  [
    'a consumer in a mode that moves nothing',
    buildApp('aurora', ['lambda', 'observe']),
    withConsumer('aurora'),
    ['warn unsafe-move consumer mailer'],
  ],
])('%s is named', async (_, app, account, findings) => {
  expect(listFindings(await run(app, account))).toEqual(findings);
});

const SCHEDULE = { kind: 'schedule', name: 'nightly', home: { name: 'nightly', group: 'default' } };

test.each<[string, ApplicationConfig, Account]>([
  ['a stray beside Aurora, which refuses its writes', buildApp('aurora'), withFunction('aurora')],
  ['a listed function', buildApp('table'), withFunction('table', 'shop-read-a')],
  ['a function of Muster', buildApp('table'), withFunction('table', 'muster-watch')],
  ['a driver', buildApp('table', ['fn']), withFunction('table', 'shop-web-set')],
  ['the target of a listed rule', buildApp('table', ['lambda', 'rule']), withFunction('table', 'on-rule')],
  [
    'the target of a listed schedule',
    buildApp('table', ['lambda'], { workers: [SCHEDULE] }),
    withFunction('table', 'on-schedule'),
  ],
  ['a rotation function', buildApp('replica'), withFunction('replica', 'rotate', { SECRETS_MANAGER_ENDPOINT: 'x' })],
  [
    'the handler of a custom resource',
    buildApp('replica'),
    (region) => ({
      functions: {
        migrate: nameData('replica', region),
        framework: { USER_ON_EVENT_FUNCTION_ARN: toArn('lambda', region, 'function:migrate') },
      },
    }),
  ],
  [
    'a service that is called like the table',
    buildApp('table'),
    withVariables({ POWERTOOLS_SERVICE_NAME: 'shop-stock' }),
  ],
  ['another table', buildApp('table'), withVariables({ TABLE: 'shop-stock-staging' })],
  [
    'a further read replica',
    buildApp('replica'),
    withVariables({ DB_HOST: `reports.c0example.${HOME}.rds.amazonaws.com` }),
  ],
  [
    'a consumer with the global endpoint',
    buildApp('aurora'),
    withConsumer('aurora', () => ({ functions: { mailer: { DB_HOST: 'shop.global-g1.global.rds.amazonaws.com' } } })),
  ],
  [
    'consumers of one topic in both regions',
    buildApp('replica'),
    withConsumer('replica', () => ({ sender: ONE_TOPIC })),
  ],
  ['a consumer that is off', buildApp('aurora'), withConsumer('aurora', () => ({ isConsumerOff: true }))],
  ['consumers where both regions serve', buildApp('aurora', ['lambda', 'both']), withConsumer('aurora')],
  ['a consumer of a strongly consistent table', buildApp('table'), withConsumer('table', () => ({ isStrong: true }))],
  [
    'a consumer of a table that any region may write',
    buildApp('table', ['lambda', 'any-region']),
    withConsumer('table'),
  ],
  ['a workflow that only reads the table', buildApp('table'), usingTable('getItem')],
  [
    'an accepted consumer',
    buildApp('aurora', ['lambda'], { readiness: { leaveOut: [], accept: [{ name: 'mailer', why: 'it reads' }] } }),
    withConsumer('aurora'),
  ],
])('there is no finding for %s', async (_, app, account) => {
  const { findings, notChecked = [] } = await run(app, account);
  expect([findings, notChecked.filter((text) => !text.includes('accepted'))]).toEqual([[], []]);
});

test('a function of another application counts as listed only in that application’s account', async () => {
  const app = buildApp('table', ['ecs']);
  const runBeside = async (other: ApplicationConfig) =>
    listFindings(await run(app, withFunction('table', 'shop-read-a'), { fleet: { shop: app, other } }));
  expect(await runBeside(buildApp('table'))).toEqual([]);
  expect(await runBeside(buildApp('table', ['lambda'], { account: { id: '444455556666' } }))).toHaveLength(1);
});

function failing(account: Account, action: string, why: ReadError['why']): Partial<CheckContext> {
  const read = createReader(account);
  return { read: (one) => (one.action === action ? Promise.reject(new ReadError(why, action, why, '')) : read(one)) };
}

test.each(['lambda:ListFunctions', 'lambda:ListEventSourceMappings', 'sqs:GetQueueUrl', 'dynamodb:DescribeTable'])(
  'if %s gets no answer, the finding stays until the file lists the consumer',
  async (action) => {
    const account = withConsumer('table');
    const earlier = await run(buildApp('table'), account);
    const silent = failing(account, action, 'silent');
    const state = await run(buildApp('table'), account, silent, earlier);
    expect([listFindings(state), state.notChecked?.length]).toEqual([[CONSUMER], expect.toBeOneOf([1, 2])]);

    const workers = listLines(earlier.findings[0]?.fix).slice(0, 1);
    expect(listFindings(await run(buildApp('table', ['lambda'], { workers }), account, silent, earlier))).toEqual([]);
  },
);

test('denied workflows are listed as not checked, and hide no consumer', async () => {
  const account = withConsumer('table');
  const state = await run(buildApp('table'), account, failing(account, 'states:ListStateMachines', 'denied'));
  expect([listFindings(state), state.notChecked]).toEqual([[CONSUMER], [`the workflows in ${HOME} (denied)`]]);
});

test('a function whose variables Muster may not decrypt is listed as not checked', async () => {
  const read = fakeAnswers({
    'lambda:ListFunctions': ({ region }) => ({
      Functions: region === HOME ? [{ FunctionName: 'locked', Environment: { Error: {} } }] : [],
    }),
  });
  const { notChecked } = await run(buildApp('aurora'), withFunction('aurora'), { read });
  expect(notChecked).toEqual([`the functions in ${HOME} whose variables are encrypted`]);
});

test('of many strays, ten are named, and no failure is dropped', async () => {
  const strays = Array.from({ length: 30 }, (_, index) => [`stray-${index}`, nameData('table', HOME)]);
  const account = withConsumer('table', () => ({
    functions: { ...Object.fromEntries(strays), mailer: nameData('table', HOME) },
  }));
  const findings = listFindings(await run(buildApp('table'), account));
  expect([findings.length, findings[0]]).toEqual([11, CONSUMER]);
});
