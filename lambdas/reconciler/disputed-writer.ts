import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { listPossibleUserRegions, type Placement } from '../../core/plan/placement/placement.ts';
import { getWriterRegion } from '../../core/steps/guard.ts';
import { getBestEffortOptions } from '../base/client-options.ts';
import { tryCall } from '../base/errors.ts';
import { getDatabaseClient } from '../data/kinds.ts';

const CALL_TIMEOUT_MS = 3_000;

/** Returns whether users are home, and each region names itself as the writer. */
export const isWriterDisputedWithUsersHome = async (app: ApplicationConfig, placement: Placement): Promise<boolean> =>
  listPossibleUserRegions(placement).join() === app.home && doBothRegionsClaimWriter(app, placement);

/**
 * Returns whether each region reports itself as the writer, as a standby may for a while when it recovers after
 * `force-home.sh`. Home may claim the writer after a forced promote too. That case returns false, because the standby
 * sees that home is not in sync.
 */
export async function doBothRegionsClaimWriter(app: ApplicationConfig, placement: Placement): Promise<boolean> {
  const { home, standby } = app;
  if (getWriterRegion(placement) !== standby) return false;
  const observeHomeFrom = async (region: string) => {
    const membersResult = await tryCall(
      getDatabaseClient(app).observeMembers(region, getBestEffortOptions(app, CALL_TIMEOUT_MS)),
    );
    return membersResult.ok ? membersResult.value?.members.find((member) => member.region === home) : undefined;
  };
  if ((await observeHomeFrom(home))?.isWriter !== true) return false;
  // After a detach, the standby also sees home as a writer. That is not a dispute, because home's database is stale.
  const homeInStandbyView = await observeHomeFrom(standby);
  return homeInStandbyView?.isWriter === false && homeInStandbyView.synchronization === 'connected';
}
