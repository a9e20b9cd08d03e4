import { findStuckReason } from '../../core/reconciler/stuck.ts';
import { emitMetric } from '../base/metric.ts';
import type { RecentOperations, ReconcilerDependencies } from '../engine/recent-operations.ts';

/** Counts a stuck operation every minute. An alarm watches the count, because people may not be looking at Slack. */
export async function emitStuckOperationMetric(
  { recent }: RecentOperations,
  deps: ReconcilerDependencies,
): Promise<void> {
  const [newest] = recent;
  // The ledger is read again only if it matters what Slack shows.
  if (newest === undefined || findStuckReason(newest, deps.now_ms, 0) === undefined) return;
  const why =
    findStuckReason(newest, deps.now_ms) ??
    findStuckReason(newest, deps.now_ms, await findOldestUnposted_ms(newest.id, deps));
  if (why !== undefined) emitMetric(deps.environment.prefix, 'OperationStuck', 1, { operation: newest.id, why });
}

/** Returns the time of the oldest event that Slack does not show, or undefined if it shows all. */
async function findOldestUnposted_ms(id: string, { ledger }: ReconcilerDependencies): Promise<number | undefined> {
  const [operationRecords = [], viewStreamRecords = []] = await ledger.readAll([ledger.op(id), ledger.view(id)]);
  const cursor = viewStreamRecords.findLast(({ event }) => event.type === 'thread-told')?.event;
  const opSeq = cursor?.type === 'thread-told' ? cursor.data.opSeq : 0;
  const oldest = operationRecords.find(({ event }) => event.seq > opSeq);
  return oldest && Date.parse(oldest.event.at);
}
