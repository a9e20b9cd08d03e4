import type { Operation } from '../../core/operation/operation.ts';
import { findInFlightCountToRecord } from '../../core/runner/pace.ts';
import type { MinutelyRunDependencies, RecentOperations } from '../ledger/recent-operations.ts';

/** Returns whether an operation was requested and has not ended, which means that it polls AWS. Pure. */
export const isInFlight = (operation: Operation | undefined): operation is Operation =>
  operation?.request.requestedAt !== undefined && operation.ended === undefined;

/**
 * Records in a running operation how many operations are in flight, whenever that changes. They share one account's API
 * rate limits, and poll more slowly to fit.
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
