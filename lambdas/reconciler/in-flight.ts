import type { Operation } from '../../core/engine/operation.ts';
import { findInFlightCountToRecord } from '../../core/engine/pace.ts';
import type { MinutelyRunDependencies, RecentOperations } from '../engine/recent-operations.ts';

/** Returns whether an operation is requested and still runs. Then it calls AWS about what it waits for. Pure. */
export const isInFlight = (operation: Operation | undefined): operation is Operation =>
  operation?.request.requestedAt !== undefined && operation.ended === undefined;

/**
 * Operations share the API rates of one account. So the reconciler tells each how many there are, whenever that number
 * changes.
 */
export async function recordInFlightCount(
  { operations }: RecentOperations,
  { ledger, inFlightCount }: MinutelyRunDependencies,
): Promise<void> {
  const [newest] = operations;
  if (!isInFlight(newest)) return;
  const count = findInFlightCountToRecord(newest.inFlight, inFlightCount);
  if (count === undefined) return;
  await ledger.append(ledger.op(newest.id), (records) =>
    records.some((record) => record.event.type === 'operation-ended')
      ? undefined
      : { type: 'operations-counted', by: 'muster:reconciler', data: { inFlight: count } },
  );
}
