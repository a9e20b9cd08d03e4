import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { connect } from 'node:net';
import { networkInterfaces } from 'node:os';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { loadConfigOrExample } from '../../../cli/artifacts.ts';
import { runSandbox } from '../../../cli/sandbox.ts';
import { keysOf } from '../../../sandbox/world/people.ts';
import { keepAwsLoaded } from '../../warm-aws.ts';
import { HOSTILE, sendRaw } from './hostile.ts';
import { ended, muster, type RunningSandbox, startSandbox } from './sandbox-process.ts';

keepAwsLoaded();

describe('muster sandbox', () => {
  test.each([
    [['--speed', '0'], '--speed takes a number'],
    [['--speed', 'fast'], '--speed takes a number'],
    [['--port-base', '80'], '--port-base takes a port'],
    [['--port-base', '70000'], '--port-base takes a port'],
    [['--seed', 'x'], '--seed takes a whole number'],
    [['--sped', '10'], '--sped'],
    [['now'], 'now'],
  ])('`muster sandbox` rejects %j with a usage error and exit status 2', async (args, words) => {
    const said = vi.spyOn(console, 'error').mockImplementation(() => undefined);
    expect(await runSandbox(args)).toBe(2);
    expect(said.mock.calls.join('\n')).toContain(words);
    expect(said.mock.calls.join('\n')).toContain("'npx --no-install muster sandbox --help' shows its options");
    said.mockRestore();
  });

  test('`muster sandbox` exits with 2 on a usage error and with 0 on --help', async () => {
    expect(await ended(muster('sandbox', '--speed', 'fast'))).toMatchObject({ code: 2, out: '' });
    expect(await ended(muster('sandbox', '--help'))).toMatchObject({
      code: 0,
      out: expect.stringContaining('--port-base'),
    });
  });

  test('`muster sandbox` exits with an error that names the port in use', async () => {
    const other = createServer();
    await new Promise<void>((resolve) => other.listen(0, '127.0.0.1', resolve));
    const { port } = other.address() as AddressInfo;
    const { code, err } = await ended(muster('sandbox', '--port-base', String(Math.min(port, 65_000))));
    other.close();
    expect([code, err.split('\n')[0]]).toEqual([
      1,
      `muster sandbox: port ${port} on 127.0.0.1 cannot be had: another program uses it, or you may not open it`,
    ]);
  });

  test('`muster sandbox` prints usage examples and shuts down cleanly on Ctrl-C', async () => {
    const child = muster('sandbox', '--port-base', '0');
    const closed = ended(child);
    await new Promise<void>((resolve, reject) => {
      child.stdout?.on('data', (chunk) => String(chunk).includes('By hand') && resolve());
      child.once('close', () => reject(new Error('it ended before it was open')));
    });
    child.kill('SIGINT');
    const { code, out, err } = await closed;
    expect([code, err]).toEqual([0, '']);
    for (const words of ['AWS_ENDPOINT_URL', 'describe-global-clusters', 'dig @127.0.0.1', '/healthz', '/faults'])
      expect(out).toContain(words);
    expect(out).toMatch(/The sandbox is closed\.\n$/);
  });
});

describe('the open ports', () => {
  let sandbox: RunningSandbox;
  beforeAll(async () => {
    sandbox = await startSandbox(10);
  });
  afterAll(() => sandbox.stop());

  test('the sandbox listens only on 127.0.0.1', async () => {
    const { aws, slack, requestUrl, control, applications } = sandbox.ports;
    const ports = [aws, slack, requestUrl, control, ...Object.values(applications).flatMap((a) => [a.home, a.standby])];
    const others = Object.values(networkInterfaces())
      .flatMap((list) => list ?? [])
      .filter((one) => one.family === 'IPv4' && !one.internal)
      .map((one) => one.address);
    for (const port of ports) {
      expect(await connects('127.0.0.1', port)).toBe(true);
      for (const address of others) expect(await connects(address, port), `${address}:${port}`).toBe(false);
    }
  });

  // Optional on a developer's machine and in CI: the SDK's own tests do not depend on it.
  test('the sandbox keeps serving after malformed bytes on its HTTP ports', async () => {
    const { dns, nameServer, applications, ...http } = sandbox.ports;
    const ports = { ...http, home: applications['shop']?.home ?? 0 };
    const answers = Object.entries(ports).flatMap(([name, port]) =>
      Object.entries(HOSTILE).map(async ([what, bytes]) => `${name}, ${what}: ${await sendRaw(port, bytes)}`),
    );
    // 501 is what the sandbox says of what it does not simulate.
    expect((await Promise.all(answers)).filter((line) => / 5(?!01)\d\d /.test(line))).toEqual([]);
    expect((await sandbox.control('/state')).status).toBe(200);
  });

  test('the sandbox accepts CLI requests when its clock is over five minutes ahead', async () => {
    const ahead_ms = async () =>
      Date.parse(((await sandbox.control('/state')).body as { now: string }).now) - Date.now();
    await vi.waitUntil(async () => (await ahead_ms()) > 320_000, { timeout: 50_000, interval: 1_000 });
    const { people } = await loadConfigOrExample();
    const { accessKeyId, secretAccessKey } = keysOf(people['ana']?.aws?.[0] ?? '');
    const env = {
      AWS_ACCESS_KEY_ID: accessKeyId,
      AWS_SECRET_ACCESS_KEY: secretAccessKey,
      AWS_EC2_METADATA_DISABLED: 'true',
    };
    const args = ['cli/muster.ts', 'history', 'shop', '--url', `http://127.0.0.1:${sandbox.ports.api}/`];
    expect(await ended(spawn(process.execPath, args, { env }))).toMatchObject({ code: 0, err: '' });
  }, 90_000);

  const hasCli = spawnSync('aws', ['--version']).status === 0;
  test.runIf(hasCli)('the AWS CLI works against the sandbox (skipped without `aws`)', () => {
    const aws = (...args: string[]): unknown => {
      const env = {
        PATH: process.env['PATH'],
        HOME: '/nonexistent',
        AWS_ENDPOINT_URL: sandbox.sdk.endpoint,
        AWS_ACCESS_KEY_ID: 'you',
        AWS_SECRET_ACCESS_KEY: 'any',
        AWS_EC2_METADATA_DISABLED: 'true',
        AWS_PAGER: '',
      };
      const out = execFileSync('aws', [...args, '--region', 'us-west-2', '--output', 'json'], {
        env,
      });
      return out.length === 0 ? undefined : JSON.parse(String(out));
    };
    expect(aws('rds', 'describe-global-clusters')).toMatchObject({
      GlobalClusters: expect.arrayContaining([
        expect.objectContaining({ GlobalClusterIdentifier: 'shop', Status: 'available' }),
      ]),
    });
    expect(
      aws('ecs', 'update-service', '--cluster', 'shop', '--service', 'orders', '--desired-count', '1'),
    ).toMatchObject({
      service: { desiredCount: 1 },
    });
    expect(aws('s3api', 'list-buckets')).toMatchObject({ Buckets: expect.any(Array) });
    expect(aws('dynamodb', 'describe-table', '--table-name', 'muster-ledger')).toMatchObject({
      Table: { TableStatus: 'ACTIVE' },
    });
  });
});

function connects(host: string, port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host, port, timeout: 1_000 });
    const end = (open: boolean) => () => {
      socket.destroy();
      resolve(open);
    };
    socket.once('connect', end(true)).once('error', end(false)).once('timeout', end(false));
  });
}
