import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { isMoveShownOnlyByRouting } from '../../core/plan/placement/promoted.ts';
import type { Topology } from '../../core/plan/placement/topology.ts';
import { toObserved } from '../base/errors.ts';
import { tryCallWithin } from '../base/wait-budget.ts';
import { getTrafficReader } from '../traffic/kinds.ts';
import { STATUS_LIMITS } from './limits.ts';

/**
 * Returns whether the S3 flag of the `stop` strategy routes users to the standby, or undefined if the plan does not
 * need to know. Never rejects, because the plan can fall back to the ledger.
 */
export async function observeFlag(app: ApplicationConfig): Promise<Topology['flag']> {
  const { areUsersHeldInStandby } = getTrafficReader(app);
  if (areUsersHeldInStandby === null || !isMoveShownOnlyByRouting(app)) return undefined;
  return toObserved(await tryCallWithin(STATUS_LIMITS.total_ms, `S3 in ${app.standby}`, areUsersHeldInStandby()));
}
