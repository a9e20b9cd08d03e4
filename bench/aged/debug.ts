import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { stringify } from 'yaml';
import { loadMachines } from '../../cli/artifacts.ts';
import type { Config } from '../../core/base/config/schema.ts';
import { formatLoggedCall } from '../../core/base/failed-call-log.ts';
import { withoutApplicationNames } from '../../core/config/application-names.ts';
import { MAIN_FUNCTIONS } from '../../core/flows/functions.ts';
import { openPorts } from '../../sandbox/ports/ports.ts';
import { createWorld, type World } from '../../sandbox/world/world.ts';
import { buildCli } from '../../scripts/build-cli.ts';
import { WallClock } from '../../simulator/clock.ts';
import { buildFleet } from '../fleet.ts';
import { createLineFormatter } from '../lines.ts';
import { measurePeakMemory } from '../peak-memory.ts';
import { buildHistory } from './history.ts';
import { recordSample } from './sample.ts';
import { ageTable } from './stores.ts';

type DebugRun = Readonly<Record<'operations' | 'itemsRead' | 'file_kb' | 'memory_mb', number>>;

/** One entry an hour, for as long as the logs are kept. */
const LOG_ENTRIES = 90 * 24;

/** Runs the built `muster debug` on an aged deployment: without options, and with `--since` for the whole past. */
export async function measureDebug(applications: number, days: number): Promise<readonly DebugRun[]> {
  const config = buildFleet(applications);
  const history = buildHistory(await recordSample(), Object.keys(config.applications), days);
  const muster = await buildCli();
  const clock = new WallClock();
  const world = await createIdleWorld(config, clock);
  const reads = ageTable(world, history);
  fillLogs(world);

  const { ports, close } = await openPorts({ world, speed: 1, portBase: 0 });
  const folder = await mkdtemp(join(tmpdir(), 'muster-debug-'));
  const [file, out] = [join(folder, 'muster.yaml'), join(folder, 'out.json')];
  const environment = {
    HOME: folder,
    AWS_ENDPOINT_URL: `http://127.0.0.1:${ports.aws}`,
    AWS_EC2_METADATA_DISABLED: 'true',
    AWS_ACCESS_KEY_ID: 'AKIDEXAMPLE',
    AWS_SECRET_ACCESS_KEY: 'any',
    SLACK_API_URL: `http://127.0.0.1:${ports.slack}/api/`,
  };
  const run = async (...options: readonly string[]): Promise<DebugRun> => {
    const readsBefore = reads.length;
    const args = [muster, 'debug', '--config', file, '--out', out, '--force', ...options];
    const { memory_mb } = await measurePeakMemory(args, environment);
    const text = await readFile(out, 'utf8');
    const { operations, doctor } = JSON.parse(text);
    if (text.includes('notRead') || doctor.areas.length < applications) throw new Error(`parts are missing: ${text}`);
    const file_kb = Math.round(text.length / 1000);
    return { operations: operations.list.length, itemsRead: reads.length - readsBefore, file_kb, memory_mb };
  };
  try {
    await writeFile(file, stringify(withoutApplicationNames(config), { aliasDuplicateObjects: false }));
    return [await run(), await run('--since', '2020-01-01')];
  } finally {
    await close();
    clock.stop();
    await rm(folder, { recursive: true });
  }
}

/** The command invokes no function, so these do nothing. */
async function createIdleWorld(config: Config, clock: WallClock): Promise<World> {
  const bundles = Object.fromEntries(
    MAIN_FUNCTIONS.map(({ bundle }) => [bundle, 'exports.handler = async () => ({});']),
  );
  return createWorld({
    config,
    seed: '1',
    clock,
    artifacts: { bundles, machines: await loadMachines() },
    isStill: true,
  });
}

function fillLogs(world: World): void {
  const denial = { action: 'rds:DescribeDBClusters', policy: 'service-control' };
  const message = formatLoggedCall({ service: 'RDS', operation: 'DescribeDBClusters', code: 'AccessDenied', denial });
  const events = Array.from({ length: LOG_ENTRIES }, (_, hour) => ({
    message,
    timestamp: Date.now() - hour * 3_600_000,
  }));
  Object.assign(world.services.logs.service.operations, { FilterLogEvents: () => ({ events }) });
}

export function formatDebugRuns(runs: readonly DebugRun[]): string {
  const formatLine = createLineFormatter(runs);
  return [
    'muster debug on an aged deployment: without options, and with --since for the whole past',
    formatLine('  operations in the file', (run) => run.operations),
    formatLine('  items read from the ledger', (run) => run.itemsRead),
    formatLine('  size of the file, kB', (run) => run.file_kb),
    formatLine('  peak memory, MB (target 250)', (run) => run.memory_mb),
  ].join('\n');
}
