import { hasReachedGoal } from '../../../core/engine/goal-state.ts';
import { secondsSince } from '../../../core/engine/waiting.ts';
import { WRITER_BACK_CERTAIN_AFTER_S } from '../../../core/engine/writer-back.ts';
import { canOldDatabaseFollow } from '../../../core/steps/verify/detached-database.ts';
import { getBestEffortOptions } from '../../base/client-options.ts';
import { tryCallWithin } from '../../base/wait-budget.ts';
import { getDatabaseClient } from '../../data/kinds.ts';
import type { StepContext } from '../../engine/runner/step.ts';

const RDS_TIMEOUT_MS = 1_000;

/**
 * Returns whether the region that was left has the writer again at this moment. The ledger may know that a minute later.
 * Users may wait, so only the region that takes over is asked, and no answer counts as no.
 */
export async function isWriterBackNow({ app, operation, now_ms }: StepContext): Promise<boolean> {
  const { plan, steps } = operation;
  if (!hasReachedGoal(operation, 'promote-database') || !canOldDatabaseFollow(operation)) return false;
  if (secondsSince(steps.get('promote-database')?.endedAt, now_ms) < WRITER_BACK_CERTAIN_AFTER_S) return false;
  const clientOptions = getBestEffortOptions(app, RDS_TIMEOUT_MS);
  const membership = await tryCallWithin(
    RDS_TIMEOUT_MS,
    'RDS',
    getDatabaseClient(app).observeMembers(plan.to, clientOptions),
  );
  return membership.ok && membership.value?.members.find(({ isWriter }) => isWriter)?.region === plan.from;
}
