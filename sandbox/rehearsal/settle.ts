import type { VirtualClock } from '../../simulator/clock.ts';
import type { RunningApplication } from '../world/applications.ts';
import type { World } from '../world/world.ts';

/** The reconciler runs every minute, and some of its duties take a second run. */
const QUIET_MS = 4 * 60_000;
/** Ends a run in which the ledger never rests. */
const LONGEST_AFTER_BAKE_MS = 60 * 60_000;

/** Advances the clock until the reconciler is idle: the bake is over, and the ledger has stopped changing. */
export async function settle(
  clock: VirtualClock,
  world: World,
  { name, config: app }: RunningApplication,
  { onAdvance }: { readonly onAdvance?: (from_ms: number, to_ms: number) => void | Promise<void> },
): Promise<void> {
  const ends_ms = world
    .operationIds()
    .flatMap((id) => world.operation(id) ?? [])
    .flatMap(({ application, ended }) => (application === name && ended !== undefined ? [Date.parse(ended.at)] : []));
  const baked_ms = Math.max(clock.now_ms(), ...ends_ms.map((at_ms) => at_ms + app.bake_minutes * 60_000));
  let changed_ms = baked_ms;
  world.onLedger.push(() => {
    changed_ms = Math.max(changed_ms, clock.now_ms());
  });
  await clock.run({
    until: () => clock.now_ms() >= changed_ms + QUIET_MS,
    limit_ms: baked_ms + LONGEST_AFTER_BAKE_MS,
    ...(onAdvance === undefined ? {} : { onAdvance }),
  });
}
