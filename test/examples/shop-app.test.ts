import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { ROOT } from '../contract/sources.ts';

const source = readFileSync(`${ROOT}examples/shop/app/server.mjs`, 'utf8');

/** What stands at the database's port. `npm run e2e` runs the application on PostgreSQL. */
let greet = (_: Socket): unknown => undefined;
const database = createServer((socket) => socket.on('error', () => {}).once('data', () => greet(socket)));
let app: ReturnType<typeof spawn>;
let url = '';

beforeAll(async () => {
  await once(database.listen(0, '127.0.0.1'), 'listening');
  const DATABASE_PORT = String((database.address() as AddressInfo).port);
  // As a task definition starts it: the file is the command.
  const child = spawn(process.execPath, ['--input-type=module', '--eval', source], {
    env: { AWS_REGION: 'us-west-2', HOST: '127.0.0.1', PORT: '0', DATABASE_HOST: '127.0.0.1', DATABASE_PORT },
  });
  app = child;
  const [line] = await once(child.stdout, 'data');
  url = `http://127.0.0.1:${/\d+/.exec(String(line))?.[0]}`;
});
afterAll(() => {
  app.kill('SIGKILL');
  database.close();
});

async function ask(method: string, path: string) {
  const answer = await fetch(url + path, { method });
  return { status: answer.status, region: answer.headers.get('x-region'), text: await answer.text() };
}

test.each<[string, typeof greet]>([
  ['resets the connection', (socket) => socket.resetAndDestroy()],
  ['offers no TLS', (socket) => socket.end('N')],
  ['breaks off the handshake', (socket) => socket.write('S', () => socket.once('data', () => socket.end('no TLS')))],
])('the shop returns 503 for a write and keeps running when the database %s', async (_, how) => {
  greet = how;
  expect(await ask('POST', '/muster/check-write')).toMatchObject({ status: 503, region: 'us-west-2' });
  expect(await ask('GET', '/')).toMatchObject({ status: 200, region: 'us-west-2' });
});

test('the shop returns 503 with the cause and keeps running when the database is down', async () => {
  database.close();
  const refused = { status: 503, region: 'us-west-2', text: expect.stringContaining('ECONNREFUSED') };
  expect(await ask('GET', '/healthz')).toEqual(refused);
  expect(await ask('POST', '/muster/check-write')).toEqual(refused);
  expect(await ask('POST', '/orders?id=1')).toEqual(refused);
  expect(await ask('GET', '/')).toMatchObject({ status: 200 });
});

test.each([
  ['POST', '/orders?id=1);drop+table+orders', 400],
  ['POST', '/orders', 400],
  ['GET', '/muster/check-write', 404],
  ['GET', '//', 404],
])('the shop answers %s %s with status %i', async (method, path, status) => {
  expect(await ask(method, path)).toMatchObject({ status, region: 'us-west-2' });
});

test('the shop exits on SIGTERM', async () => {
  app.kill('SIGTERM');
  expect(await once(app, 'exit')).toEqual([0, null]);
});
