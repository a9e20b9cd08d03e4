import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished, vi } from 'vitest';
import { toDeploymentTarget } from '../../../cli/doctor/doctor.ts';
import { type SetupContext, SetupError } from '../../../cli/setup/context.ts';
import { deployDifferences, showDifferences } from '../../../cli/setup/deploy.ts';
import { planMode } from '../../../cli/setup/mode.ts';
import { UsageError } from '../../../cli/usage.ts';
import type { Config } from '../../../core/base/config/schema.ts';
import type { Mode } from '../../../core/base/mode.ts';
import { parseConfig } from '../../../core/config/parse.ts';
import { listOwnStacks } from '../../../core/deploy-check/own-stacks.ts';
import { requireValidConfig } from '../../../infra/config-file.ts';
import { clientError, type FakeAwsAnswer, type FakeAwsCall, fakeAws } from '../../lambdas/aws.ts';
import { describeCode, findOwnStack, getStackOutputs } from '../cdk-stand-in.ts';
import { writeFileIn } from '../installed-cdk.ts';

export const EXAMPLE = readFileSync('muster.yaml', 'utf8');
export const NO_BOOTSTRAP = { DescribeParameters: { Parameters: [] } };

export const parse = (text: string): Config => requireValidConfig(parseConfig(text), 'the test’s file');

/** Logs its call, keeps the file that it has read, and fails if the file `refused` has its first two arguments. */
const CDK = `#!/bin/sh
echo "$*" >> runs
if [ "$1 $2" = "$(head -1 refused)" ]; then tail -n +2 refused >&2; exit 1; fi
if [ "$1" = deploy ]; then cp muster.yaml "deployed-$2"; fi
`;

export interface Run {
  readonly aws?: Record<string, FakeAwsAnswer>;
  readonly flags?: SetupContext['flags'];
  readonly mode?: readonly [Mode, ...string[]];
  /** The answer to the plan's question. Without one, there is no terminal. */
  readonly answer?: string | (() => string);
  /** The answers to the questions before the plan. After the last one, the person presses Enter. */
  readonly otherAnswers?: string[];
  /** The first two arguments with which CDK fails. Further lines are its error. */
  readonly refused?: string;
  /** Setup ends without a word, as with Ctrl-C, as soon as CDK has deployed this stack. */
  readonly endsAfter?: string;
  readonly onWait?: () => void;
}

/**
 * A repository with `text` as muster.yaml, and an account that has all stacks of `deployedText`, or none. A stack is
 * the text from which it was last deployed.
 */
export function openAccount(text: string, deployedText?: string) {
  const folder = mkdtempSync(join(tmpdir(), 'muster-setup-'));
  onTestFinished(() => {
    vi.restoreAllMocks();
    rmSync(folder, { recursive: true });
  });
  const configFile = join(folder, 'muster.yaml');
  const write = (name: string, content: string): void => writeFileSync(join(folder, name), content);
  const read = (name: string): string => readFileSync(join(folder, name), { encoding: 'utf8', flag: 'a+' });
  writeFileIn(folder, 'node_modules/.bin/cdk', CDK);
  write('cdk.json', '{}');
  write('muster.yaml', text);
  if (deployedText !== undefined)
    for (const { id } of listOwnStacks(parse(deployedText))) write(`deployed-${id}`, deployedText);

  const parsed = new Map<string, Config>();
  const parseOnce = (yaml: string): Config => parsed.get(yaml) ?? (parsed.set(yaml, parse(yaml)).get(yaml) as Config);
  const findDeployed = (id: string): Config | undefined =>
    read(`deployed-${id}`) === '' ? undefined : parseOnce(read(`deployed-${id}`));
  /** What CloudFormation shows of a stack in place of its last success, until CDK deploys it again. */
  const overrides = new Map<string, { StackStatus?: string; Outputs?: readonly object[] }>();

  function describeStack(id: string, hasRun: boolean): object {
    const config = findDeployed(id);
    const override = hasRun ? undefined : overrides.get(id);
    if (config === undefined) return override ? { Stacks: [override] } : clientError('ValidationError');

    // As in AWS, another interval replaces the check.
    const createCheck = (name: string): string => {
      const { traffic } = config.applications[name] ?? {};
      const isFast = traffic?.strategy === 'stop' && traffic.interval_s === 10;
      return `5d1f6a3e-6f0e-4d0b-9f57-${isFast ? '0a1b2c3d4e5f' : '303030303030'}`;
    };
    const outputs = Object.entries(getStackOutputs(config, id, createCheck));
    const Outputs = outputs.map(([OutputKey, OutputValue]) => ({ OutputKey, OutputValue }));
    return { Stacks: [{ StackStatus: 'UPDATE_COMPLETE', Outputs, ...override }] };
  }

  /** Runs the deployment of `muster setup`. The status is undefined if `endsAfter` has ended it. */
  async function setUp({ aws, flags = {}, mode, answer, otherAnswers, refused = '', endsAfter, onWait }: Run = {}) {
    write('runs', '');
    write('refused', `${refused}\n`);
    const listCalls = (): string[] => read('runs').split('\n').slice(0, -1);
    const listRuns = (): string[] => listCalls().map((line) => line.split(' ').slice(0, 2).join(' '));
    let interrupt = (_: undefined): void => {};
    const interrupted = new Promise<undefined>((resolve) => {
      interrupt = resolve;
    });
    fakeAws({
      DescribeStacks: ({ StackName }: FakeAwsCall['input'], { region }: FakeAwsCall) => {
        if (listRuns().includes(`deploy ${endsAfter}`)) return new Promise(() => interrupt(undefined));
        const stacks = listOwnStacks(parseOnce(read('muster.yaml')));
        const id = stacks.find((one) => one.name === StackName && one.region === region)?.id ?? 'Stop';
        return describeStack(id, listRuns().includes(`deploy ${id}`));
      },
      ListFunctions: () => ({ Functions: findDeployed('Muster') ? [{ FunctionName: 'muster-slack' }] : [] }),
      GetFunction: () => describeCode(findDeployed('Muster') as Config),
      ListResourceRecordSets: () => ({
        ResourceRecordSets: Object.values(parseOnce(read('muster.yaml')).applications).map(({ traffic }) => ({
          Name: `${traffic.record}.`,
          Type: 'A',
          AliasTarget: { DNSName: traffic.home.target },
        })),
      }),
      ListExecutions: { executions: [] },
      Query: { Items: [] },
      DescribeParameters: { Parameters: [{ Name: '/cdk-bootstrap/hnb659fds/version' }] },
      GetBucketVersioning: clientError('NoSuchBucket'),
      ...aws,
    });

    const lines: string[] = [];
    vi.spyOn(console, 'log').mockImplementation((line) => lines.push(line));
    const prompt = async (question: string): Promise<string> => {
      lines.push(question);
      if (!question.endsWith('now? [y/N] ')) return otherAnswers?.shift() ?? '';
      return typeof answer === 'function' ? answer() : (answer ?? '');
    };
    let now_ms = 0;
    const sleep = async (delay_ms: number): Promise<void> => {
      now_ms += delay_ms;
      onWait?.();
    };
    const config = parseOnce(read('muster.yaml'));
    const context: SetupContext = {
      config,
      configFile,
      account: '111122223333',
      target: toDeploymentTarget(config),
      flags,
      prompt: answer === undefined ? undefined : prompt,
      timer: { now_ms: () => now_ms, sleep },
      left: new Map(),
    };

    const deploy = async (): Promise<number> => {
      const edits = mode ? await planMode(context, mode[0], mode.slice(1), 'arn:aws:iam::111122223333:user/ana') : [];
      await (flags.plan ? showDifferences : deployDifferences)(context, edits);
      lines.push(...[...context.left].map(([what, todo]) => `left: ${what}: ${todo}`));
      return context.left.size === 0 ? 0 : 3;
    };
    const status = await Promise.race([deploy(), interrupted]).catch((error) => {
      if (!(error instanceof SetupError || error instanceof UsageError)) throw error;
      lines.push(error.message);
      if (error instanceof UsageError && error.todo !== undefined) lines.push(error.todo);
      return error instanceof SetupError ? error.exitStatus : 2;
    });
    return { status, runs: listRuns(), calls: listCalls(), said: lines.join('\n') };
  }

  return {
    folder,
    setUp,
    overrides,
    findDeployed,
    readFile: (): string => read('muster.yaml'),
    writeFile: (content: string): void => write('muster.yaml', content),
    /** Without a text, the stack is missing. */
    setStack: (id: string, content = ''): void => write(`deployed-${id}`, content),
    isCurrent: (id: string): boolean => {
      const deployed = findDeployed(id);
      return !!deployed && findOwnStack(deployed, id).stamp === findOwnStack(parseOnce(read('muster.yaml')), id).stamp;
    },
  };
}
