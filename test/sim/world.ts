import { loadArtifacts, loadConfigOrExample, loadScenarioDeployment } from '../../cli/artifacts.ts';
import type { Config } from '../../core/base/config/schema.ts';
import type { LedgerEvent } from '../../core/events/events.ts';
import type { Allowance } from '../../sandbox/rehearsal/invariants/rule.ts';
import { watchInvariants } from '../../sandbox/rehearsal/invariants/watch.ts';
import type { Script } from '../../sandbox/rehearsal/scenario.ts';
import type { Artifacts } from '../../sandbox/world/deployment.ts';
import type { SeedChanges } from '../../sandbox/world/seed-changes.ts';
import { createWorld, type World } from '../../sandbox/world/world.ts';
import { VirtualClock } from '../../simulator/clock.ts';

/** The time at which a world begins by default, shortly before three in the morning, UTC. */
export const START_MS = Date.parse('2026-11-20T02:54:00Z');
/** Long enough for metrics to exist and for caches to be warm. */
const WARM_UP_S = 120;
const PATIENCE_S = 4 * 3600;

/** A whole world and its clock, for tests that play it step by step. */
export interface Stage {
  readonly world: World;
  readonly config: Config;
  readonly script: Script;
  /** Lets the world run until `action` has ended. */
  play<T>(action: () => Promise<T>): Promise<T>;
  /** Lets the world run for a while. */
  pass(seconds: number): Promise<void>;
  until(condition: () => boolean, limit_s?: number): Promise<void>;
}

/** The example's configuration and its built code, which all calls of `setStage` share. */
let built: Promise<{ readonly config: Config; readonly artifacts: Artifacts }> | undefined;
async function build(): Promise<{ readonly config: Config; readonly artifacts: Artifacts }> {
  const config = await loadConfigOrExample();
  return { config, artifacts: await loadArtifacts(config, 'direct') };
}

async function changed(base: Config, change: (config: Config) => Config) {
  const noPeople = { name: 'changed', says: '', application: 'shop', people: async () => undefined };
  return loadScenarioDeployment(base, { ...noPeople, config: change }, 'direct');
}

/**
 * Creates a warmed-up world that a test plays step by step. `change` edits the example's configuration. A broken
 * invariant fails the test at once, unless `allows` names it. `at` has the start time and further options of
 * `createWorld`. The watch runs only with `at.isWatched`.
 */
export async function setStage(
  seed: string,
  change?: (config: Config) => Config,
  allows: readonly Allowance[] = [],
  at: {
    readonly start_ms: number;
    readonly isStill?: boolean;
    readonly isWatched?: true;
    readonly changes?: SeedChanges;
  } = { start_ms: START_MS },
): Promise<Stage> {
  built ??= build();
  const base = await built;
  const { config, artifacts } = change === undefined ? base : await changed(base.config, change);
  const clock = new VirtualClock(at.start_ms);
  const world = createWorld({
    config,
    seed,
    clock,
    artifacts,
    changes: at.changes ?? {},
    isStill: at.isStill === true,
    isWatched: at.isWatched === true,
  });
  const { play, until } = watchWorld(world, clock, allows);
  const random = world.random.split('script');
  const pass = (seconds: number): Promise<void> => play(() => clock.sleep(seconds * 1000));
  await pass(WARM_UP_S);
  const script: Script = {
    pause: (low_s, high_s) => clock.sleep(random.between(low_s, high_s) * 1000),
    commandGiven: () => undefined,
    leave: () => undefined,
  };
  return { world, config, script, play, pass, until };
}

/**
 * Plays `tell` in a world of its own, without a warm-up. A broken invariant fails the test at once, unless `allows`
 * names it.
 */
export function playWorld<T>(
  { start_ms, ...options }: Omit<Parameters<typeof createWorld>[0], 'clock' | 'seed'> & { readonly start_ms: number },
  tell: (world: World) => Promise<T>,
  allows: readonly Allowance[] = [],
): Promise<T> {
  const clock = new VirtualClock(start_ms);
  const world = createWorld({ ...options, seed: '1', clock });
  return watchWorld(world, clock, allows).play(() => tell(world));
}

function watchWorld(world: World, clock: VirtualClock, allows: readonly Allowance[]): Pick<Stage, 'play' | 'until'> {
  const invariants = watchInvariants(world, allows);
  const until = async (condition: () => boolean, limit_s = PATIENCE_S): Promise<void> => {
    const broken = (): boolean => invariants.violations().length > 0;
    const reached = await clock.run({
      until: () => broken() || condition(),
      limit_ms: clock.now_ms() + limit_s * 1000,
    });
    if (broken()) throw new Error(`rules of every run are broken:\n${invariants.violations().join('\n')}`);
    if (reached !== 'done') throw new Error(`the world went ${reached} after ${limit_s} s before that came true`);
  };
  const play = async <T>(action: () => Promise<T>): Promise<T> => {
    let ended = false;
    const result = action().finally(() => {
      ended = true;
    });
    // Awaited below. Until then a rejection needs a handler.
    result.catch(() => undefined);
    await until(() => ended);
    return result;
  };
  return { play, until };
}

/** Returns the id of the operation that was drafted last. */
export function getNewestOperationId(world: World): string {
  const at = (id: string): string => world.ledger().get(world.streams.op(id))?.[0]?.event.at ?? '';
  const [newest] = [...world.operationIds()].sort((a, b) => at(b).localeCompare(at(a)));
  if (newest === undefined) throw new Error('the ledger has no operation');
  return newest;
}

/** Lists the events of one stream of the ledger. */
export function listStreamEvents(world: World, stream: string): readonly LedgerEvent[] {
  return (world.ledger().get(stream) ?? []).map((record) => record.event);
}

/** Returns whether Muster is idle: no execution is running, and no record of the ledger's stream is pending. */
export function isQuiet(world: World): boolean {
  const { stepFunctions, deployment } = world;
  if (deployment.stream.pending > 0) return false;
  return stepFunctions.executions(deployment.region).every((execution) => execution.status !== 'RUNNING');
}
