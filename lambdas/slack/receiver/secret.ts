import { isBareSecret } from '../../../core/base/secrets.ts';
import { logError } from '../../base/log.ts';
import type { TimeBudget } from './calls.ts';
import type { ReceiverEnvironment } from './environment.ts';
import { readSecret } from './signed-aws.ts';

const CACHE_TTL_MS = 5 * 60_000;

/** Returns a reader that fetches a secret at most every five minutes. If that fails, it returns the last value. */
export function createSecretReader(
  env: ReceiverEnvironment,
  id: string,
  getNow_ms: () => number,
): (budget: TimeBudget) => Promise<string> {
  let cached: { readonly secret: string; readonly expiresAt_ms: number } | undefined;
  return async (budget) => {
    if (cached !== undefined && getNow_ms() < cached.expiresAt_ms) return cached.secret;
    try {
      const secret = (await readSecret(env, id, budget)).trim();
      // The error does not quote the value, because it may contain the secret.
      if (!isBareSecret(secret)) throw new Error(`the secret ${id} is not one bare word`);
      cached = { secret, expiresAt_ms: getNow_ms() + CACHE_TTL_MS };
      return secret;
    } catch (error) {
      if (cached === undefined) throw error;
      logError(`the secret ${id} could not be read again, the last one is used: ${String(error)}`);
      return cached.secret;
    }
  };
}
