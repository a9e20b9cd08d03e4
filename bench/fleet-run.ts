import { loadArtifacts } from '../cli/artifacts.ts';
import type { Config } from '../core/base/config/schema.ts';
import { getDeployedFunctionName } from '../core/base/names.ts';
import type { LedgerEvent } from '../core/events/events.ts';
import type { RecordedPlacement } from '../core/evidence/placement-history.ts';
import { MAIN_FUNCTIONS } from '../core/flows/functions.ts';
import { createWorld, type World } from '../sandbox/world/world.ts';
import { VirtualClock } from '../simulator/clock.ts';
import { chargeCpuByMemory } from '../simulator/lambda/conditions.ts';
import { FLEET_HOME } from './fleet.ts';

/** The quiet minutes include the daily archive, the hourly readiness and three rounds of replication checks. */
const START = '2026-11-20T09:45:05Z';
const QUIET_MINUTES = 15;
const LOST_MINUTES = 4;

export interface FunctionLoad {
  readonly name: string;
  readonly runs: number;
  readonly callsPerRun: number;
  readonly throttledCalls: number;
  /** Simulated: its waiting, and the CPU time of its requests. */
  readonly longest_s: number;
  readonly limit_s: number;
}

export interface FleetRun {
  readonly quiet: readonly FunctionLoad[];
  readonly homeLost: readonly FunctionLoad[];
  /** Applications whose writer and services the watch knew in each of its records before the loss. */
  readonly observed: number;
  /** Applications whose outage the watch recorded, and those of them whose alert Slack had accepted by the end. */
  readonly outagesFound: number;
  readonly alertsPosted: number;
  readonly lastFoundAfter_s: number;
}

/** Runs Muster's scheduled functions on a fleet: first with both regions well, then without home. */
export async function runFleet(
  config: Config,
  quiet_minutes: number = QUIET_MINUTES,
): Promise<FleetRun & { readonly world: World }> {
  const start_ms = Date.parse(START);
  const clock = new VirtualClock(start_ms);
  const artifacts = await loadArtifacts(config, 'direct');
  const world = createWorld({ config, seed: '1', clock, artifacts, isWatched: true, isStill: true });
  chargeCpuByMemory(world.lambda.conditions);
  const pass = async (minutes: number): Promise<void> => {
    for (let minute = 0; minute < minutes; minute += 1) {
      world.touch();
      let isOver = false;
      void clock.sleep(60_000).then(() => {
        isOver = true;
      });
      await clock.run({ until: () => isOver, limit_ms: clock.now_ms() + 61_000 });
    }
  };
  const listHistories = (kind: 'watch' | 'placement'): readonly (readonly LedgerEvent[])[] => {
    const ledger = world.ledger();
    return Object.keys(config.applications).map((name) =>
      (ledger.get(world.streams[kind](name)) ?? []).map(({ event }) => event),
    );
  };
  await pass(quiet_minutes);
  const quiet = measureFunctions(world, start_ms);
  const observed = listHistories('placement').filter(
    (events) => events.length > 0 && events.every(isFullyObserved),
  ).length;
  const lost_ms = clock.now_ms();
  world.lose(FLEET_HOME);
  await pass(LOST_MINUTES);
  const histories = listHistories('watch');
  const foundAfter_s = histories
    .flatMap(
      (events) => events.find((event) => event.type === 'service-changed' && event.data.service === 'not-served') ?? [],
    )
    .map(({ at }) => Math.round((Date.parse(at) - lost_ms) / 1000))
    .filter((after_s) => after_s >= 0);
  return {
    world,
    quiet,
    homeLost: measureFunctions(world, lost_ms),
    observed,
    outagesFound: foundAfter_s.length,
    alertsPosted: histories.filter((events) => events.some(({ type }) => type === 'watch-told')).length,
    lastFoundAfter_s: Math.max(0, ...foundAfter_s),
  };
}

function isFullyObserved({ data }: LedgerEvent): boolean {
  const { writer, regions } = (data as RecordedPlacement).placement;
  return (
    writer?.known === true &&
    Object.values(regions).every(({ services }) => Object.values(services).every(({ known }) => known))
  );
}

/** Returns the functions that have begun a run since then. A run that has not ended counts with its time so far. */
function measureFunctions({ calls, lambda, clock }: World, since_ms: number): readonly FunctionLoad[] {
  return MAIN_FUNCTIONS.flatMap(({ name, timeout_s }) => {
    const deployedName = getDeployedFunctionName(name);
    const lines = lambda.logs.filter(({ functionName, at_ms }) => functionName === deployedName && at_ms >= since_ms);
    const listTimes = (word: string) =>
      new Map(
        lines.filter(({ message }) => message.startsWith(word)).map(({ requestId, at_ms }) => [requestId, at_ms]),
      );
    const ends_ms = listTimes('END ');
    const durations_ms = [...listTimes('START ')].map(([id, at_ms]) => (ends_ms.get(id) ?? clock.now_ms()) - at_ms);
    if (durations_ms.length === 0) return [];
    const ownCalls = calls.filter(({ caller, at_ms }) => caller.name === deployedName && at_ms >= since_ms);
    return {
      name,
      runs: durations_ms.length,
      callsPerRun: Math.round(ownCalls.length / durations_ms.length),
      throttledCalls: ownCalls.filter(({ outcome }) => /Throttl|TooManyRequests/.test(outcome)).length,
      longest_s: Math.round(Math.max(...durations_ms) / 100) / 10,
      limit_s: timeout_s,
    };
  });
}
