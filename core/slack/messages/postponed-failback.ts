import { KIND_TRAITS } from '../../base/kinds.ts';
import { isWriterMove } from '../../data/kinds.ts';
import { mayHaveMovedApplication } from '../../engine/intent.ts';
import type { Operation } from '../../engine/operation.ts';
import { diagnoseLatestUsers } from '../../steps/diagnosis/doubts.ts';

/** Returns whether a failback has prepared home and touched nothing else, while the standby serves all users. */
export function canFailbackWait(operation: Operation): boolean {
  const { lostRegion, plan, steps } = operation;
  const { canWrite, regions = [] } = diagnoseLatestUsers(operation) ?? {};
  const isPrepared = steps.has('preflight') && !steps.has('fence') && steps.get('await-sync')?.outcome !== 'skipped';
  const isUnmoved = plan.database.method !== 'adopt' && !mayHaveMovedApplication(operation);
  const isServed = canWrite === 'all' && !regions.includes(plan.to) && lostRegion === undefined;
  return KIND_TRAITS[plan.kind].needsSecondRound && isPrepared && isUnmoved && isServed;
}

/** Returns whether such a failback has ended without its last approval. */
export function isPostponedFailback(operation: Operation): boolean {
  const { outcome, replacedBy } = operation.ended ?? {};
  const isUnapproved = outcome === 'expired' || outcome === 'declined' || outcome === 'aborted';
  return isUnapproved && replacedBy === undefined && canFailbackWait(operation);
}

/** Returns what a postponed failback leaves prepared, after a space. Empty for any other operation. */
export function formatPreparedNote(operation: Operation): string {
  if (!isPostponedFailback(operation)) return '';
  const { application, plan, steps } = operation;
  const hasStores = (operation.facts.data ?? []).length > 0;
  const subject = isWriterMove(plan) ? 'The database' : hasStores ? 'The data' : undefined;
  return [
    ` ${application} stays in ${plan.from}.`,
    subject && ` ${subject} in ${plan.to} stays in sync, so the next failback copies nothing again.`,
    steps.get('scale-out')?.acts.length ? ` Muster scales ${plan.to} in again.` : undefined,
  ].join('');
}
