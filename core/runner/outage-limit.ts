import type { StepState } from '../operation/folds/steps.ts';
import type { Operation } from '../operation/operation.ts';
import { listUserObservations } from '../operation/users.ts';
import { secondsSince } from '../operation/waiting.ts';
import { areUsersDown, areUsersServed } from '../plan/placement/user-state.ts';

/** How long users may be down before a waiting step gives up. The steps' own timeouts would add up to much longer. */
export const MAX_OUTAGE_S = 10 * 60;
/** The time that a step always gets, even if earlier steps used up `MAX_OUTAGE_S`. DNS resolvers need up to 100 s. */
const MIN_STEP_TIME_S = 120;

/**
 * Returns whether the outage has lasted so long that this step must give up. The clock restarts at each human decision,
 * and at the end of an open-ended wait.
 */
export function isOutageLimitExceeded(operation: Operation, step: StepState | undefined, now_ms: number): boolean {
  const observations = listUserObservations(operation);
  // A suspect or unknown observation neither begins an outage nor ends one.
  const outage = observations.slice(observations.findLastIndex(areUsersServed) + 1).find(areUsersDown);
  const decidedAt = operation.rounds.at(-1)?.decision?.at;
  if (outage === undefined || decidedAt === undefined || step === undefined) return false;
  const areAllOlderThan = (limit_s: number, ...times: readonly (string | undefined)[]): boolean =>
    times.every((at) => at === undefined || secondsSince(at, now_ms) >= limit_s);
  const restartTimes = [...operation.steps.values()].flatMap(({ resumedAt, waitEndedAt, unblockedAt }) => [
    resumedAt,
    waitEndedAt,
    unblockedAt,
  ]);
  // `set-switches` starts early and waits for the database, so count its time from when its real work begins.
  const workStartTimes =
    step.step === 'set-switches' ? [operation.steps.get('promote-database')?.endedAt, step.acts.at(-1)?.at] : [];
  return (
    areAllOlderThan(MAX_OUTAGE_S, outage.at, decidedAt, ...restartTimes) &&
    areAllOlderThan(MIN_STEP_TIME_S, step.startedAt, step.acts[0]?.at, ...workStartTimes)
  );
}
