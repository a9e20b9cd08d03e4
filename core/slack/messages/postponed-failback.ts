import { isWriterMove } from '../../data/kinds.ts';
import type { Operation } from '../../operation/operation.ts';
import { canFailbackWait } from '../../steps/diagnosis/waiting-failback.ts';

/** Returns whether a non-urgent failback ended without its final approval, and so counts as postponed. */
export function isPostponedFailback(operation: Operation): boolean {
  const { outcome, replacedBy } = operation.ended ?? {};
  const isUnapproved = outcome === 'expired' || outcome === 'declined' || outcome === 'aborted';
  return isUnapproved && replacedBy === undefined && canFailbackWait(operation);
}

/**
 * Returns a note, with a leading space, on what stays prepared after a postponed failback. Empty for any other
 * operation.
 */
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
