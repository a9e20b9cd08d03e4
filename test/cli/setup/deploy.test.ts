import { describe, expect, onTestFinished, test, vi } from 'vitest';
import type { Config } from '../../../core/base/config/schema.ts';
import { computeConfigStamp } from '../../../core/base/config/stamp.ts';
import { getMode } from '../../../core/base/mode.ts';
import { buildFailoverPairSets, type StopTraffic } from '../../../core/traffic/stop/pair.ts';
import { clientError } from '../../lambdas/aws.ts';
import { EXAMPLE, openAccount, parse, type Run } from './account.ts';

const YES = { flags: { yes: true } };
const EDITED = EXAMPLE.replace('every_days: 90', 'every_days: 30');
const CHECK_ID = '5d1f6a3e-6f0e-4d0b-9f57-0a1b2c3d4e5f';
const PENDING = EXAMPLE.replace(CHECK_ID, 'pending-shop');

test.each([
  [
    "'MemorySize' value failed to satisfy constraint: Member must have value less than or equal to 512 (Service: Lambda)",
    /Set deployment\.maxMemory_mb: 512, /,
  ],
  ['muster-ledger already exists', /fix the cause that it names above, then run the same command again$/],
  ['No stacks match the name(s) Muster', /cdk\.json lacks Muster's stacks.*folder of its own.*addMuster/],
])('setup shows the error "%s" of CDK, and says what to do', async (text, advice) => {
  const printError = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  const run = await openAccount(EDITED, EXAMPLE).setUp({ ...YES, refused: `deploy Muster\n${text}` });
  expect(run).toMatchObject({ status: 1, said: expect.stringMatching(advice) });
  expect(printError.mock.calls.join('')).toContain(text);
});

test.each([
  ['prod', 'AKIAOTHER', ' --profile prod', ' --profile prod'],
  ['prod', undefined, '', ' --profile prod'],
  [undefined, 'AKIAOTHER', '', ''],
])('with the profile %s and the key %s, CDK signs in as setup has', async (profile, key, passed, printed) => {
  onTestFinished(() => void vi.unstubAllEnvs());
  vi.stubEnv('AWS_PROFILE', profile);
  vi.stubEnv('AWS_ACCESS_KEY_ID', key);
  const { calls, said } = await openAccount(EDITED, EXAMPLE).setUp({ answer: 'y' });
  expect(calls).toEqual([`deploy Muster${passed}`]);
  expect(said).toContain(`\n  npx cdk deploy Muster${printed}\n`);
});

test('the plan names a removed application also if they are too many for the stamp to name', async () => {
  const [head = '', blog = ''] = EXAMPLE.split(/^(?= {2}blog:)/m);
  const others = Array.from({ length: 60 }, (_, index) =>
    blog.replace(/^ {6,}targetGroupArn.*\n/gm, '').replaceAll('blog', `one-of-many-blogs-${index}`),
  );
  const [deployed, file] = [head + others.join(''), head + others.slice(1).join('')];
  expect(computeConfigStamp(parse(deployed))).not.toContain('applications.');
  const { said } = await openAccount(file, deployed).setUp({ flags: { plan: true } });
  expect(said).toContain('REMOVES applications.one-of-many-blogs-0.');
});

describe('what CloudFormation says of a stack', () => {
  test('stacks that were deployed by hand from this file need nothing, not even a terminal', async () => {
    expect(await openAccount(EXAMPLE, EXAMPLE).setUp()).toMatchObject({ status: 0, runs: [], said: '' });
  });

  test('stacks of 0.13.0, which have no stamp, are all deployed after one question', async () => {
    const account = openAccount(EXAMPLE, EXAMPLE);
    const ids = ['Muster', 'Stop', 'Home-us-east-1', 'Home-us-east-2'];
    for (const id of ids) account.overrides.set(id, { Outputs: [] });
    const { status, runs, calls, said } = await account.setUp({ answer: 'y' });
    expect({ status, runs }).toEqual({ status: 0, runs: ids.map((id) => `deploy ${id}`) });
    expect(said.match(/\[y\/N\]/g)).toHaveLength(1);
    // CDK still asks if the upgrade widens IAM.
    expect(calls.slice(0, 2)).toEqual(['deploy Muster', 'deploy Stop']);
  });

  test.each([
    ['CREATE_COMPLETE', []],
    ['UPDATE_COMPLETE', []],
    ['UPDATE_ROLLBACK_COMPLETE', []],
    ['IMPORT_COMPLETE', []],
    ['IMPORT_ROLLBACK_COMPLETE', []],
    ...[
      'REVIEW_IN_PROGRESS',
      'CREATE_FAILED',
      'ROLLBACK_COMPLETE',
      'ROLLBACK_FAILED',
      'UPDATE_FAILED',
      'DELETE_FAILED',
      'IMPORT_ROLLBACK_FAILED',
    ].map((status): [string, string[]] => [status, ['deploy Muster']]),
  ])('with the file’s stamp and %s, setup runs %j', async (StackStatus, runs) => {
    const account = openAccount(EXAMPLE, EXAMPLE);
    account.overrides.set('Muster', { StackStatus });
    expect(await account.setUp(YES)).toMatchObject({ status: 0, runs });
  });

  test.each([
    'CREATE_IN_PROGRESS',
    'ROLLBACK_IN_PROGRESS',
    'DELETE_IN_PROGRESS',
    'UPDATE_IN_PROGRESS',
    'UPDATE_COMPLETE_CLEANUP_IN_PROGRESS',
    'UPDATE_ROLLBACK_IN_PROGRESS',
    'UPDATE_ROLLBACK_COMPLETE_CLEANUP_IN_PROGRESS',
    'IMPORT_IN_PROGRESS',
    'IMPORT_ROLLBACK_IN_PROGRESS',
  ])('a stack that stays in %s is not finished, and setup deploys nothing beside it', async (StackStatus) => {
    const account = openAccount(EXAMPLE, EXAMPLE);
    account.setStack('Home-us-east-1');
    account.overrides.set('Muster', { StackStatus });
    const said = expect.stringMatching(/Waiting up to 30 minutes for Muster.*still works on muster in us-west-2/s);
    expect(await account.setUp(YES)).toMatchObject({ status: 3, runs: [], said });
  });

  test('a deployment that is rolled back while setup waits is deployed again', async () => {
    const account = openAccount(EDITED, EDITED);
    account.overrides.set('Muster', { StackStatus: 'UPDATE_IN_PROGRESS' });
    const onWait = (): void => {
      account.setStack('Muster', EXAMPLE);
      account.overrides.set('Muster', { StackStatus: 'UPDATE_ROLLBACK_COMPLETE' });
    };
    const said = expect.stringContaining('It is UPDATE_ROLLBACK_COMPLETE.');
    expect(await account.setUp({ ...YES, onWait })).toMatchObject({ status: 0, runs: ['deploy Muster'], said });
  });

  test('a failed rollback ends setup with the command that continues it', async () => {
    const account = openAccount(EDITED, EXAMPLE);
    account.overrides.set('Muster', { StackStatus: 'UPDATE_ROLLBACK_FAILED' });
    const said = expect.stringContaining('continue-update-rollback --region us-west-2 --stack-name muster,');
    expect(await account.setUp(YES)).toMatchObject({ status: 1, runs: [], said });
  });

  test('a denied DescribeStacks ends setup, which names the right', async () => {
    const aws = { DescribeStacks: clientError('AccessDenied') };
    const said = expect.stringContaining('stack muster in us-west-2: allow cloudformation:DescribeStacks');
    expect(await openAccount(EXAMPLE, EXAMPLE).setUp({ ...YES, aws })).toMatchObject({ status: 1, runs: [], said });
  });

  test('a cdk that succeeds without changing the stack is a failure', async () => {
    const aws = { DescribeStacks: { Stacks: [{ StackStatus: 'UPDATE_COMPLETE' }] } };
    const said = expect.stringContaining('cdk has run, and Muster still differs');
    const run = await openAccount(EXAMPLE, EXAMPLE).setUp({ ...YES, aws });
    expect(run).toMatchObject({ status: 1, runs: ['deploy Muster'], said });
  });
});

describe('the stack Stop', () => {
  test('real ids without the stack are a team’s own health checks', async () => {
    const account = openAccount(EXAMPLE, EXAMPLE);
    account.setStack('Stop');
    expect(await account.setUp(YES)).toMatchObject({ status: 0, runs: [] });
  });

  const BESIDE_OWN = EXAMPLE.replace(
    'strategy: record',
    'strategy: stop\n      interval_s: 30\n      healthCheckId: pending-blog\n      flag: { bucket: muster-flag-usw2, key: blog/flag }',
  );

  test('it does not come for a pending id beside a team’s own health check', async () => {
    const account = openAccount(BESIDE_OWN, EXAMPLE);
    account.setStack('Stop');
    const said = expect.stringMatching(/^blog has a pending health check.* that of shop.*examples\/stop\.tf/);
    expect(await account.setUp({ answer: 'y' })).toMatchObject({ status: 1, runs: [], said });
  });

  test('it creates a further health check beside one of its own', async () => {
    const run = await openAccount(BESIDE_OWN, EXAMPLE).setUp({ answer: 'y' });
    expect(run).toMatchObject({ status: 0, runs: expect.arrayContaining(['deploy Stop', 'deploy Muster']) });
  });

  test('a pending id puts it first, and Muster gets the id', async () => {
    const account = openAccount(PENDING, PENDING);
    account.setStack('Stop');
    const said = expect.stringMatching(/with a public endpoint.*IT WRITES THE LIVE RECORDS of shop.*Deploy now/s);
    const runs = ['deploy Stop', 'deploy Muster'];
    expect(await account.setUp({ answer: 'y' })).toMatchObject({ status: 0, runs, said });
    expect([account.readFile(), account.isCurrent('Muster')]).toEqual([
      EXAMPLE.replace(CHECK_ID, `"${CHECK_ID}"`),
      true,
    ]);
  });

  test('the id of a stack that Terraform has created is an edit of the plan', async () => {
    const account = openAccount(PENDING, PENDING);
    const flags = { 'no-deploy': true };
    expect(await account.setUp({ flags })).toMatchObject({ status: 3, runs: [] });
    expect(account.readFile()).toBe(PENDING);
    expect(await account.setUp({ flags, answer: 'y' })).toMatchObject({ status: 3, runs: [] });
    expect(account.readFile()).toContain(CHECK_ID);
  });
});

describe('live records that the stack Stop owns', () => {
  const { traffic } = parse(EXAMPLE).applications['shop'] ?? expect.unreachable();
  const live = { ResourceRecordSets: buildFailoverPairSets(traffic as StopTraffic, CHECK_ID) };
  const NEW_HOME = EXAMPLE.replaceAll('shop-use1.elb', 'shop-new.elb');
  const SLOWER = EXAMPLE.replace('threshold: 3', 'threshold: 4');

  test.each([
    ['a new target at home', NEW_HOME, live],
    ['a new target in the standby', EXAMPLE.replaceAll('shop-usw2.elb', 'shop-new.elb'), live],
    ['a zone that cannot be read', SLOWER, clientError('AccessDenied')],
  ])('with %s, --yes leaves the stack', async (_, file, ListResourceRecordSets) => {
    const said = expect.stringContaining('left: Stop: it could send the users of shop.example.com elsewhere');
    const run = await openAccount(file, EXAMPLE).setUp({ ...YES, aws: { ListResourceRecordSets } });
    expect(run).toMatchObject({ status: 3, runs: ['deploy Muster'], said });
  });

  test.each<[string, string, Run]>([
    ['a typed yes to a new target', NEW_HOME, { answer: 'y' }],
    ['--yes to a change that keeps the targets', SLOWER, YES],
  ])('%s deploys it', async (_, file, run) => {
    const result = await openAccount(file, EXAMPLE).setUp({ ...run, aws: { ListResourceRecordSets: live } });
    expect(result).toMatchObject({ status: 0, runs: ['deploy Muster', 'deploy Stop'] });
  });
});

describe('the yes', () => {
  test.each(['', 'n', 'no'])('the answer "%s" changes nothing', async (answer) => {
    const account = openAccount(EXAMPLE, EXAMPLE);
    expect(await account.setUp({ mode: ['observe', 'blog'], answer })).toMatchObject({ status: 3, runs: [] });
    expect(account.readFile()).toBe(EXAMPLE);
  });

  test.each([
    [['yse', 'y'], ['deploy Muster']],
    [['yes, but', 'n'], []],
  ])('a mistyped answer is asked for again: %j', async (answers, runs) => {
    const answer = (): string => answers.shift() ?? expect.unreachable();
    const run = await openAccount(EXAMPLE, EXAMPLE).setUp({ mode: ['observe', 'blog'], answer });
    expect([run.runs, answers]).toEqual([runs, []]);
  });

  test('a no gets no advice to deploy in another way', async () => {
    const said = expect.stringMatching(/\nnothing of this plan was done: answer yes, or add --yes$/);
    expect(await openAccount(EDITED, EXAMPLE).setUp({ answer: 'n' })).toMatchObject({ status: 3, runs: [], said });
  });

  test('it does not cover an edit that was made while the question was open', async () => {
    const account = openAccount(EDITED, EXAMPLE);
    const answer = (): string => {
      account.writeFile(EDITED.replace('slack: [U0DEE]', 'slack: [U0DEE]\n    approver: true'));
      return 'y';
    };
    const said = expect.stringContaining('has changed since the plan');
    expect(await account.setUp({ answer })).toMatchObject({ status: 1, runs: [], said });
  });

  test('CDK asks about IAM unless the whole change is setup’s own', async () => {
    const run = { mode: ['drill', 'blog'], answer: 'y' } as const;
    const own = await openAccount(EXAMPLE, EXAMPLE).setUp(run);
    expect(own.calls).toEqual(['deploy Muster --require-approval never']);
    expect((await openAccount(EDITED, EXAMPLE).setUp(run)).calls).toEqual(['deploy Muster']);
  });
});

describe('--mode', () => {
  const withModes = (shop: string, blog: string): string =>
    EXAMPLE.replace('  shop:\n', `  shop:\n    mode: ${shop}\n`)
      .replace(/ {2}blog:.*\n/, `  blog:\n    mode: ${blog}\n`)
      .replace('strategy: stop', 'strategy: stop\n      recordsInStack: true');
  const listModes = (config: Config | undefined) => Object.values(config?.applications ?? {}).map(getMode);

  test('a file without `mode` is deployed in the mode drill, which may delete no database', async () => {
    const account = openAccount(withModes('move', 'move').replaceAll('    mode: move\n', ''));
    const { status, said } = await account.setUp({ ...YES, mode: ['drill'] });
    expect([status, listModes(account.findDeployed('Muster'))]).toEqual([0, ['drill', 'drill']]);
    expect(said).toMatch(/rights to change your applications.*\+ ecs:UpdateService on/s);
    expect(said).not.toContain('rds:Delete');
  });

  const MODES = ['observe', 'drill', 'move'] as const;
  test.each(MODES.flatMap((from) => MODES.map((to) => [from, to] as const)))(
    'it takes the named application from %s to exactly %s, and leaves the other',
    async (from, to) => {
      const account = openAccount(withModes('drill', from), withModes('drill', from));
      const runs = from === to ? [] : ['deploy Muster'];
      expect(await account.setUp({ ...YES, mode: [to, 'blog'] })).toMatchObject({ status: 0, runs });
      expect([account.readFile(), account.isCurrent('Muster')]).toEqual([withModes('drill', to), true]);
    },
  );

  test.each<[string, Run, number]>([
    ['the answer no', { answer: 'n' }, 3],
    ['no terminal', {}, 2],
    ['--no-deploy and the answer no', { flags: { 'no-deploy': true }, answer: 'n' }, 3],
    ['--no-deploy and no terminal', { flags: { 'no-deploy': true } }, 3],
  ])('with %s, the plan shows the mode move, and the file does not get it', async (_, run, status) => {
    const file = withModes('drill', 'drill');
    const account = openAccount(file, file);
    const said = expect.stringMatching(/applications\.blog\.mode: move.*rds:DeleteDBCluster/s);
    expect(await account.setUp({ ...run, mode: ['move'] })).toMatchObject({ status, runs: [], said });
    expect(account.readFile()).toBe(file);
  });

  test.each([
    ['drill', 'observe', 'drill'],
    ['drill', 'observe', 'move'],
    ['move', 'observe', 'drill'],
    ['move', 'observe', 'move'],
    ['move', 'drill', 'move'],
  ] as const)('applications in the modes %s and %s must be named to get %s', async (shop, blog, mode) => {
    const file = withModes(shop, blog);
    const account = openAccount(file, file);
    const said = expect.stringContaining('different modes');
    expect(await account.setUp({ ...YES, mode: [mode] })).toMatchObject({ status: 2, runs: [], said });
    expect(account.readFile()).toBe(file);
  });

  test.each([
    ['drill', 'observe', 'observe'],
    ['move', 'observe', 'observe'],
    ['move', 'drill', 'observe'],
    ['move', 'drill', 'drill'],
  ] as const)('applications in the modes %s and %s go down to %s without a name', async (shop, blog, mode) => {
    const account = openAccount(withModes(shop, blog), withModes(shop, blog));
    await account.setUp({ ...YES, mode: [mode] });
    expect(listModes(account.findDeployed('Muster'))).toEqual([mode, mode]);
  });

  test('it does not guess who owns the records of an application that it lowers', async () => {
    const said = expect.stringContaining('recordsInStack');
    const run = await openAccount(EXAMPLE, EXAMPLE).setUp({ ...YES, mode: ['drill'] });
    expect(run).toMatchObject({ status: 1, runs: [], said });
  });
});
