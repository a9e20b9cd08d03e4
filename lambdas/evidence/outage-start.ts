import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import type { Topology } from '../../core/plan/placement/topology.ts';
import { getClientOptions } from '../base/client-options.ts';
import { STANDARD_RETRY } from '../base/clients.ts';
import { tryCallWithin } from '../base/wait-budget.ts';
import { getDatabaseClient } from '../data/kinds.ts';
import type { Ledger } from '../ledger/ledger.ts';
import { readOutageStartTimes } from './placement-history.ts';

/**
 * Returns when the current outage began. Adds the replication lag from before it, if the outage may be older than the
 * metrics that an observation reads. Never rejects.
 */
export async function readOutageStart(
  ledger: Ledger,
  application: string,
  app: ApplicationConfig,
  lagTimeout_ms: number,
): Promise<Topology['since']> {
  const since = await readOutageStartTimes(ledger, application, app.home);
  if (since === undefined ? app.watch : since.wasHomeServingRecently) return since;
  const readAt = new Date().toISOString();
  const pendingLag = getDatabaseClient(app).observeLastLag(
    getClientOptions(app, STANDARD_RETRY),
    Date.parse(readAt),
    Date.parse(since?.homeLost ?? since?.outage ?? readAt),
  );
  const result = await tryCallWithin(lagTimeout_ms, 'CloudWatch', pendingLag);
  return result.ok ? { ...since, lastLag: { lag: result.value, readAt } } : since;
}
