import { tryCallWithin } from '../base/deadline.ts';
import type { StepContext } from '../engine/runner/step.ts';
import { probeHealth } from '../plan/observe-fronts.ts';

/** The step's call waits for the answer. */
const CHECK_TIMEOUT_MS = 1_000;

/** Returns whether the health page answers in time under the name that users type. Never rejects. */
export async function checkUsersServed({ app }: Pick<StepContext, 'app'>): Promise<boolean> {
  const answer = await tryCallWithin(
    CHECK_TIMEOUT_MS,
    'the health page',
    probeHealth(app, undefined, CHECK_TIMEOUT_MS),
  );
  return answer.ok && answer.value.known && answer.value.value.result === 'ok';
}
