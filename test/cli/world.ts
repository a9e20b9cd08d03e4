import { execFile } from 'node:child_process';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { stringify } from 'yaml';
import type { Config } from '../../core/base/config/schema.ts';
import { parseConfig } from '../../core/config/parse.ts';
import { DEFINITION_NAMES } from '../../core/flows/deployed.ts';
import { MAIN_FUNCTIONS } from '../../core/flows/functions.ts';
import { openPorts } from '../../sandbox/ports/ports.ts';
import type { SeedChanges } from '../../sandbox/world/seed-changes.ts';
import { createWorld, type World } from '../../sandbox/world/world.ts';
import { buildCli } from '../../scripts/build-cli.ts';
import { compileMachine } from '../../scripts/compile-machines.ts';
import type { FaultPoint } from '../../simulator/aws/faults.ts';
import { type Clock, WallClock } from '../../simulator/clock.ts';

const ROOT = fileURLToPath(new URL('../../', import.meta.url));

interface Said {
  readonly status: number;
  readonly out: string;
  readonly err: string;
}

/** A simulated account on local ports, and the built command line that talks to it. */
export interface CliWorld {
  readonly world: World;
  readonly yaml: string;
  readonly config: Config;
  /** A temporary folder, in which the command line runs. */
  readonly folder: string;
  /** AWS answers `AccessDenied` to each call for which this returns true. */
  deny: (at: FaultPoint) => boolean;
  /** How far the world's clock is ahead of this machine's. */
  ahead_ms: number;
  /** Variables that connect an SDK client, or the command line, to the world. */
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** Runs the built `muster` with these arguments against the world. */
  muster(args: readonly string[], environment?: NodeJS.ProcessEnv, timeout_ms?: number): Promise<Said>;
  close(): Promise<void>;
}

const FASTER = 50;
/** Ends a command that hangs. On a busy machine, a sound one can take minutes. */
const COMMAND_TIMEOUT_MS = 300_000;

/**
 * Serves the example's simulated world on local ports. `change` edits its configuration, and the world was created
 * `age_ms` ago. Muster's Lambda functions are stubs that always answer `done`.
 */
export async function openCliWorld(
  change = (config: Config): Config => config,
  age_ms = 0,
  changes: SeedChanges = {},
  musterRegion?: string,
): Promise<CliWorld> {
  const folder = await mkdtemp(join(tmpdir(), 'muster-cli-'));
  const example = await readFile(join(ROOT, 'muster.yaml'), 'utf8');
  const base = parseConfig(example);
  if (!base.ok) throw new Error('the example is not valid');
  const changed = change(base.value.config);
  const yaml = changed === base.value.config ? example : stringify(changed, { aliasDuplicateObjects: false });
  const parsed = parseConfig(yaml);
  if (!parsed.ok) throw new Error('the example, changed, is not valid');
  const idle = 'exports.handler = async () => ({ status: "done", wait_s: 1 });';
  const bundles = Object.fromEntries(MAIN_FUNCTIONS.map((spec) => [spec.bundle, idle]));
  const machines = Object.fromEntries(DEFINITION_NAMES.map((name) => [name, compileMachine(name)]));
  const wall = new WallClock();
  // The command line needs the time of day, and no test here is about how long AWS and Slack take to answer.
  const clock: Clock = {
    now_ms: () => wall.now_ms() + opened.ahead_ms,
    after: (delay_ms, fn) => wall.after(delay_ms / FASTER, fn),
    sleep: (delay_ms) => wall.sleep(delay_ms / FASTER),
    hold: () => wall.hold(),
  };
  const opened = { ahead_ms: -age_ms, deny: (_: FaultPoint): boolean => false };
  const world = createWorld({
    config: parsed.value.config,
    seed: 'cli',
    changes,
    musterRegion,
    clock,
    artifacts: { bundles, machines },
    // With this clock, the world would otherwise probe its applications 50 times a second.
    isStill: true,
  });
  opened.ahead_ms = 0;
  world.rules.push((at) =>
    opened.deny(at)
      ? { kind: 'error', latency_ms: 0, code: 'AccessDenied', message: 'not allowed', status: 403 }
      : undefined,
  );
  const listening = await openPorts({ world, speed: 1, portBase: 0 });
  const file = await buildCli();
  const environment = {
    PATH: process.env['PATH'],
    NODE_COMPILE_CACHE: process.env['NODE_COMPILE_CACHE'],
    // Keeps the AWS profiles of the developer out of the tests.
    HOME: folder,
    AWS_ENDPOINT_URL: `http://127.0.0.1:${listening.ports.aws}`,
    AWS_EC2_METADATA_DISABLED: 'true',
    AWS_ACCESS_KEY_ID: 'AKIASTRANGER',
    AWS_SECRET_ACCESS_KEY: 'of-no-use-anywhere',
    SLACK_API_URL: `http://127.0.0.1:${listening.ports.slack}/api/`,
  };
  return Object.assign(opened, {
    world,
    yaml,
    config: parsed.value.config,
    folder,
    environment,
    muster: (args: readonly string[], more: NodeJS.ProcessEnv = {}, timeout_ms = COMMAND_TIMEOUT_MS) =>
      run(file, args, folder, { ...environment, ...more }, timeout_ms),
    close: async () => {
      await listening.close();
      wall.stop();
      await rm(folder, { recursive: true });
    },
  });
}

/** Serves the example's world with no Muster in its regions, as before a first deployment. */
export const openUndeployedCliWorld = (): Promise<CliWorld> => openCliWorld(undefined, 0, {}, 'eu-north-1');

function run(
  file: string,
  args: readonly string[],
  cwd: string,
  env: NodeJS.ProcessEnv,
  timeout_ms: number,
): Promise<Said> {
  return new Promise((resolve) => {
    const child = execFile(process.execPath, [file, ...args], { cwd, env, timeout: timeout_ms }, (error, out, err) => {
      const { code } = (error ?? { code: 0 }) as { code?: number | string | null };
      const note = error?.killed ? `\nThe test ended this command after ${timeout_ms / 1000} s.` : '';
      resolve({ status: typeof code === 'number' ? code : -1, out, err: err + note });
    });
    child.stdin?.end();
  });
}

/** Matches the name of an AWS action that only reads. */
export const READS = /^(Get|List|Describe|Simulate|Head|Query$)/;
