import type { VirtualClock } from '../../../simulator/clock.ts';
import { SAMPLE_EVERY_MS } from '../rules/rule.ts';
import type { Stage } from '../stage.ts';
import { TROUBLES } from '../troubles.ts';
import { readTruth, type Truth } from './truth.ts';

/** `regionChanges` has these, without what people do about them. */
const REGION_LOSSES = ['home-lost', 'standby-lost', 'standby-lost-any-time'];
const NO_PEOPLE = { abort: async () => undefined };

/**
 * Replays a finished run's faults, at the same times, in a control world called the twin. The twin has neither Muster's
 * schedules nor people, so only Route 53 moves its users. Returns each application's samples, taken at the same times
 * as the run's.
 */
export async function playTwin(twin: Stage, played: Stage, until_ms: number): Promise<readonly (readonly Truth[])[]> {
  const { world } = twin;
  const schedule = (at_ms: number, act: () => void): void => {
    if (at_ms <= until_ms) world.clock.after(at_ms - twin.now_ms(), act);
  };
  const histories = world.applications.map((app) => {
    const history: Truth[] = [];
    const sample = (): void => {
      history.push(readTruth(world, app));
      world.clock.after(SAMPLE_EVERY_MS, sample);
    };
    sample();
    return history;
  });
  for (const { at_ms, region, serves } of played.regionChanges)
    schedule(at_ms, () => world[serves ? 'wake' : 'lose'](region));
  for (const { what, from_ms, to_ms } of played.faultSpans) {
    if (what === undefined || REGION_LOSSES.includes(what)) continue;
    schedule(from_ms, async () => {
      try {
        const end = TROUBLES[what]?.begin(twin, NO_PEOPLE);
        if (typeof end === 'function') schedule(to_ms, end);
        else await end;
      } catch (error) {
        played.note(`not done in the twin: ${what}: ${(error as Error).message}`);
      }
    });
  }
  await (world.clock as VirtualClock).run({ until: () => false, limit_ms: until_ms });
  return histories;
}
