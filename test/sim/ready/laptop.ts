import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { afterAll } from 'vitest';
import { listFurtherEntrances } from '../../../core/base/config/entrances.ts';
import { json } from '../../../sandbox/application/answers.ts';
import { openPort } from '../../../simulator/aws/port.ts';
import type { LaptopTask } from './laptop-process.ts';
import type { Team } from './team.ts';

type Answers = Readonly<Record<'doctor' | 'audit', string>>;

/** Returns a function that asks doctor and the audit. Their processes last for the file, because they load slowly. */
export function useLaptop(): (team: Team) => Promise<Answers> {
  let laptop: Awaited<ReturnType<typeof openLaptop>> | undefined;
  afterAll(() => laptop?.close());
  return async (team) => {
    laptop ??= await openLaptop();
    return laptop.ask(team);
  };
}

async function openLaptop() {
  const folder = mkdtempSync(join(tmpdir(), 'muster-laptop-'));
  const configFile = join(folder, 'muster.yaml');
  let team: Team;
  let openCallCount = 0;
  const portOptions = { port: 0, callerOf: () => ({ name: 'person:auditor', region: undefined }) };
  const standby = await openPort({ ...portOptions, handle: async () => json(team.getStandbyStatus(), {}) });
  const aws = await openPort({
    ...portOptions,
    handle: (request, caller) => {
      openCallCount += 1;
      return team.world.endpoint.handle(request, caller).finally(() => {
        openCallCount -= 1;
      });
    },
  });
  const env = {
    HOME: folder,
    NODE_COMPILE_CACHE: process.env['NODE_COMPILE_CACHE'],
    AWS_ENDPOINT_URL: aws.url,
    AWS_EC2_METADATA_DISABLED: 'true',
    AWS_ACCESS_KEY_ID: 'AKIAAUDITOR',
    AWS_SECRET_ACCESS_KEY: 'test',
  };
  // The audit restricts the SDK of its whole process, so doctor needs another.
  const start = (command: string) =>
    fork(join(import.meta.dirname, 'laptop-process.ts'), [command], { env, stdio: 'ignore' });
  const children = { doctor: start('doctor'), audit: start('audit') };

  async function run(command: keyof Answers): Promise<string> {
    const child = children[command];
    const answers: string[] = [];
    const now_ms = team.world.clock.now_ms();
    const names = [team.app.name, ...listFurtherEntrances(team.app.config.traffic).map(({ record }) => record)];
    const standbyUrls = names.map((name) => [name, standby.url] as const);
    const task: LaptopTask = { configFile, application: team.app.name, standbyUrls, now_ms };
    child.once('message', (answer) => answers.push(`${answer}`)).send(task);
    // Simulated time passes only while AWS works on a call.
    while (answers.length === 0 && child.connected)
      await (openCallCount > 0 ? team.until(() => openCallCount === 0) : setTimeout(5));
    return answers[0] ?? `${command} has crashed`;
  }

  return {
    async ask(askingTeam: Team): Promise<Answers> {
      team = askingTeam;
      writeFileSync(configFile, team.configText);
      return { doctor: await run('doctor'), audit: await run('audit') };
    },
    async close(): Promise<void> {
      await Promise.all(Object.values(children).map((child) => child.kill() && once(child, 'exit')));
      await Promise.all([aws.close(), standby.close()]);
      rmSync(folder, { recursive: true });
    },
  };
}
