import { randomInt } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer } from 'node:net';

/** The kernel gives higher ports to outgoing connections, which could take one before its server has started. */
const [LOWEST_PORT, FIRST_EPHEMERAL_PORT] = [20_000, 32_768];

async function isFree(port: number): Promise<boolean> {
  const sockets = [createServer().listen(port, '127.0.0.1'), createSocket('udp4').bind(port, '127.0.0.1')];
  const binds = await Promise.allSettled(sockets.map((socket) => once(socket, 'listening')));
  await Promise.all(sockets.map((socket) => once(socket.close(), 'close')));
  return binds.every(({ status }) => status === 'fulfilled');
}

/** Returns a port of 127.0.0.1 for a program that cannot choose its own. It is free for TCP and for UDP. */
export async function findFreePort(drawPort = () => randomInt(LOWEST_PORT, FIRST_EPHEMERAL_PORT)): Promise<number> {
  for (let tries = 0; tries < 100; tries += 1) {
    const port = drawPort();
    if (await isFree(port)) return port;
  }
  throw new Error('None of 100 ports of 127.0.0.1 could be opened. Check that this user may listen there.');
}
