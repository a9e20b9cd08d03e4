import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { STSClient } from '@aws-sdk/client-sts';
import { afterEach, onTestFinished, vi } from 'vitest';

/** Returns the URL of a server on loopback, which ends with the test. */
export async function serve(listener: RequestListener): Promise<string> {
  const server = createServer(listener).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

export function stubEnvironment(variables: Readonly<Record<string, string | undefined>>): void {
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value);
}

/** The guard stays for the life of a process, which the tests of one file share. */
export function removeGuardAfterEach(): void {
  const clientBase = Object.getPrototypeOf(STSClient.prototype);
  const { send } = clientBase;
  afterEach(() => {
    clientBase.send = send;
    vi.unstubAllEnvs();
    vi.restoreAllMocks();
  });
}
