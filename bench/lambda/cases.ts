import { execFileSync } from 'node:child_process';
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { loadArtifacts } from '../../cli/artifacts.ts';
import { ensureBuilt } from '../../cli/built.ts';
import { ACCOUNT, createWorld } from '../../sandbox/world/world.ts';
import { VirtualClock } from '../../simulator/clock.ts';
import { buildFleet, FLEET_STANDBY } from '../fleet.ts';
import { type CaseResult, listExceededLimits } from './results.ts';
import { Rig } from './rig.ts';
import { SHARED_CLUSTER, STORIES } from './stories.ts';

interface Case {
  readonly title: string;
  readonly story: keyof typeof STORIES;
  readonly applications: number;
  readonly entrances: number;
  readonly maxMemory_mb: number | undefined;
}

const DEFAULT_CASES = ['2x6', '14x1', '36x6', '100x1', 'promote:2x1@512'];
const CASE_PATTERN = /^(?:(promote|readiness):)?([1-9]\d*)x([1-6])(?:@(\d+))?$/;
/** No hourly or daily function runs in the 45 minutes after this time. */
const START = '2026-11-20T10:05:05Z';

/** Returns undefined if a text is not a case. */
export function parseCases(texts: readonly string[]): readonly Case[] | undefined {
  const cases: Case[] = [];
  for (const title of texts.length > 0 ? texts : DEFAULT_CASES) {
    const [match, story = 'watch', applications, entrances, maxMemory] = CASE_PATTERN.exec(title) ?? [];
    if (match === undefined) return undefined;
    cases.push({
      title,
      story: story as Case['story'],
      applications: Number(applications),
      entrances: Number(entrances),
      maxMemory_mb: maxMemory === undefined ? undefined : Number(maxMemory),
    });
  }
  return cases;
}

export async function measureCases(cases: readonly Case[]): Promise<readonly CaseResult[]> {
  if (!statSync('/proc/self/fd', { throwIfNoEntry: false })?.size)
    throw new Error('This benchmark needs Linux 6.2 or later to count file descriptors.');
  await ensureBuilt('wire');
  const results: CaseResult[] = [];
  for (const one of cases) {
    console.error(`Measuring ${one.title} ...`);
    results.push(await measureCase(one));
  }
  return results;
}

async function measureCase({ title, story, applications, entrances, maxMemory_mb }: Case): Promise<CaseResult> {
  const cluster = story === 'readiness' ? SHARED_CLUSTER : undefined;
  const config = {
    ...buildFleet(applications, { entrances, cluster, deployment: { resourcePrefix: 'prod-', maxMemory_mb } }),
    paging: { topicArn: `arn:aws:sns:${FLEET_STANDBY}:${ACCOUNT}:muster-pages` },
  };
  const clock = new VirtualClock(Date.parse(START));
  const artifacts = await loadArtifacts(config, 'direct');
  const world = createWorld({
    config,
    seed: '1',
    clock,
    artifacts,
    isWatched: story !== 'readiness',
    isStill: story !== 'promote',
  });
  const rig = new Rig(world, clock, measureSpeed());
  const result = await rig.play(STORIES[story](rig));
  return { title, speed: rig.speed, ...result, failures: [...result.failures, ...listExceededLimits(rig.runs)] };
}

const measureSpeed = (): number =>
  Number(execFileSync(process.execPath, [join(import.meta.dirname, 'hash-speed.ts')], { encoding: 'utf8' }));
