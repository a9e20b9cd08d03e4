import type { Config } from '../../core/base/config/schema.ts';
import { isArmedRequest } from '../../core/operation/armed.ts';
import { VirtualClock } from '../../simulator/clock.ts';
import type { RunningApplication } from '../world/applications.ts';
import { sampleLoad } from '../world/capacity.ts';
import type { Artifacts } from '../world/deployment.ts';
import { leaveOnlySchedule, turnSchedule } from '../world/schedules.ts';
import type { SeedChanges } from '../world/seed-changes.ts';
import { createWorld, type World } from '../world/world.ts';
import { BLIPS, BROKEN_PATH, type Loss, lossesOf } from './losses.ts';

interface WatchOptions {
  readonly config: Config;
  readonly artifacts: Artifacts;
  readonly application: string;
  readonly changes?: SeedChanges;
  readonly seed: string;
}

/** How long the watch took to report one failure in the channel. */
export interface Detection {
  readonly loss: string;
  readonly seed: string;
  /** Null if no message came within half an hour. */
  readonly told_s: number | null;
  readonly says: string | null;
}

export interface BlipsPlayed {
  readonly days: number;
  readonly seed: string;
  readonly blips: number;
  readonly falseAlarms: readonly FalseAlarm[];
  /** How many promotes Muster requested by itself. */
  readonly moves: number;
  /**
   * The network partitions, one a day for an armed application. They last longer than a blip, so their alerts do not
   * count as false alarms.
   */
  readonly brokenPaths?: { readonly count: number; readonly alerts: number };
}

/** A message about something that was over by itself. */
interface FalseAlarm {
  readonly at: string;
  readonly blip: string;
  readonly lasted_s: number;
  readonly says: string;
}

const START_MS = Date.parse('2026-11-20T03:00:00Z');
const MINUTE_MS = 60_000;
const DAY_MS = 86_400_000;
const LIMIT_MS = 30 * MINUTE_MS;
/** Blips of each kind. This is far more than a team would accept in production. */
const BLIPS_A_DAY = 3;

/** Injects one failure, and measures how long the scheduled watch function takes to report it. */
export async function playLoss(options: WatchOptions, loss: Loss): Promise<Detection> {
  const { world, running, clock, heard } = await still(options, `watch/${loss.name}`);
  // The schedule is somewhere in its minute.
  await wait(clock, (2 + world.random.split('fault').next()) * MINUTE_MS);
  const began_ms = clock.now_ms();
  loss.begin(world, running);
  await clock.run({ until: () => heard.length > 0, limit_ms: began_ms + LIMIT_MS });
  const [first] = heard;
  const told_s = first === undefined ? null : Math.round((first.at_ms - began_ms) / 1000);
  return { loss: loss.name, seed: options.seed, told_s, says: first?.text ?? null };
}

export async function playLosses(
  options: Omit<WatchOptions, 'seed'>,
  seeds: readonly string[],
): Promise<readonly Detection[]> {
  const played: Detection[] = [];
  const app = options.config.applications[options.application];
  for (const loss of app === undefined ? [] : lossesOf(app))
    for (const seed of seeds) played.push(await playLoss({ ...options, seed }, loss));
  return played;
}

/**
 * Simulates days of brief faults (blips), and records false alarms. To save time, the watch runs only during each blip
 * and the minute after it, since all quiet minutes are alike (docs/internals/simulator.md).
 */
export async function playBlips(options: WatchOptions, days: number): Promise<BlipsPlayed> {
  const { world, running, clock, heard } = await still(options, 'blips');
  const random = world.random.split('blips');
  const falseAlarms: FalseAlarm[] = [];
  let alerts = 0;
  const paths = running.config.armed === undefined ? [] : Array.from({ length: days }, () => BROKEN_PATH);
  const drawn = [...Array.from({ length: days * BLIPS_A_DAY }, () => BLIPS).flat(), ...paths]
    .map((blip) => ({ blip, at_ms: START_MS + random.next() * days * DAY_MS }))
    .toSorted((a, b) => a.at_ms - b.at_ms);
  for (const { blip, at_ms } of drawn) {
    await turnSchedule(world, 'watch', 'DISABLED');
    await wait(clock, Math.max(MINUTE_MS, at_ms - clock.now_ms()));
    await turnSchedule(world, 'watch', 'ENABLED');
    // Without a recent readiness check Muster would hold in any case.
    if (blip === BROKEN_PATH) await Promise.all([sampleLoad(world), wait(clock, 2 * MINUTE_MS)]);
    // A run may be under way when it begins.
    await wait(clock, random.between(0, 2 * MINUTE_MS));
    const told = heard.length;
    const lasted_s = Math.round(random.between(blip.low_s, blip.high_s));
    const end = blip.begin(world, running);
    await wait(clock, lasted_s * 1000);
    end();
    await wait(clock, 2 * MINUTE_MS);
    if (blip === BROKEN_PATH) {
      if (heard.length > told) alerts += 1;
      continue;
    }
    for (const { at_ms: told_ms, text } of heard.slice(told)) {
      falseAlarms.push({ at: new Date(told_ms).toISOString(), blip: blip.name, lasted_s, says: text });
    }
  }
  const operations = world.operationIds().flatMap((id) => world.operation(id) ?? []);
  const moves = operations.filter((one) => isArmedRequest(one) && one.request.requestedAt !== undefined).length;
  return {
    days,
    seed: options.seed,
    blips: drawn.length - paths.length,
    falseAlarms,
    moves,
    ...(paths.length > 0 && { brokenPaths: { count: paths.length, alerts } }),
  };
}

async function wait(clock: VirtualClock, for_ms: number): Promise<void> {
  let isOver = false;
  clock.after(for_ms, () => {
    isOver = true;
  });
  await clock.run({ until: () => isOver, limit_ms: clock.now_ms() + for_ms });
}

interface Played {
  readonly world: World;
  readonly running: RunningApplication;
  readonly clock: VirtualClock;
  /** The messages about the application in the channel. */
  readonly heard: readonly { readonly at_ms: number; readonly text: string }[];
}

/** This world has no hourly readiness run. The watch rightly says so, but that is no alert about an application. */
const READINESS_LAPSE_PATTERN = /^The hourly readiness checks /;

/** A world that stands still but for the watch. */
async function still({ application, seed, ...options }: WatchOptions, name: string): Promise<Played> {
  const clock = new VirtualClock(START_MS);
  const world = createWorld({ ...options, seed: `${name}/${seed}`, clock, isStill: true, isWatched: true });
  await leaveOnlySchedule(world, 'watch');
  const running = world.applications.find((one) => one.name === application);
  if (running === undefined) throw new Error(`muster.yaml has no application ${application}`);
  const heard: { at_ms: number; text: string }[] = [];
  const seen = new Set<string>();
  world.slack.workspace.onChange((change) => {
    if (change.kind !== 'message' || seen.has(change.message.ts)) return;
    seen.add(change.message.ts);
    if (READINESS_LAPSE_PATTERN.test(change.message.text)) return;
    heard.push({ at_ms: clock.now_ms(), text: change.message.text });
  });
  return { world, running, clock, heard };
}
