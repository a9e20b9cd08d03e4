import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { isMoveShownOnlyByRouting } from '../../core/plan/promoted.ts';
import type { Topology } from '../../core/plan/topology.ts';
import { toObserved } from '../base/errors.ts';
import { tryCallWithin } from '../base/wait-budget.ts';
import { getTrafficReader } from '../traffic/kinds.ts';
import { STATUS_LIMITS } from './limits.ts';

/**
 * Returns whether the flag holds users in the standby, or undefined if the plan does not need it. Never rejects, because
 * the ledger has an answer, too.
 */
export async function observeFlag(app: ApplicationConfig): Promise<Topology['flag']> {
  const { areUsersHeldInStandby } = getTrafficReader(app);
  if (areUsersHeldInStandby === null || !isMoveShownOnlyByRouting(app)) return undefined;
  return toObserved(await tryCallWithin(STATUS_LIMITS.total_ms, `S3 in ${app.standby}`, areUsersHeldInStandby()));
}
