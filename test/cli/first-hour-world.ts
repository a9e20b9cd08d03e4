import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, vi } from 'vitest';
import { loadArtifacts, loadConfigOrExample } from '../../cli/artifacts.ts';
import { setupCommand } from '../../cli/setup/setup.ts';
import { formatFlagPath } from '../../core/aws/flag-path.ts';
import type { Config } from '../../core/base/config/schema.ts';
import { getSecretName } from '../../core/base/secrets.ts';
import { parseConfig } from '../../core/config/parse.ts';
import { listOwnStacks, STAMP_OUTPUT } from '../../core/deploy-check/own-stacks.ts';
import { MAIN_FUNCTIONS } from '../../core/flows/functions.ts';
import { listStopStrategyApplications } from '../../core/traffic/stop/rules.ts';
import { requireValidConfig } from '../../infra/config-file.ts';
import { createDeploymentTarget } from '../../infra/deployment-target.ts';
import { ARN_STAND_INS } from '../../infra/grants/muster-resources.ts';
import { getFunctionGrants } from '../../infra/grants.ts';
import { slackPort } from '../../sandbox/ports/forward.ts';
import { createWorld, type World } from '../../sandbox/world/world.ts';
import { buildCli, buildPackage } from '../../scripts/build-cli.ts';
import { openPort } from '../../simulator/aws/port.ts';
import { WallClock } from '../../simulator/clock.ts';
import { ROOT } from '../contract/sources.ts';
import { completeDeployment, describeCode, removeStacks } from './cdk-stand-in.ts';

const CALLER = { name: 'person:ana', region: undefined };
const UNSET_SECRET = 'PlaceholderPlaceholder012345678901234567';

/** Reports its arguments to the test, which then deploys. */
const CDK = `#!/usr/bin/env node
fetch(process.env.AWS_ENDPOINT_URL + '/cdk', { method: 'POST', body: process.argv.slice(2).join(' ') })
  .then((answer) => process.exit(answer.ok ? 0 : 1));
`;

export const CDK_QUESTION = 'Do you wish to deploy these changes (y/n)?';
const CHECK_ID = '5d1f6a3e-6f0e-4d0b-9f57-0a1b2c3d4e5f';

interface AtTerminal {
  read(text: string): void;
  answer(question: string): string;
}

/** Returns what a stack's roles may do. CDK asks if that grows. The stack of a home has no role. */
function listRights(config: Config, id: string): readonly string[] {
  if (id === 'Stop') return listStopStrategyApplications(config).map(([name]) => `the flag of ${name}`);
  const target = createDeploymentTarget(config);
  const functions = id === 'Muster' ? MAIN_FUNCTIONS : [];
  return functions.flatMap((spec) =>
    getFunctionGrants(spec, target, ARN_STAND_INS).map((grant) => JSON.stringify([spec.name, grant])),
  );
}

/** Creates the flag's bucket and health check of the account's only application, and returns the check's id. */
function createStopResources({ accounts, deployment, flag, services }: World, config: Config, name: string): string {
  const traffic = new Map(listStopStrategyApplications(config)).get(name) ?? expect.unreachable(name);
  if (traffic.healthCheckId === CHECK_ID) return CHECK_ID;

  const tags = { 'aws:cloudformation:stack-name': 'muster-stop', 'aws:cloudformation:logical-id': 'Flags00123ABCD' };
  services.s3.seedBucket({ name: traffic.flag.bucket, region: deployment.region, versioning: 'Enabled', tags });
  const probe = { FullyQualifiedDomainName: flag.host, ResourcePath: formatFlagPath(traffic.flag.key) };
  const timing = { RequestInterval: traffic.interval_s, FailureThreshold: traffic.threshold };
  accounts.own.route53.seedHealthCheck({ Type: 'HTTPS', Inverted: true, ...probe, ...timing }, CHECK_ID);
  return CHECK_ID;
}

/** Creates a repository with Muster installed, and makes it the current folder until the test ends. */
async function enterRepository(): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'muster-first-hour-'));
  await mkdir(join(folder, 'node_modules/.bin'), { recursive: true });
  await symlink(ROOT, join(folder, 'node_modules/muster'));
  await writeFile(join(folder, 'node_modules/.bin/cdk'), CDK, { mode: 0o755 });

  const before = process.cwd();
  process.chdir(folder);
  onTestFinished(async () => {
    process.chdir(before);
    await rm(folder, { recursive: true });
  });
  return folder;
}

/**
 * A team's empty repository, and a simulated account with the applications of `account`, which is a muster.yaml that the
 * team never sees. Muster's functions are hidden until `cdk deploy Muster` replaces them with those of the team's file.
 */
export async function openFirstHour(account: object, person: AtTerminal) {
  await buildPackage();
  const cli = await buildCli();
  const config = requireValidConfig(parseConfig(JSON.stringify(account)), 'the account');
  const artifacts = await loadArtifacts(config);
  // `doctor` demands the time of day, and a new account has no data point of the replication lag yet.
  const clock = new WallClock();
  onTestFinished(() => clock.stop());
  const past = vi.spyOn(clock, 'now_ms').mockReturnValue(Date.now() - 600_000);
  const world = createWorld({ config, artifacts, clock, seed: 'first-hour' });
  past.mockRestore();
  world.touch();
  for (const secret of ['signing', 'botToken'] as const) {
    const input = { SecretId: getSecretName(secret), SecretString: UNSET_SECRET };
    await world.endpoint.invoke(world.deployment.region, 'secrets-manager', 'PutSecretValue', input, CALLER);
  }

  const folder = await enterRepository();
  let isDeployed = false;
  let deployedConfig = config;
  const deployments: string[] = [];
  removeStacks(world, ['main', 'home']);
  const deployedRights = new Map<string, readonly string[]>();
  const deploy = async (id: string, isQuiet: boolean): Promise<void> => {
    const written = await loadConfigOrExample(join(folder, 'muster.yaml'));
    const rights = listRights(written, id);
    const isWider = rights.some((right) => !deployedRights.get(id)?.includes(right));
    if (isWider && !isQuiet) person.answer(CDK_QUESTION);
    deployedRights.set(id, rights);

    if (id === 'Muster') world.deployment.define(written, await loadArtifacts(written), () => true);
    if (id === 'Muster') [isDeployed, deployedConfig] = [true, written];
    completeDeployment(world, written, id, (name) => createStopResources(world, written, name));
    deployments.push(id);
  };
  world.rules.push(({ caller, input }) => {
    const isMusters = String(input['TableName'] ?? input['Bucket']).startsWith('muster-');
    // Discovery lists these resources first, and would count their absence as a failed read.
    const isHidden = !isDeployed && existsSync(join(folder, 'muster.yaml'));
    if (!isHidden || !isMusters || !caller.name.startsWith('person:')) return undefined;
    const code = 'TableName' in input ? 'ResourceNotFoundException' : 'NoSuchBucket';
    return { kind: 'error', latency_ms: 0, code, message: 'not deployed yet', status: 404 };
  });
  const aws = await openPort({
    port: 0,
    callerOf: () => CALLER,
    handle: async (request, caller) => {
      if (request.url.pathname === '/cdk') {
        const line = Buffer.from(request.body).toString();
        const [command, id = ''] = line.split(' ');
        if (command === 'deploy') await deploy(id, line.includes('--require-approval never'));
        return { status: 200, headers: {}, body: new Uint8Array() };
      }
      if (request.url.pathname.endsWith('/functions/muster-deploy-guard'))
        return { status: 200, headers: {}, body: Buffer.from(JSON.stringify(describeCode(deployedConfig))) };
      const response = await world.endpoint.handle(request, caller);
      if (isDeployed || !/\/functions\/?$/.test(request.url.pathname)) return response;

      const page: { Functions: { FunctionName: string }[] } = JSON.parse(Buffer.from(response.body).toString());
      const Functions = page.Functions.filter(({ FunctionName }) => !FunctionName.startsWith('muster-'));
      return { status: 200, headers: {}, body: Buffer.from(JSON.stringify({ ...page, Functions })) };
    },
  });
  const slack = await openPort({ port: 0, callerOf: () => CALLER, handle: slackPort(world.network) });

  const environment = {
    HOME: folder,
    AWS_ENDPOINT_URL: `http://127.0.0.1:${aws.port}`,
    AWS_EC2_METADATA_DISABLED: 'true',
    AWS_ACCESS_KEY_ID: 'AKIASTRANGER',
    AWS_SECRET_ACCESS_KEY: 'of-no-use-anywhere',
    AWS_PROFILE: undefined,
    SLACK_API_URL: `http://127.0.0.1:${slack.port}/api/`,
  };
  for (const [name, value] of Object.entries(environment)) vi.stubEnv(name, value);
  onTestFinished(async () => {
    vi.unstubAllEnvs();
    await Promise.all([aws.close(), slack.close()]);
  });

  /** Setup runs in this process, with a person at its terminal. */
  async function runSetup(args: readonly string[]) {
    const lines: string[] = [];
    const print = (text: string): void => {
      lines.push(text);
      person.read(text);
    };
    const spies = [vi.spyOn(console, 'log'), vi.spyOn(console, 'error')].map((spy) => spy.mockImplementation(print));
    const prompt = async (question: string): Promise<string> => {
      lines.push(question);
      return person.answer(question);
    };
    try {
      return { status: await setupCommand(args, { prompt, timer: clock }), said: lines.join('\n') };
    } finally {
      for (const spy of spies) spy.mockRestore();
    }
  }

  /** Makes each stack one that an older version has deployed with the same rights. */
  async function installNewVersion(): Promise<void> {
    const { cloudformation } = world.services;
    for (const { region, name } of listOwnStacks(await loadConfigOrExample(join(folder, 'muster.yaml')))) {
      const { status, outputs } = cloudformation.findStack(region, name) ?? expect.unreachable(name);
      cloudformation.seedStack(region, name, {
        status,
        outputs: { ...outputs, [STAMP_OUTPUT]: 'of an older version' },
      });
    }
  }

  /** Runs `muster` with these words in the repository. */
  function muster([name = '', ...args]: readonly string[]): Promise<{ status: unknown; said: string }> {
    if (name === 'setup') return runSetup(args);
    const env = { PATH: process.env['PATH'], NODE_COMPILE_CACHE: process.env['NODE_COMPILE_CACHE'], ...environment };
    return new Promise((resolve) => {
      const child = execFile(process.execPath, [cli, name, ...args], { cwd: folder, env }, (error, out, err) =>
        resolve({ status: error === null ? 0 : error.code, said: err + out }),
      );
      child.stdin?.end();
    });
  }

  return { world, folder, muster, deployments, installNewVersion };
}
