import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, mkdtempSync, openSync, rmSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { installTools, MissingError, TOOLS } from '../../scripts/tools.ts';
import { Account, CREDENTIALS, DOMAIN } from './account.ts';
import type { Example, Stage, Trial } from './example.ts';
import { SERVERLESS } from './serverless.ts';
import { SHOP } from './shop.ts';

const EXAMPLES: Readonly<Record<string, Example>> = { serverless: SERVERLESS, shop: SHOP };
const USAGE = `usage: npm run example -- [--keep] [${Object.keys(EXAMPLES).join('] [')}]

  Applies each example with Terraform to moto on loopback, rehearses its muster.yaml, plans it again and destroys it.
  The default is all examples.
  --keep  keeps the folder of a run that passes, too

exit status: 0 passed, 1 failed, 2 wrong usage, or this machine lacks something`;
/** For a provider that retries what moto cannot answer. */
const COMMAND_LIMIT_MS = 20 * 60_000;

/** Process groups, each of a command with its providers. */
const running = new Set<number>();
process.on('exit', () => {
  for (const pid of running) process.kill(-pid, 'SIGKILL');
});
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => process.exit(1));

/** Returns the port. moto ends with this process, which holds its standard input. */
async function startMoto(folder: string): Promise<number> {
  const moto = spawn(TOOLS.python, ['-B', join(import.meta.dirname, 'serve.py')], {
    env: { HOME: folder, AWS_EC2_METADATA_DISABLED: 'true', MOTO_EC2_LOAD_DEFAULT_AMIS: 'false' },
    detached: true,
    stdio: ['pipe', 'pipe', openSync(join(folder, 'moto.log'), 'a')],
  });
  moto.on('exit', () => {
    throw new Error(`moto has ended. Read ${join(folder, 'moto.log')}.`);
  });
  return Number(String(await once(moto.stdout ?? moto, 'data')));
}

/** Returns the URL of a proxy that passes nothing on. It gets every call that ignores AWS_ENDPOINT_URL. */
async function startProxy(strayCalls: string[]): Promise<string> {
  const proxy = createServer((socket) =>
    socket
      .on('error', () => {})
      .once('data', (request) => {
        strayCalls.push(String(request).split('\r')[0] ?? '');
        socket.end('HTTP/1.1 403 Forbidden\r\n\r\n');
      }),
  );
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  return `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
}

/** Returns the exit status and all output, which also goes to commands.log. */
async function collectOutput(child: ChildProcess, folder: string): Promise<readonly [unknown, string]> {
  let output = '';
  for (const stream of [child.stdout, child.stderr])
    stream?.on('data', (chunk) => {
      output += chunk;
      appendFileSync(join(folder, 'commands.log'), chunk);
    });
  const { pid } = child;
  if (pid !== undefined) running.add(pid);
  const limit = setTimeout(() => pid !== undefined && process.kill(-pid, 'SIGKILL'), COMMAND_LIMIT_MS);
  const [status, signal] = await once(child, 'close').finally(() => clearTimeout(limit));
  if (pid !== undefined) running.delete(pid);
  return [status ?? signal, output];
}

async function startTrial(folder: string): Promise<Trial> {
  const endpoint = `http://127.0.0.1:${await startMoto(folder)}`;
  const account = new Account(endpoint);
  const zoneId = await account.createZone();
  const strayCalls: string[] = [];
  const proxy = await startProxy(strayCalls);
  // Nothing else of the caller's environment comes along, and so no credentials.
  const env = {
    PATH: TOOLS.path,
    HOME: folder,
    HTTP_PROXY: proxy,
    HTTPS_PROXY: proxy,
    NO_PROXY: '127.0.0.1',
    AWS_ENDPOINT_URL: endpoint,
    AWS_EC2_METADATA_DISABLED: 'true',
    AWS_ACCESS_KEY_ID: CREDENTIALS.accessKeyId,
    AWS_SECRET_ACCESS_KEY: CREDENTIALS.secretAccessKey,
    CHECKPOINT_DISABLE: 'true',
    TF_CLI_ARGS: '-no-color',
    TF_CLI_ARGS_init: `-plugin-dir="${TOOLS.plugins}"`,
    SHOP_DOMAIN: DOMAIN,
    SHOP_ZONE_ID: zoneId,
    SHOP_STATE_DIR: 'state',
  };
  const execute: Trial['execute'] = async (expected, program, ...args) => {
    const child = spawn(program, args, { cwd: folder, env, detached: true, stdio: ['ignore', 'pipe', 'pipe'] });
    const [status, output] = await collectOutput(child, folder);
    assert.deepEqual(strayCalls, [], `these calls ignore AWS_ENDPOINT_URL: ${strayCalls}`);
    assert.equal(status, expected, `${[program, ...args].join(' ')} ended with ${status}:\n${output.slice(-3000)}`);
    return output;
  };
  return { folder, account, zoneId, execute };
}

/** Plays the example in an account of its own. Returns whether each stage has passed. */
async function playExample({ stages, lastStages }: Example, keepsFolder: boolean): Promise<readonly boolean[]> {
  const [folder, began_ms] = [mkdtempSync(join(tmpdir(), 'muster-example-')), Date.now()];
  console.log(`Terraform's output goes to ${join(folder, 'commands.log')}`);
  const trial = await startTrial(folder);
  const results: boolean[] = [];
  const play = async ([name, stage]: [string, Stage]): Promise<void> => {
    const error = await stage(trial).catch((cause) => String(cause));
    const time = `${Math.round((Date.now() - began_ms) / 1000)} s, load average ${loadavg()[0]?.toFixed(1)}`;
    console.log(error === undefined ? `PASSED at ${time}: ${name}` : `FAILED at ${time}: ${name}\n${error}`);
    results.push(error === undefined);
  };
  for (const entry of Object.entries(stages)) {
    await play(entry);
    // Without the example, the other stages have nothing to work on.
    if (!results[0]) return results;
  }
  await Promise.all(Object.entries(lastStages).map(play));
  if (results.every(Boolean) && !keepsFolder) rmSync(folder, { recursive: true });
  return results;
}

async function main(args: readonly string[]): Promise<number> {
  const names = args.filter((arg) => arg !== '--keep');
  if (names.some((name) => !Object.hasOwn(EXAMPLES, name))) {
    console.log(USAGE);
    return args.includes('--help') ? 0 : 2;
  }
  await installTools('example');
  const results: boolean[] = [];
  for (const [name, example] of Object.entries(EXAMPLES)) {
    if (names.length > 0 && !names.includes(name)) continue;
    console.log(`== examples/${name}`);
    results.push(...(await playExample(example, args.includes('--keep'))));
  }
  const failed = results.filter((hasPassed) => !hasPassed).length;
  console.log(`\n${results.length - failed} passed, ${failed} failed`);
  return failed === 0 ? 0 : 1;
}

process.exit(
  await main(process.argv.slice(2)).catch((error) => {
    if (!(error instanceof MissingError)) throw error;
    console.error(error.message);
    return 2;
  }),
);
