import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import { getWatchContext, type WatchContext } from '../../../core/features/watch/watch-context.ts';
import { hasUnverifiedEndpoint, type Placement, withEndpointVerified } from '../../../core/plan/placement.ts';
import { isDatabaseEndpointVerified } from '../../../core/steps/verify/detached-database.ts';
import type { Dependencies } from '../../engine/dependencies.ts';
import { loadOperationsBackTo } from '../../engine/recent-operations.ts';
import type { ObservationClients } from '../../plan/fleet.ts';
import { observePlacement } from '../../plan/observe-placement.ts';

/** One application in a run of the watch. */
export interface WatchTarget extends Dependencies {
  readonly name: string;
  readonly app: ApplicationConfig;
  /** By group: the newest attempt of this run to page for it. */
  readonly lastPageAttemptByGroup: Map<string, Promise<void>>;
}

export const loadWatchContext = async ({ ledger, name, app }: WatchTarget): Promise<WatchContext> =>
  getWatchContext((await loadOperationsBackTo(ledger, name)).operations, app);

/** Reads the operations only after a detach. */
export async function observeWatchTarget(
  { ledger, name, app }: WatchTarget,
  clients: ObservationClients,
): Promise<Placement> {
  const placement = await observePlacement(app, clients);
  if (!hasUnverifiedEndpoint(placement)) return placement;
  return withEndpointVerified(
    placement,
    isDatabaseEndpointVerified((await loadOperationsBackTo(ledger, name)).operations),
  );
}
