import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';

/** A TCP relay to a server on loopback. */
export interface Link {
  /** The server's URL with the relay's port. */
  readonly url: string;
  /** Counts both directions. */
  countBytes(): number;
  /** Cuts the open connections too. */
  stop(): void;
}

export async function startLink(serverUrl: string): Promise<Link> {
  const sockets: Socket[] = [];
  const relay = createServer({ noDelay: true }, (client) => {
    const server = connect({ host: '127.0.0.1', port: Number(new URL(serverUrl).port), noDelay: true });
    sockets.push(client, server);
    client.on('error', () => server.destroy()).pipe(server);
    server.on('error', () => client.destroy()).pipe(client);
  });
  await once(relay.listen(0, '127.0.0.1'), 'listening');
  const url = new URL(serverUrl);
  url.port = String((relay.address() as AddressInfo).port);
  return {
    url: url.href,
    countBytes: () => sockets.reduce((sum, { bytesRead }) => sum + bytesRead, 0),
    stop() {
      relay.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}
