import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { stringify } from 'yaml';
import { PromptCancelled } from '../../../cli/prompt.ts';
import type { SetupContext } from '../../../cli/setup/context.ts';
import { applyEdits } from '../../../cli/setup/edit-config.ts';
import { planMode } from '../../../cli/setup/mode.ts';
import { requireNoOperation } from '../../../cli/setup/operations.ts';
import { offerFailoverPairs } from '../../../cli/setup/records.ts';
import { clientError, fakeAws, listInputs } from '../../lambdas/aws.ts';

vi.mock('../../../cli/setup/operations.ts', () => ({ requireNoOperation: vi.fn(async () => []) }));
afterEach(() => vi.restoreAllMocks());

const ACCOUNT = '111122223333';
const CHECK_ID = '5d1f6a3e-6f0e-4d0b-9f57-0a1b2c3d4e5f';
const [HOME, STANDBY] = ['shop-1.us-east-1.elb.amazonaws.com', 'shop-1.us-west-2.elb.amazonaws.com'];
const STOP = {
  strategy: 'stop',
  recordsInStack: false,
  healthCheckId: CHECK_ID,
  flag: { bucket: 'our-flags', key: 'standby-is-active' },
};
const toArn = (name: string): string => `arn:aws:iam::${ACCOUNT}:user/${name}`;
const toSet = (DNSName: string, more: object = {}) => ({
  Name: 'shop.example.com.',
  Type: 'A',
  AliasTarget: { DNSName, EvaluateTargetHealth: false },
  ...more,
});
const PLAIN = [toSet(HOME)];
const PAIR = [
  toSet(HOME, { SetIdentifier: 'home', Failover: 'PRIMARY', HealthCheckId: CHECK_ID }),
  toSet(STANDBY, { SetIdentifier: 'standby', Failover: 'SECONDARY' }),
];

const toCname = ({ AliasTarget, ...set }: ReturnType<typeof toSet>) => ({
  ...set,
  Type: 'CNAME',
  TTL: 10,
  ResourceRecords: [{ Value: AliasTarget.DNSName }],
});

const buildApp = (name: string, traffic: object = {}, settings: object = {}) => ({
  mode: 'drill',
  home: 'us-east-1',
  standby: 'us-west-2',
  database: 'none',
  services: [{ kind: 'lambda', name, home: { functions: [name] }, standby: { functions: [name] } }],
  traffic: {
    strategy: 'record',
    record: `${name}.example.com`,
    hostedZoneId: 'Z0EXAMPLE',
    home: { target: HOME },
    standby: { target: STANDBY },
    ...traffic,
  },
  verify: { healthUrl: `https://${name}.example.com/` },
  ...settings,
});

interface Options {
  readonly sets?: readonly object[] | Error;
  /** Without answers there is no terminal. After the last one, the person presses Enter. */
  readonly answers?: (string | Error)[];
  readonly yes?: boolean;
  readonly hasStopStack?: boolean;
}

function open(applications: object, { sets = PLAIN, answers, yes = false, hasStopStack = true }: Options) {
  const folder = mkdtempSync(join(tmpdir(), 'muster-mode-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const people = Object.fromEntries(
    ['ana', 'bo', 'chen'].map((name) => [name, { name, slack: `U0${name.toUpperCase()}`, approver: true }]),
  );
  const slack = { team_id: 'T0EXAMPLE', app_id: 'A0EXAMPLE', channel: 'C0INCIDENT' };
  const text = stringify({ version: 1, account: ACCOUNT, slack, people, applications });
  const configFile = join(folder, 'muster.yaml');
  writeFileSync(configFile, text);

  let now_ms = Date.now();
  const StatusReport = () => ({ Status: 'Failure: HTTP Status Code 404, Not Found.', CheckedTime: new Date(now_ms) });
  const calls = fakeAws({
    DescribeStacks: hasStopStack ? { Stacks: [{ StackStatus: 'UPDATE_COMPLETE' }] } : clientError('ValidationError'),
    GetCallerIdentity: { Account: ACCOUNT, Arn: toArn('ana') },
    ListResourceRecordSets: sets instanceof Error ? sets : { ResourceRecordSets: sets },
    GetHealthCheck: {
      HealthCheck: { HealthCheckConfig: { Type: 'HTTPS', Inverted: true, RequestInterval: 10, FailureThreshold: 1 } },
    },
    GetHealthCheckStatus: () => ({ HealthCheckObservations: Array(3).fill({ StatusReport: StatusReport() }) }),
    ChangeResourceRecordSets: { ChangeInfo: { Id: 'C1' } },
    GetChange: { ChangeInfo: { Status: 'INSYNC' } },
  });
  const lines: string[] = [];
  for (const level of ['log', 'error'] as const)
    vi.spyOn(console, level).mockImplementation((line) => lines.push(line));
  const prompt = async (question: string): Promise<string> => {
    lines.push(question);
    const answer = answers?.shift() ?? '';
    if (answer instanceof Error) throw answer;
    return answer;
  };
  const sleep = async (delay_ms: number): Promise<void> => {
    now_ms += delay_ms;
  };
  const context = {
    configFile,
    config: applyEdits(text, []).config,
    account: ACCOUNT,
    flags: { yes },
    prompt: answers && prompt,
    timer: { now_ms: () => now_ms, sleep },
    left: new Map(),
  } as SetupContext;

  return {
    context,
    raise: async () => applyEdits(text, await planMode(context, 'move', ['shop'], toArn('ana'))).config,
    said: (): string => lines.join('\n'),
    left: (): string => [...context.left.values()].join('\n'),
    listChanges: () => listInputs(calls, 'ChangeResourceRecordSets'),
    countChanges: (): number => listInputs(calls, 'ChangeResourceRecordSets').length,
  };
}

describe('--mode move', () => {
  test.each<[string, Options]>([
    ['at a terminal', { answers: [] }],
    ['with --yes', { yes: true }],
  ])('it gives a plain record in us-east-1 the strategy stop %s', async (_, options) => {
    const { raise, left, said } = open({ shop: buildApp('shop') }, options);
    expect((await raise()).applications['shop']?.traffic).toMatchObject({
      strategy: 'stop',
      recordsInStack: false,
      healthCheckId: 'pending-shop',
      flag: { bucket: `muster-flags-${ACCOUNT}-us-west-2` },
    });
    expect(said()).toContain('first remove it there without deleting it');
    expect(left()).toBe('');
  });

  test('it leaves the record beside a health check that the team’s own code has created', async () => {
    const applications = { shop: buildApp('shop'), blog: buildApp('blog', STOP) };
    const { raise, left } = open(applications, { answers: [], hasStopStack: false });
    expect((await raise()).applications['shop']).toMatchObject({ mode: 'move', traffic: { strategy: 'record' } });
    expect(left()).toContain('examples/stop.tf');
  });

  test('it adds no second bucket to the stack Stop', async () => {
    const { raise } = open({ shop: buildApp('shop'), blog: buildApp('blog', STOP) }, { answers: [] });
    expect((await raise()).applications['shop']?.traffic).toMatchObject({ flag: { bucket: 'our-flags' } });
  });

  test.each<[string, object, Options]>([
    [
      'another home',
      {
        home: 'us-east-2',
        traffic: { ...buildApp('shop').traffic, home: { target: HOME.replace('east-1', 'east-2') } },
      },
      {},
    ],
    ['another account', { account: { id: '444455556666', externalId: 'a-long-external-id' } }, {}],
    ['an accepted risk', { readiness: { leaveOut: [{ check: 'needs-home', why: 'we can wait' }] } }, {}],
    ['a pair that fails over by itself', {}, { sets: PAIR }],
  ])('it keeps the strategy record with %s', async (_, settings, options) => {
    const { raise, left } = open({ shop: buildApp('shop', {}, settings) }, { answers: [], ...options });
    expect((await raise()).applications['shop']).toMatchObject({ mode: 'move', traffic: { strategy: 'record' } });
    expect(left()).toBe('');
  });

  test.each<[string, object, Options, string]>([
    ['undeclared AAAA records', {}, { sets: [...PLAIN, toSet(HOME, { Type: 'AAAA' })] }, 'Set traffic.ipv6: true'],
    ['a traffic policy', {}, { sets: [toSet(HOME, { TrafficPolicyInstanceId: 'x' })] }, 'a traffic policy owns'],
    ['users in the standby', {}, { sets: [toSet(STANDBY)] }, 'Wait until users are at home'],
    ['a zone that is not read', {}, { sets: clientError('AccessDenied') }, 'you can read the zone'],
    ['--yes, while Muster can move users', { mode: 'move' }, { yes: true }, 'use a terminal, without --yes'],
  ])('Muster keeps its way to move users with %s, and setup says what is left', async (_, settings, options, todo) => {
    const { raise, left } = open({ shop: buildApp('shop', {}, settings) }, { answers: [], ...options });
    expect((await raise()).applications['shop']?.traffic.strategy).toBe('record');
    expect(left()).toContain(todo);
    expect(left()).toMatch(/Then run npx --no-install muster setup --mode move shop$/);
  });

  test.each(['simple', 'cname', 'weighted'])('it removes routing: %s, which stop does not have', async (routing) => {
    const { raise, left } = open({ shop: buildApp('shop', { routing }) }, { answers: [] });
    expect((await raise()).applications['shop']?.traffic.strategy).toBe('stop');
    expect(left()).toBe('');
  });

  test('it asks again after a wrong address, another approver’s identity, or a session that anyone can name', async () => {
    const writeUrl = 'https://shop.example.com/write';
    const session = `arn:aws:sts::${ACCOUNT}:assumed-role/admin/bo`;
    const answers = ['shop', writeUrl, toArn('ana'), toArn('ana'), session, toArn('bo'), ''];
    const { raise, said } = open({ shop: buildApp('shop') }, { answers });
    const { applications, people } = await raise();
    expect(applications['shop']?.verify.writeUrl).toBe(writeUrl);
    expect(Object.values(people).map(({ aws = [] }) => aws)).toEqual([[toArn('ana')], [toArn('bo')], []]);
    expect(said()).toContain('Enter it only for yourself');
    expect(said().match(/AWS identity of bo/g)).toHaveLength(3);
  });
});

describe('the live record', () => {
  const MOVED = { shop: buildApp('shop', STOP, { mode: 'move' }) };

  test('a typed yes replaces it', async () => {
    const { context, countChanges, left, said } = open(MOVED, { answers: ['yes'] });
    expect(await offerFailoverPairs(context)).toBe(true);
    expect([countChanges(), left()]).toEqual([1, '']);
    expect(said()).toMatch(/Terraform or CloudFormation.*Type yes.*It undoes the change/s);
  });

  test('a CNAME of 10 s becomes a pair of CNAMEs, from the mode drill on', async () => {
    const sets = PLAIN.map(toCname);
    const drilled = { shop: buildApp('shop', { routing: 'cname', ttl_s: 10 }) };
    expect((await open(drilled, { sets, answers: [] }).raise()).applications['shop']?.traffic).toMatchObject({
      strategy: 'stop',
      ttl_s: 10,
    });
    vi.restoreAllMocks();

    const { context, listChanges, left } = open(MOVED, { sets, answers: ['yes'] });
    await offerFailoverPairs(context);
    const Changes = [...sets, ...PAIR.map(toCname)].map((set, index) => ({
      Action: index === 0 ? 'DELETE' : 'CREATE',
      ResourceRecordSet: { ...set, Name: expect.stringContaining('shop.example.com') },
    }));
    expect([listChanges(), left()]).toMatchObject([[{ ChangeBatch: { Changes } }], '']);
  });

  test.each<[string, Options]>([
    ['--yes', { yes: true, answers: ['yes'] }],
    ['no terminal', {}],
    ['the answer y', { answers: ['y'] }],
    ['no answer', { answers: [''] }],
  ])('with %s, it stays and is left', async (_, options) => {
    const { context, countChanges, left, said } = open(MOVED, options);
    const isAsked = options.answers !== undefined && options.yes !== true;
    await offerFailoverPairs(context);
    expect(said().includes('Type yes')).toBe(isAsked);
    expect([countChanges(), left()]).toEqual([0, expect.stringContaining('run setup at a terminal, without --yes')]);
  });

  test('it stays while users are away', async () => {
    vi.mocked(requireNoOperation).mockResolvedValueOnce(['shop']);
    const { context, countChanges, left } = open(MOVED, { answers: ['yes'] });
    await offerFailoverPairs(context);
    expect([countChanges(), left()]).toEqual([0, expect.stringContaining('while they are at home')]);
  });

  test('an operation that holds it is not told as if nothing was deployed', async () => {
    const { context } = open(MOVED, { answers: ['no'] });
    await offerFailoverPairs(context);
    expect(requireNoOperation).toHaveBeenLastCalledWith(context, ['the record of shop']);
  });

  test('Ctrl-C at its question ends setup', async () => {
    const { context, countChanges } = open(MOVED, { answers: [new PromptCancelled()] });
    await expect(offerFailoverPairs(context)).rejects.toThrow(PromptCancelled);
    expect(countChanges()).toBe(0);
  });

  test('a zone that is not read is left', async () => {
    const { context, left } = open(MOVED, { sets: clientError('AccessDenied'), answers: ['yes'] });
    await offerFailoverPairs(context);
    expect(left()).toContain('when you can read its zone');
  });

  test.each<[string, object, Options]>([
    ['the pair', MOVED, { sets: PAIR }],
    ['a pair of CNAMEs', MOVED, { sets: PAIR.map(toCname) }],
    ['the mode drill', { shop: buildApp('shop', STOP) }, {}],
    ['records in the stack', { shop: buildApp('shop', { ...STOP, recordsInStack: true }, { mode: 'move' }) }, {}],
  ])('with %s, setup does not ask', async (_, applications, options) => {
    const { context, said, left } = open(applications, { answers: ['yes'], ...options });
    expect([await offerFailoverPairs(context), said(), left()]).toEqual([false, '', '']);
  });
});
