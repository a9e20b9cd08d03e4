import type { RescueSnapshot } from '../events/report.ts';
import { findIntentHolder } from '../operation/intent.ts';
import type { Operation } from '../operation/operation.ts';
import { findRescueSnapshot } from '../steps/report/rescue.ts';

/** The task to recover the rows that a failover lost, from Aurora's snapshot of them. */
export interface SnapshotFollowUp extends RescueSnapshot {
  readonly kind: 'snapshot';
}

/** Aurora's snapshot expires with the backup retention, after at most 35 days. Its region gets a week to return. */
const UNCOPIED_SHOWN_MS = (35 + 7) * 86_400_000;

/** Returns when a snapshot leaves the list, once the application has moved again. Muster's copy never expires. */
export const findSnapshotListedUntil_ms = ({ snapshot }: RescueSnapshot, endedAt: string): number | undefined =>
  snapshot === null ? Date.parse(endedAt) + UNCOPIED_SHOWN_MS : undefined;

/**
 * Lists the rescue snapshots of ended operations at the time `now`. Also reads the reports of failbacks, because the
 * promote that caused a snapshot may not be in `newestFirst`. Pure.
 */
export function listSnapshotFollowUps(newestFirst: readonly Operation[], now?: string): readonly SnapshotFollowUp[] {
  const hasExpired = (rescue: RescueSnapshot, { ended }: Operation): boolean =>
    now !== undefined &&
    ended !== undefined &&
    Date.parse(now) > (findSnapshotListedUntil_ms(rescue, ended.at) ?? Number.POSITIVE_INFINITY);

  const reportedSnapshots = newestFirst.flatMap((operation) => {
    const rescue = operation.ended?.report?.rescue;
    return rescue && !hasExpired(rescue, operation) ? [rescue] : [];
  });
  const ownSnapshots = newestFirst.flatMap((operation) => {
    const copyId = reportedSnapshots.find((reported) => reported.operation === operation.id)?.snapshot ?? null;
    const rescue = findRescueSnapshot(operation, copyId);
    return rescue && (!hasExpired(rescue, operation) || operation === findIntentHolder(newestFirst)) ? [rescue] : [];
  });
  const olderSnapshots = reportedSnapshots.filter(({ operation }) => newestFirst.every(({ id }) => id !== operation));
  return [...ownSnapshots, ...olderSnapshots].map((rescue) => ({ kind: 'snapshot', ...rescue }));
}
