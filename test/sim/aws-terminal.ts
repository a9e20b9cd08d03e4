import { execFile, spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { onTestFinished } from 'vitest';
import { renderRunbookPage } from '../../core/runbook/instructions.ts';
import { openApplicationPort } from '../../sandbox/application/port.ts';
import { openPort } from '../../simulator/aws/port.ts';
import { createUnwatchedWorld, type ShopVariant } from './unwatched-world.ts';

export const hasCli = ['aws', 'curl'].every((command) => spawnSync(command, ['--version']).status === 0);

/** A person's terminal with the real `aws`, which test/bin/aws keeps on this machine. Time passes only when it is told to. */
export async function openTerminal(variant: ShopVariant) {
  const stage = await createUnwatchedWorld(variant);
  const { world, shop, app, play } = stage;
  const aws = await openPort({
    port: 0,
    handle: (request, caller) => play(world.endpoint.handle(request, caller)),
    callerOf: () => ({ name: 'person', region: undefined }),
  });
  const standby = await openApplicationPort(shop.application, app.standby);
  const cwd = mkdtempSync(join(tmpdir(), 'muster-page-'));
  onTestFinished(async () => {
    rmSync(cwd, { recursive: true });
    await Promise.all([aws.close(), standby.close()]);
  });
  const env = {
    PATH: process.env['PATH'],
    SHLVL: '1',
    HOME: cwd,
    AWS_ENDPOINT_URL: aws.url,
    AWS_ACCESS_KEY_ID: 'AKIDEXAMPLE',
    AWS_SECRET_ACCESS_KEY: 'any',
    AWS_MAX_ATTEMPTS: '1',
  };
  const curl = `curl() { command curl -f --proto =http "\${@/#https:\\/\\/${app.traffic.record}/http://127.0.0.1:${standby.port}}"; }`;
  /** Rejects as soon as one command fails. Node gives a child a socket, which /dev/stdout cannot open: so there is a pipe. */
  const type = async (block: string): Promise<string> =>
    (await promisify(execFile)('bash', ['-euo', 'pipefail', '-c', `${curl}\n{\n${block}\n} | cat`], { cwd, env }))
      .stdout;
  const read = (file: string) => JSON.parse(readFileSync(join(cwd, file), 'utf8'));
  return { ...stage, type, read, page: renderRunbookPage('shop', app) };
}
