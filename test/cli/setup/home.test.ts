import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import type { SetupContext } from '../../../cli/setup/context.ts';
import { confirmAndDeploy } from '../../../cli/setup/deploy.ts';
import { offerHomeStacks } from '../../../cli/setup/home.ts';
import { HOME_STACK_STAMP } from '../../../core/base/heartbeat.ts';
import { buildTestConfig } from '../../core/fixture.ts';
import { clientError, type FakeAwsAnswer, fakeAws, timeoutError } from '../../lambdas/aws.ts';

const withAlarm = (AlarmDescription: string) => ({ DescribeAlarms: { MetricAlarms: [{ AlarmDescription }] } });
const CURRENT = withAlarm(`Muster in us-west-2 is silent. ${HOME_STACK_STAMP}`);
const OLDER = withAlarm('Muster in us-west-2 is silent.');
const NO_BOOTSTRAP = { DescribeParameters: { Parameters: [] } };
const BOOTSTRAP = 'bootstrap aws://111122223333/us-east-1';
const [MUSTER, FIRST, SECOND] = ['deploy Muster', 'deploy Home-us-east-1', 'deploy Home-us-east-2'];

interface Run {
  readonly aws?: Record<string, FakeAwsAnswer>;
  readonly flags?: SetupContext['flags'];
  /** The answer to every question. Without one, there is no terminal. */
  readonly answer?: string;
  /** The beginning of the command that CDK fails. */
  readonly refused?: string;
  readonly homes?: readonly string[];
}

const deployMuster = (context: SetupContext): Promise<unknown> =>
  confirmAndDeploy(context, 'A test', { isFirstDeployment: false, withHomeStacks: true });

async function play(stage: (context: SetupContext) => Promise<unknown>, run: Run) {
  const { aws, flags = {}, answer, refused = 'nothing', homes = ['us-east-1'] } = run;
  const folder = mkdtempSync(join(tmpdir(), 'muster-setup-'));
  onTestFinished(() => {
    vi.restoreAllMocks();
    rmSync(folder, { recursive: true });
  });
  const cdk = `#!/bin/sh\necho "$1 $2" >> runs\n[ "$1 $2" != '${refused}' ]\n`;
  mkdirSync(join(folder, 'node_modules/.bin'), { recursive: true });
  writeFileSync(join(folder, 'node_modules/.bin/cdk'), cdk, { mode: 0o755 });
  writeFileSync(join(folder, 'cdk.json'), '{}');
  writeFileSync(join(folder, 'runs'), '');
  fakeAws({
    DescribeAlarms: {},
    DescribeParameters: { Parameters: [{ Name: '/cdk-bootstrap/hnb659fds/version' }] },
    GetBucketVersioning: clientError('NoSuchBucket'),
    ...aws,
  });

  const lines: string[] = [];
  vi.spyOn(console, 'log').mockImplementation((text) => lines.push(text));
  const prompt = async (question: string): Promise<string | undefined> => {
    lines.push(question);
    return answer;
  };
  const context = {
    config: buildTestConfig(),
    configFile: join(folder, 'muster.yaml'),
    account: '111122223333',
    target: { region: 'us-west-2', homeRegions: homes },
    flags,
    prompt: answer === undefined ? undefined : prompt,
  };
  const status = await stage(context as SetupContext).then(
    () => 0,
    (error) => error.exitStatus ?? error,
  );
  const runs = readFileSync(join(folder, 'runs'), 'utf8').split('\n').slice(0, -1);
  return { status, runs, said: lines.join('\n'), folder };
}

test('one yes deploys Muster, and bootstraps and deploys home, after setup has shown all commands', async () => {
  const { runs, said } = await play(deployMuster, { answer: 'y', aws: NO_BOOTSTRAP });
  expect(runs).toEqual([MUSTER, BOOTSTRAP, FIRST]);
  expect(said).toMatch(
    /cdk deploy Muster.*cdk bootstrap.*Home-us-east-1 --require-approval never\nDeploy now\? \S+ $/s,
  );
});

test.each<[string, Run, number, readonly string[]]>([
  ['--yes', { flags: { yes: true } }, 0, [MUSTER, FIRST]],
  ['a stack that exists', { answer: 'y', aws: CURRENT }, 0, [MUSTER, FIRST]],
  ['the answer no', { answer: 'n' }, 3, []],
  ['--no-deploy', { flags: { yes: true, 'no-deploy': true } }, 3, []],
  ['a failure of Muster', { answer: 'y', refused: MUSTER }, 1, [MUSTER]],
])('with %s, home’s stack follows Muster’s', async (_, run, status, runs) => {
  expect(await play(deployMuster, run)).toMatchObject({ status, runs });
});

test.each<[string, Run, readonly string[], RegExp]>([
  [
    'refuses its stack',
    { answer: 'y', refused: FIRST, homes: ['us-east-1', 'us-east-2'] },
    [MUSTER, FIRST, SECOND],
    /Warning: Home-us-east-1 is not deployed, because cdk deploy failed/,
  ],
  [
    'refuses its bootstrap',
    { answer: 'y', refused: BOOTSTRAP, aws: NO_BOOTSTRAP },
    [MUSTER, BOOTSTRAP],
    /Warning: .*cdk bootstrap failed/,
  ],
  [
    'has no bootstrap, which --yes does not create',
    { flags: { yes: true }, aws: NO_BOOTSTRAP },
    [MUSTER],
    /npx cdk bootstrap.*Warning: .*us-east-1 has no CDK bootstrap/s,
  ],
  [
    'does not answer',
    { flags: { yes: true }, aws: { DescribeAlarms: timeoutError() } },
    [MUSTER],
    /Not checked: the stack Home-us-east-1/,
  ],
])('setup warns and goes on if a home %s', async (_, run, runs, warning) => {
  expect(await play(deployMuster, run)).toMatchObject({ status: 0, runs, said: expect.stringMatching(warning) });
});

test.each<[string, Run, readonly string[], RegExp]>([
  ['deploys a missing stack with --yes', { flags: { yes: true } }, [FIRST], /To deploy it/],
  ['updates the stack of another version', { answer: 'y', aws: OLDER }, [FIRST], /To update it.*Deploy now/s],
  ['leaves the stack of this version alone', { flags: { yes: true }, aws: CURRENT }, [], /^$/],
  ['bootstraps no home with --yes', { flags: { yes: true }, aws: NO_BOOTSTRAP }, [], /has no CDK bootstrap/],
  ['accepts a no', { answer: 'n' }, [], /Deploy now/],
  ['only shows the command with --no-deploy', { flags: { 'no-deploy': true }, aws: OLDER }, [], /deploy Home-/],
  ['only shows the command without a terminal', {}, [], /deploy Home-/],
])('if Muster needs no deployment, setup %s', async (_, run, runs, text) => {
  expect(await play(offerHomeStacks, run)).toMatchObject({ status: 0, runs, said: expect.stringMatching(text) });
});

test('setup names the folder in which to run a home stack’s deploy command, and a bucket that takes its name', async () => {
  const { said, folder } = await play(offerHomeStacks, { aws: { GetBucketVersioning: {} } });
  expect(said).toContain(`from ${folder}:\n  npx cdk deploy Home-us-east-1`);
  expect(said).toMatch(/us-east-1 already has the bucket muster-runbook.*the stack muster-home/);
});
