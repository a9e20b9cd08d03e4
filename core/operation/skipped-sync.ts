import { type Observed, unknown } from '../base/observed.ts';
import { isWriterMove } from '../data/kinds.ts';
import { createUnmeasuredLoss, type StoreLoss } from '../data/store.ts';
import { getLargestLoss_s } from '../data/stores.ts';
import type { Plan, PlanFacts } from '../plan/plan.ts';
import type { Operation } from './operation.ts';

const wasSyncSkipped = ({ steps }: Pick<Operation, 'steps'>): boolean => steps.get('await-sync')?.outcome === 'skipped';

/**
 * Marks each bucket's loss as not measured if people skipped `await-sync`. S3's metrics omit objects that no rule has
 * copied, so they do not bound the loss then.
 */
export function correctLossesForSkippedSync(
  operation: Pick<Operation, 'steps'>,
  losses: readonly StoreLoss[],
): readonly StoreLoss[] {
  if (!wasSyncSkipped(operation)) return losses;
  const skippedSyncLoss = createUnmeasuredLoss('people did not wait until its objects were copied');
  return losses.map((loss) =>
    loss.kind === 's3-bucket' && loss.loss !== 'not-measured' ? { ...loss, ...skippedSyncLoss } : loss,
  );
}

/** Returns the loss of the database and all stores. After a skip, a store that is not measured makes it unknown. */
export function getTotalLoss_s(
  operation: Pick<Operation, 'steps'>,
  databaseLoss_s: Observed<number> | undefined,
  losses: readonly StoreLoss[] | undefined,
): Observed<number> {
  const unmeasuredStore = wasSyncSkipped(operation) ? losses?.find(({ loss }) => loss === 'not-measured') : undefined;
  return unmeasuredStore === undefined
    ? getLargestLoss_s(databaseLoss_s, losses)
    : unknown(`${unmeasuredStore.name}: ${unmeasuredStore.how}`);
}

/** Applies `correctLossesForSkippedSync` to the facts of a later round. The plan and its hash do not change. */
export function correctFactsForSkippedSync(
  operation: Pick<Operation, 'steps'>,
  plan: Plan,
  facts: PlanFacts,
): PlanFacts {
  if (!wasSyncSkipped(operation) || facts.data === undefined) return facts;
  const data = correctLossesForSkippedSync(operation, facts.data);
  // With a database, the expected loss is the database's alone.
  const expectedLoss_s = isWriterMove(plan) ? facts.expectedLoss_s : getTotalLoss_s(operation, undefined, data);
  return { ...facts, data, expectedLoss_s };
}
