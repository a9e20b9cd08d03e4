import { getStepRules } from '../../core/base/step-rules.ts';
import type { RunningApplication } from '../world/applications.ts';
import type { World } from '../world/world.ts';

/** Minutes after which people have decided how a paused step goes on. */
const DECIDED_WITHIN_MINUTES = 10;
/** Minutes in which a home that follows the writer is in step, beyond `syncedFor_minutes`. */
const IN_STEP_WITHIN_MINUTES = 60;

/**
 * Returns a predicate to poll every second. It is true if the running operation waits for something that will never
 * happen in this simulation.
 */
export function stuckIn(world: World, { config: { database, home }, services }: RunningApplication): () => boolean {
  let follows_ms = Number.POSITIVE_INFINITY;
  return () => {
    const now_ms = world.clock.now_ms();
    const steps = world.operationIds().flatMap((id) => {
      const operation = world.operation(id);
      return operation === undefined || operation.ended !== undefined ? [] : [...operation.steps.values()];
    });
    const minutesSince = (from_ms: number): number => (now_ms - from_ms) / 60_000;
    const isPaused = steps.some(
      ({ step, status, pause }) =>
        // own-pauses.ts decides about a team's own steps.
        getStepRules(step).ownStepPoint === undefined &&
        status === 'paused' &&
        pause !== undefined &&
        minutesSince(Date.parse(pause.quietUntil ?? pause.at)) > DECIDED_WITHIN_MINUTES,
    );
    const isWaiting = steps.some(({ step, status }) => step === 'await-sync' && status === 'running');
    if (database.kind === 'none' || !isWaiting) return isPaused;
    const follows = services.rds.lagOf_ms(home, database.home) !== undefined;
    follows_ms = follows ? Math.min(follows_ms, now_ms) : Number.POSITIVE_INFINITY;
    return isPaused || minutesSince(follows_ms) > database.syncedFor_minutes + IN_STEP_WITHIN_MINUTES;
  };
}
