import type { ClientOptions } from '../base/clients.ts';
import { toCallFailure } from '../base/errors.ts';
import { sleep, startWaitBudget } from '../base/wait-budget.ts';

/** Three tries, because the second may reach another execution environment that also has a dead connection. */
const MAX_TRIES = 3;
const THROTTLE_PAUSE_MS = 200;

/**
 * Retries a single-attempt observation if it fails quickly, for example on a connection that died while the driver was
 * frozen. All tries share one timeout, so a lost region costs no extra time. Throws the first failure, because a later
 * try has less time, and its timeout would look like a lost region.
 */
export async function repeatQuickFailure<Answer>(
  clientOptions: ClientOptions,
  observe: (clientOptions: ClientOptions) => Promise<Answer>,
): Promise<Answer> {
  if (clientOptions.attempts > 1) return observe(clientOptions);
  const budget = startWaitBudget(clientOptions.timeout_ms);
  const errors: unknown[] = [];
  let { timeout_ms } = clientOptions;
  while (errors.length < MAX_TRIES && timeout_ms >= budget.limit_ms / 2) {
    try {
      return await observe({ ...clientOptions, timeout_ms });
    } catch (error) {
      errors.push(error);
      const { kind } = toCallFailure(error);
      if (kind === 'refused') throw error;
      if (kind === 'throttled') {
        if (errors.length > 1 || budget.getRemaining_ms() < THROTTLE_PAUSE_MS) break;
        await sleep(THROTTLE_PAUSE_MS);
      }
      timeout_ms = Math.floor(budget.getRemaining_ms());
    }
  }
  throw errors[0];
}
