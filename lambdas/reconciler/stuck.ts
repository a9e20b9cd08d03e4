import { findStuckReason } from '../../core/reconciler/stuck.ts';
import { emitMetric } from '../base/metric.ts';
import type { RecentOperations, ReconcilerDependencies } from '../ledger/recent-operations.ts';

/** Emits a metric every minute while an operation is stuck. It has an alarm, because people may not be looking at Slack. */
export async function emitStuckOperationMetric(
  { operations }: RecentOperations,
  deps: ReconcilerDependencies,
): Promise<void> {
  const [newest] = operations;
  // Assume the worst Slack delay first. If the operation is not stuck even then, skip the extra ledger read.
  if (newest === undefined || findStuckReason(newest, deps.now_ms, 0) === undefined) return;
  const why =
    findStuckReason(newest, deps.now_ms) ??
    findStuckReason(newest, deps.now_ms, await readOldestUnpostedAt_ms(newest.id, deps));
  if (why !== undefined) emitMetric('OperationStuck', 1, { operation: newest.id, why });
}

/** Returns the time of the oldest event that Slack does not show, or undefined if it shows all. */
async function readOldestUnpostedAt_ms(id: string, { ledger }: ReconcilerDependencies): Promise<number | undefined> {
  const [opRecords = [], viewRecords = []] = await ledger.readAll([ledger.op(id), ledger.view(id)]);
  const cursorEvent = viewRecords.findLast(({ event }) => event.type === 'thread-told')?.event;
  const opSeq = cursorEvent?.type === 'thread-told' ? cursorEvent.data.opSeq : 0;
  const oldest = opRecords.find(({ event }) => event.seq > opSeq);
  return oldest && Date.parse(oldest.event.at);
}
