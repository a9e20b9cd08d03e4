import { canWriterBeBack } from '../../../core/operation/writer-reversal.ts';
import { canOldDatabaseFollow } from '../../../core/steps/verify/detached-database.ts';
import { getBestEffortOptions } from '../../base/client-options.ts';
import { tryCallWithin } from '../../base/wait-budget.ts';
import { getDatabaseClient } from '../../data/kinds.ts';
import type { StepContext } from '../../runner/step.ts';

const RDS_TIMEOUT_MS = 1_000;

/**
 * Returns whether the writer is back in the old region right now, which the ledger may show only a minute later. Users
 * may be waiting, so this queries only the target region, and returns false on a failure or timeout.
 */
export async function isWriterBackNow({ app, operation, now_ms }: StepContext): Promise<boolean> {
  const { plan } = operation;
  if (!canWriterBeBack(operation, now_ms) || !canOldDatabaseFollow(operation)) return false;
  const clientOptions = getBestEffortOptions(app, RDS_TIMEOUT_MS);
  const membership = await tryCallWithin(
    RDS_TIMEOUT_MS,
    'RDS',
    getDatabaseClient(app).observeMembers(plan.to, clientOptions),
  );
  return membership.ok && membership.value?.members.find(({ isWriter }) => isWriter)?.region === plan.from;
}
