import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { findFreePort } from '../../scripts/free-port.ts';

test('a free port is below those that outgoing connections take', async () => {
  expect(await findFreePort()).toBeLessThan(32_768);
});

test.each([
  ['TCP', (port: number) => createServer().listen(port, '127.0.0.1')],
  ['UDP', (port: number) => createSocket('udp4').bind(port, '127.0.0.1')],
])('a port that is in use for %s is not free', async (_protocol, open) => {
  const used = await findFreePort();
  const socket = open(used);
  onTestFinished(() => void socket.close());
  await once(socket, 'listening');

  await expect(findFreePort(() => used)).rejects.toThrow('None of 100 ports');
});
