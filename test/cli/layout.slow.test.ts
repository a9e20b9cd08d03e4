import { execFile } from 'node:child_process';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { LOCAL_COMMANDS } from '../../cli/local-commands.ts';
import { resolvePackagePath } from '../../infra/package-path.ts';
import { buildCli } from '../../scripts/build-cli.ts';
import { type RunningSandbox, startSandbox } from '../sandbox/ports/sandbox-process.ts';
import {
  expectNothingBroken,
  HAS_PSEUDO_TERMINAL,
  listWords,
  runInTerminal,
  TERMINAL_WIDTHS,
} from './pseudo-terminal.ts';

const REHEARSALS = ['reminders', 'needs', 'detect', '--outage', '--explore'].map((word) => `rehearse ${word}`);

let sandbox: RunningSandbox;
let cwd: string;
let program: readonly string[];
let env: NodeJS.ProcessEnv;

/** Returns both outputs, in the order in which they were written. */
const runInPipe = (args: readonly string[]): Promise<string> =>
  new Promise((resolve) => {
    const options = { cwd, env: { ...process.env, ...env } };
    execFile('sh', ['-c', '"$@" 2>&1 </dev/null', 'sh', ...program, ...args], options, (_, out) => resolve(out));
  });

const runAt = (columns: number, args: readonly string[], more: NodeJS.ProcessEnv = {}) =>
  runInTerminal(args, { columns, cwd, program, env: { ...env, ...more } });

/** Times and measurements differ between two runs. */
const listSteadyWords = (text: string | readonly string[]) =>
  listWords(text).map((word) => word.replace(/[\d.]+/g, '0'));

async function expectLaidOut(args: readonly string[], widths: readonly number[] = TERMINAL_WIDTHS): Promise<string> {
  const piped = await runInPipe(args);
  expect(piped).not.toContain('\x1b');
  for (const columns of widths) {
    const screen = await runAt(columns, args);
    expectNothingBroken(screen);
    expect(listSteadyWords(screen.lines)).toEqual(listSteadyWords(piped));
  }
  return piped;
}

describe.skipIf(!HAS_PSEUDO_TERMINAL)('the command line in a terminal', () => {
  beforeAll(async () => {
    program = [process.execPath, await buildCli()];
    cwd = await mkdtemp(join(tmpdir(), 'muster-layout-'));
    const example = await readFile(resolvePackagePath('muster.yaml'), 'utf8');
    await writeFile(join(cwd, 'muster.yaml'), example);
    await writeFile(join(cwd, 'wrong.yaml'), example.replaceAll('us-west-2', 'us-wset-2'));
    sandbox = await startSandbox(1);
    env = {
      HOME: cwd,
      AWS_PROFILE: undefined,
      AWS_ENDPOINT_URL: sandbox.sdk.endpoint,
      AWS_EC2_METADATA_DISABLED: 'true',
      AWS_ACCESS_KEY_ID: 'ana',
      AWS_SECRET_ACCESS_KEY: 'any',
    };
  });
  afterAll(async () => {
    await sandbox.stop();
    await rm(cwd, { recursive: true });
  });

  test.each([...Object.keys(LOCAL_COMMANDS), 'completion', 'report', 'take-out', ...REHEARSALS])(
    'the help of %s fits 60 columns',
    async (name) => {
      expect(await expectLaidOut([...name.split(' '), '--help'], [60])).toMatch(/^usage: /);
    },
  );

  test.each(['promote', 'failback', 'doctor', 'init', 'rehearse'])('the help of %s has an example', async (name) => {
    expect(await expectLaidOut([name, '--help'], [80, 100])).toContain(`\nexample: npx --no-install muster ${name} `);
  });

  test.each([
    ['validate', 'is valid'],
    ['validate --config wrong.yaml', 'error: '],
    ['validate --confg my.yaml', 'did you mean'],
    ['runbook shop', 'Nothing was moved'],
    ['status shop', 'All facts'],
    ['plan shop', 'us-west-2'],
    ['readiness shop', 'shop'],
    ['history shop', 'shop'],
    ['report shop', 'muster report: '],
    ['ledger verify', 'The ledger'],
  ])('muster %s is wrapped at spaces, and says the same as in a pipe', async (command, text) => {
    expect(await expectLaidOut(command.split(' '))).toContain(text);
  });

  test('the board fits each width, has a line for each application in a pipe, and obeys NO_COLOR', async () => {
    expect(await runInPipe(['status'])).toMatch(/^APPLICATION +STATE +USERS +STANDBY OR MOVE\n\w+ .* us-west-2: /m);
    for (const columns of TERMINAL_WIDTHS) {
      const [colored, plain] = [await runAt(columns, ['status']), await runAt(columns, ['status'], { NO_COLOR: '1' })];
      expectNothingBroken(colored);
      expect([colored.raw.includes('\x1b[1m'), plain.raw.includes('\x1b')]).toEqual([true, false]);
      expect(listSteadyWords(plain.lines)).toEqual(listSteadyWords(colored.lines));
    }
  });

  test('the answer of a deployment that sends no parts is wrapped, and a cell cannot add an escape', async () => {
    const said = ['shop serves its users from us-east-1, and it is ready to move to us-west-2 at any time.'];
    const responses = [{ said }, { said, parts: [{ rows: [['shop', 'locked\x1b[2J']] }] }];
    const server = createServer((_, response) => response.end(JSON.stringify({ ...responses.shift(), answer: null })));
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const args = ['status', '--url', `http://127.0.0.1:${(server.address() as AddressInfo).port}/`];
    const [older, newer] = [await runAt(60, args), await runAt(60, args)];
    server.close();

    expect(older.lines).toEqual([
      'shop serves its users from us-east-1, and it is ready to',
      '  move to us-west-2 at any time.',
    ]);
    expect(newer.raw).toBe('shop  locked [2J\r\n');
  });

  test.each([
    'validate --config wrong.yaml --json',
    'manifest --url https://example.com/',
    'completion',
    'audit --policy',
  ])('muster %s prints data, which a terminal gets unchanged', async (command) => {
    const { raw } = await runAt(30, command.split(' '));
    expect(raw.replaceAll('\r\n', '\n')).toBe(await runInPipe(command.split(' ')));
  });

  test('muster status --json is one line in a terminal, without the table', async () => {
    const { lines } = await runAt(60, ['status', '--json']);
    expect(lines.map((line) => Object.keys(JSON.parse(line)))).toEqual([['answer', 'at', 'applications', 'selfTest']]);
  });
});
