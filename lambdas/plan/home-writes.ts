import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { hasReplicatedWriteAfter } from '../../core/plan/loss.ts';
import { getClientOptions } from '../base/client-options.ts';
import { STANDARD_RETRY } from '../base/clients.ts';
import { tryCall } from '../base/errors.ts';
import { getDatabaseClient } from '../data/kinds.ts';

/**
 * Returns whether home has written data since it stopped responding. If so, home is alive, although Muster cannot reach
 * it. Uses the standby's replication metrics, which are a minute or two late. Returns false without data.
 */
export async function hasHomeWrittenSince(
  silentSince: string,
  app: ApplicationConfig,
  now_ms: number,
): Promise<boolean> {
  const lag = await tryCall(getDatabaseClient(app).observeLag(getClientOptions(app, STANDARD_RETRY), now_ms));
  return lag.ok && hasReplicatedWriteAfter(silentSince, lag.value, new Date(now_ms).toISOString());
}
