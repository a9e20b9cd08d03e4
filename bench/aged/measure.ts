import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { leaveOnlySchedule } from '../../sandbox/world/schedules.ts';
import type { World } from '../../sandbox/world/world.ts';
import { chargeCpuByMemory } from '../../simulator/lambda/conditions.ts';
import { buildFleet, FLEET_HOME, FLEET_STANDBY } from '../fleet.ts';
import { FIRST_APP, invoke, playFleet } from '../fleet-world.ts';
import { createLineFormatter } from '../lines.ts';
import { measureCommand } from '../list.ts';
import { measurePeakMemory } from '../peak-memory.ts';
import { AGED_NOW, buildHistory, type History } from './history.ts';
import { recordSample } from './sample.ts';
import { ageArchive, ageTable } from './stores.ts';

type Times = Readonly<Record<'page_ms' | 'status_ms' | 'list_ms' | 'archive_ms', number>>;
type AgedRow = Times & Readonly<Record<'applications' | 'days' | 'events' | 'verify_mb', number>>;

export async function measureAged(applications: number, days: number): Promise<AgedRow> {
  const sample = await recordSample();
  const names = Object.keys(buildFleet(applications).applications);
  const folder = await mkdtemp(join(tmpdir(), 'muster-aged-'));
  try {
    const file = join(folder, 'history.json');
    await writeFile(file, JSON.stringify({ sample, names, days, region: FLEET_STANDBY }));
    const [{ out, memory_mb }, times] = await Promise.all([
      measurePeakMemory([join(import.meta.dirname, 'verify.ts'), file], {}),
      playFleet(applications, AGED_NOW, (world) => measureTimes(world, buildHistory(sample, names, days))),
    ]);
    return { applications, days, events: Number(out), verify_mb: memory_mb, ...times };
  } finally {
    await rm(folder, { recursive: true });
  }
}

async function measureTimes(world: World, history: History): Promise<Times> {
  const { clock } = world;
  ageTable(world, history);
  ageArchive(world, history);
  await leaveOnlySchedule(world, 'none');
  // These runs build the indexes and the drill results, which Muster would have kept over the years.
  for (const name of ['reconciler', 'reconciler', 'reconciler', 'readiness']) await invoke(world, name);
  await clock.sleep(120_000);
  chargeCpuByMemory(world.lambda.conditions);
  const status_ms = (await measureCommand(world, `/dr status ${FIRST_APP}`)).took_ms;
  const list_ms = (await measureCommand(world, '/dr status')).took_ms;
  const start_ms = clock.now_ms();
  await invoke(world, 'archive');
  const lost_ms = clock.now_ms();
  world.lose(FLEET_HOME);
  await invoke(world, 'watch');
  const page = world.calls.findLast(({ action, at_ms }) => action === 'Publish' && at_ms >= lost_ms);
  if (page === undefined) throw new Error('the first run of the watch has paged no one');
  return { status_ms, list_ms, archive_ms: Math.round(lost_ms - start_ms), page_ms: Math.round(page.at_ms - lost_ms) };
}

export function formatAged(aged: AgedRow): string {
  const formatLine = createLineFormatter([aged]);
  return [
    formatLine(`${aged.applications} applications after ${aged.days} days, events`, (row) => row.events),
    formatLine('  last page after home is lost, ms', (row) => row.page_ms),
    formatLine('  status of one application, ms', (row) => row.status_ms),
    formatLine('  list of all, ms', (row) => row.list_ms),
    formatLine("  the archive's comparison, ms", (row) => row.archive_ms),
    formatLine('  ledger verify: peak memory, MB (target 512)', (row) => row.verify_mb),
  ].join('\n');
}
