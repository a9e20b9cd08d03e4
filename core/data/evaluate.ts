import type { StoreObserved } from '../aws/stores.ts';
import type { StoreConfig } from '../base/config/data.ts';
import { getStoreName } from '../base/config/data-rules.ts';
import type { Observed } from '../base/observed.ts';
import { assertNever } from '../base/refusals.ts';
import * as table from './dynamodb-table/table.ts';
import * as bucket from './s3-bucket/bucket.ts';
import {
  type CopyFault,
  createUnboundedLoss,
  createUnmeasuredLoss,
  findStoreCopyFaults,
  type ReplicationDirection,
  type ReplicationVerdict,
  type StoreCopyFaults,
  type StoreLoss,
  type StoreMove,
} from './store.ts';

/** Returns whether a store's replication keeps up. With `mustBeComplete`, a bucket must also have no pending objects. */
export function evaluateStoreReplication(
  store: StoreObserved,
  direction: ReplicationDirection,
  mustBeComplete = false,
): ReplicationVerdict {
  switch (store.kind) {
    case 'dynamodb-table':
      return table.evaluateTableReplication(store, direction);
    case 's3-bucket':
      return bucket.evaluateBucketReplication(store, direction, mustBeComplete);
    default:
      return assertNever(store);
  }
}

/**
 * Estimates each store's data loss in a move. An unreadable store is reported as not measured. `earlierFaults` supplies
 * the known replication faults of a region that no longer responds.
 */
export const estimateStoreLosses = (
  stores: readonly StoreConfig[],
  observations: readonly Observed<StoreObserved>[] | undefined,
  move: StoreMove,
  earlierFaults?: readonly StoreCopyFaults[],
): readonly StoreLoss[] =>
  stores.map((store, index): StoreLoss => {
    const observed = observations?.[index];
    const storeKey = { kind: store.kind, name: getStoreName(store) };
    const faults = findStoreCopyFaults(earlierFaults, storeKey);
    if (observed?.known === true) return { ...storeKey, ...estimateStoreLoss(observed.value, move, faults) };
    return {
      ...storeKey,
      ...(faults.length > 0
        ? createUnboundedLoss(faults)
        : createUnmeasuredLoss(observed?.why ?? 'Muster did not read it')),
    };
  });

function estimateStoreLoss(store: StoreObserved, move: StoreMove, earlierFaults: readonly CopyFault[]) {
  switch (store.kind) {
    case 'dynamodb-table':
      return table.estimateTableLoss(store, move);
    case 's3-bucket':
      return bucket.estimateBucketLoss(store, move, earlierFaults);
    default:
      return assertNever(store);
  }
}
