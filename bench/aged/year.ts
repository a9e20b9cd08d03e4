import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { loadArtifacts } from '../../cli/artifacts.ts';
import type { Config } from '../../core/base/config/schema.ts';
import { openPorts } from '../../sandbox/ports/ports.ts';
import { ANA } from '../../sandbox/rehearsal/actions.ts';
import { leaveOnlySchedule } from '../../sandbox/world/schedules.ts';
import { ACCOUNT, createWorld, type World } from '../../sandbox/world/world.ts';
import { buildCli } from '../../scripts/build-cli.ts';
import { WallClock } from '../../simulator/clock.ts';
import { buildFleet, FLEET_STANDBY } from '../fleet.ts';
import { createLineFormatter } from '../lines.ts';
import { measurePeakMemory } from '../peak-memory.ts';
import { buildHistory } from './history.ts';
import { recordSample } from './sample.ts';
import { ageTable } from './stores.ts';

type YearRun = Readonly<
  Record<'operations' | 'file_kb' | 'took_s' | 'cpu_s' | 'memory_mb' | 'simulationCpu_s' | 'equalHashes', number>
>;

const AUDITOR = { name: 'Auditor', slack: [], aws: [`arn:aws:iam::${ACCOUNT}:user/auditor`], approver: false };

/** Runs the built `muster history --html` against Muster's real functions, on a ledger of one year. */
export async function measureYear(applications: number): Promise<YearRun> {
  const fleet = buildFleet(applications);
  const config: Config = { ...fleet, people: { ...fleet.people, auditor: AUDITOR } };
  const history = buildHistory(await recordSample(), Object.keys(config.applications), 365);
  const muster = await buildCli();
  const artifacts = await loadArtifacts(config, 'direct');
  const clock = new WallClock();
  const world = createWorld({ config, seed: '1', clock, artifacts, isStill: true });
  await leaveOnlySchedule(world, 'none');
  ageTable(world, history);

  const { ports, close } = await openPorts({ world, speed: 1, portBase: 0 });
  const folder = await mkdtemp(join(tmpdir(), 'muster-year-'));
  const file = join(folder, 'year.html');
  const where = ['--region', FLEET_STANDBY, '--url', `http://127.0.0.1:${ports.api}/`];
  const environment = {
    HOME: folder,
    AWS_ENDPOINT_URL: `http://127.0.0.1:${ports.aws}`,
    AWS_EC2_METADATA_DISABLED: 'true',
    AWS_ACCESS_KEY_ID: 'auditor',
    AWS_SECRET_ACCESS_KEY: 'any',
  };
  try {
    const [start_ms, cpuBefore] = [Date.now(), process.cpuUsage()];
    const args = [muster, 'history', '--since', '2020-01-01', '--html', file, ...where];
    const { cpu_s, memory_mb } = await measurePeakMemory(args, environment);
    const [took_s, { user, system }] = [Math.round((Date.now() - start_ms) / 1000), process.cpuUsage(cpuBefore)];

    const page = await readFile(file, 'utf8');
    const rows = [...page.matchAll(/<a href="[^"]+">([^<]+)<\/a>.*?<code>(\w{64})</g)];
    return {
      operations: rows.length,
      file_kb: Math.round(page.length / 1000),
      took_s,
      cpu_s,
      memory_mb,
      simulationCpu_s: Math.round((user + system) / 1e6),
      equalHashes: await countEqualHashes(world, rows),
    };
  } finally {
    await close();
    clock.stop();
    await rm(folder, { recursive: true });
  }
}

/** Types `/dr report` for each row of the page, and counts the answers that have its hash. */
async function countEqualHashes(
  { client, clock, config, slack }: World,
  rows: readonly RegExpExecArray[],
): Promise<number> {
  const { channel } = config.slack;
  let count = 0;
  for (const [, id = '', hash = ''] of rows) {
    const findAnswer = () => slack.workspace.messages.ever(channel).find(({ text }) => text.includes(id));
    await client.command(ANA, channel, `/dr report ${id}`);
    for (let polls = 0; polls < 500 && findAnswer() === undefined; polls += 1) await clock.sleep(20);
    if (findAnswer()?.text.includes(`Hash \`${hash.slice(0, 12)}\``)) count += 1;
  }
  return count;
}

export function formatYear(run: YearRun): string {
  const formatLine = createLineFormatter([run]);
  return [
    'muster history --html for one year, with a monthly drill, a promote and a failback of each application',
    formatLine('  operations on the page', (row) => row.operations),
    formatLine('  with the hash of /dr report', (row) => row.equalHashes),
    formatLine('  size of the file, kB', (row) => row.file_kb),
    formatLine('  duration, s', (row) => row.took_s),
    formatLine('  CPU time, s (target 60)', (row) => row.cpu_s),
    formatLine('  peak memory, MB (target 300)', (row) => row.memory_mb),
    formatLine('  CPU time of the functions and the simulator, s', (row) => row.simulationCpu_s),
  ].join('\n');
}
