import { spawn, spawnSync } from 'node:child_process';
import { onTestFinished } from 'vitest';
import { findFreePort } from '../../scripts/free-port.ts';

const findProgram = (name: string): string =>
  spawnSync('sh', ['-c', `PATH=$PATH:/usr/sbin command -v ${name}`], { encoding: 'utf8' }).stdout.trim();
const [DIG, DNSMASQ] = [findProgram('dig'), findProgram('dnsmasq')];

export const hasDig = DIG !== '' && DNSMASQ !== '';

/** It reads no file of this machine, listens on loopback, and asks no server but those in a test's options. */
const ISOLATED = [
  '--no-daemon',
  '--conf-file=/dev/null',
  '--no-resolv',
  '--no-hosts',
  '--bind-interfaces',
  '--listen-address=127.0.0.1',
];

/** Starts dnsmasq until the test ends. Returns a line of bash that runs the real `dig` with it in place of any resolver. */
export async function startResolver(options: readonly string[]): Promise<string> {
  const port = await findFreePort();
  const server = spawn(DNSMASQ, [...ISOLATED, `--port=${port}`, ...options], { stdio: ['ignore', 'ignore', 'pipe'] });
  onTestFinished(() => void server.kill());
  await new Promise<void>((resolve, reject) => {
    let said = '';
    server.stderr.on('data', (chunk) => {
      said += String(chunk);
      if (said.includes('started')) resolve();
    });
    server.once('close', () => reject(new Error(said)));
  });
  return `exec '${DIG}' -r -p ${port} @127.0.0.1 "\${@/#@*/+nosearch}"`;
}
