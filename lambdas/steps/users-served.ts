import { tryCallWithin } from '../base/wait-budget.ts';
import { probeHealth } from '../plan/observe-front-doors.ts';
import type { StepContext } from '../runner/step.ts';

/** A short timeout, because this check delays the step's next change. */
const CHECK_TIMEOUT_MS = 1_000;

/** Returns whether the health endpoint answers in time under the public host name. Never rejects. */
export async function checkUsersServed({ app }: Pick<StepContext, 'app'>): Promise<boolean> {
  const result = await tryCallWithin(
    CHECK_TIMEOUT_MS,
    'the health endpoint',
    probeHealth(app, undefined, CHECK_TIMEOUT_MS),
  );
  return result.ok && result.value.known && result.value.value.result === 'ok';
}
