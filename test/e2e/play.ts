import { mkdirSync, writeFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { SCENARIOS } from './scenarios.ts';
import { RESOLVER } from './shop.ts';
import { execute, narrate } from './support.ts';
import { startServerlessWorld, startWorld, type WorldSettings } from './world.ts';

/** The first process of a scenario's namespaces (namespace.ts). When it ends, the kernel ends every part. */

async function prepareNamespace(): Promise<void> {
  await execute('ip', ['link', 'set', 'lo', 'up']);
  if (Object.keys(networkInterfaces()).join() !== 'lo') throw new Error('There is a way out of this namespace.');
  // Databases and unpacked archives end with the namespace. The logs beside this folder stay.
  mkdirSync('scratch');
  await execute('mount', ['-t', 'tmpfs', 'tmpfs', 'scratch']);
  const files = {
    'resolv.conf': `nameserver ${RESOLVER}`,
    // No other source of names, because a socket of the machine's own resolver would lead outside.
    'nsswitch.conf': 'passwd: files\ngroup: files\nhosts: files dns',
    hosts: '127.0.0.1 localhost',
  };
  for (const [name, text] of Object.entries(files)) {
    writeFileSync(`scratch/${name}`, `${text}\n`);
    await execute('mount', ['--bind', `scratch/${name}`, `/etc/${name}`]);
  }
}

function fail(error: unknown): never {
  console.log(error instanceof Error ? error.message : error);
  if (error instanceof Error) writeFileSync('failure.log', `${error.stack}\n`);
  process.exit(1);
}

const [name = '', settings = '{}'] = process.argv.slice(2);
const scenario = SCENARIOS[name];
// Anywhere else it would mount over the machine's own files.
if (process.pid !== 1 || scenario === undefined) {
  console.error('This file runs only in the namespaces of a scenario. Use `npm run e2e`.');
  process.exit(2);
}
process.on('uncaughtException', fail);
// The pipe closes when `npm run e2e` ends, however it ends.
process.stdin.on('close', () => process.exit(1)).resume();

async function playIn<T>(
  start: (settings: WorldSettings) => Promise<T>,
  play: (world: T) => Promise<void>,
): Promise<void> {
  const world = await start(JSON.parse(settings) as WorldSettings);
  narrate('Every part is up');
  await play(world);
}

await prepareNamespace().catch(fail);
await (scenario.database === 'global-table'
  ? playIn(startServerlessWorld, scenario.play)
  : playIn(startWorld, scenario.play)
).catch(fail);
process.exit(0);
