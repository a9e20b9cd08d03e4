import { createServer, type RequestListener, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { ECSClient, ListClustersCommand } from '@aws-sdk/client-ecs';
import { afterEach, expect, test } from 'vitest';
import { createBestEffortRetry, createClientConfig } from '../../../lambdas/base/clients.ts';
import { fetchAndClose, withFreshConnections } from '../../../lambdas/base/connections.ts';
import { tryCall } from '../../../lambdas/base/errors.ts';
import { startWaitBudget, withWaitBudget } from '../../../lambdas/base/wait-budget.ts';

/** Node's own agents and fetch, over loopback: the simulator has stand-ins for both. */
let server: Server | undefined;
afterEach(() => server?.close().closeAllConnections());

async function serve(listener: RequestListener = (_, response) => response.end('{}')) {
  const ports: unknown[] = [];
  const own = createServer(listener).on('request', ({ socket }) => ports.push(socket.remotePort));
  server = own;
  await new Promise<void>((resolve) => own.listen(0, '127.0.0.1', resolve));
  return {
    url: `http://127.0.0.1:${(own.address() as AddressInfo).port}`,
    countConnections: () => new Set(ports).size,
  };
}

function createCall(endpoint: string, limit_ms = 20_000) {
  const credentials = { accessKeyId: 'AKIDEXAMPLE', secretAccessKey: 'secret' };
  const client = new ECSClient({
    ...createClientConfig('us-west-2', createBestEffortRetry(limit_ms)),
    endpoint,
    credentials,
  });
  return () => client.send(new ListClustersCommand({}));
}

const pause = (delay_ms: number) => new Promise((resolve) => setTimeout(resolve, delay_ms));
const work = (cpu_ms: number) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, cpu_ms);

test('clients share a connection within an invocation, and never with the next one', async () => {
  const { url, countConnections } = await serve();
  const calls = [createCall(url), createCall(url)];
  const handler = withFreshConnections(async () => {
    for (const call of calls) await call().then(() => pause(1));
  });
  await handler({}, {});
  expect(countConnections()).toBe(1);
  await handler({}, {});
  expect(countConnections()).toBe(2);
});

test('fetchAndClose sends the given headers and opens a new connection for each request', async () => {
  const { url, countConnections } = await serve(({ headers }, response) => response.end(headers['authorization']));
  for (const _ of [1, 2, 3]) {
    expect(await (await fetchAndClose(url, { headers: { Authorization: 'Bearer x' } })).text()).toBe('Bearer x');
    await pause(1);
  }
  expect(countConnections()).toBe(3);
});

test('a call to an unresponsive server times out', async () => {
  const { url } = await serve(() => undefined);
  expect(await tryCall(createCall(url, 30)())).toMatchObject({ ok: false, failure: { kind: 'silent' } });
});

test('time that the function spends computing does not count against a call’s timeout', async () => {
  const { url } = await serve((_, response) => {
    work(2_500);
    setImmediate(() => response.end('{}'));
  });
  const answer = withWaitBudget<unknown>(startWaitBudget(2_000), createCall(url, 2_000)(), 'late');
  expect(await answer).toMatchObject({ $metadata: { httpStatusCode: 200 } });
});
