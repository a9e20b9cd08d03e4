import type { StoreConfig } from '../base/config/data.ts';

/** The direction of a copy: from the region that writes to the one that follows. */
export interface ReplicationDirection {
  readonly from: string;
  readonly to: string;
}

/** Whether a region has everything that another one wrote. If it is not certain, people read why and what to do. */
export type ReplicationVerdict =
  | { readonly follows: 'yes'; readonly says: string }
  | {
      readonly follows: 'no' | 'unknown';
      readonly says: string;
      readonly fix: string;
      /** Seconds of writes that it lacks at most. Left out if AWS did not measure them. */
      readonly maxLoss_s?: number;
    };

/** CloudWatch has a data point a minute, and shows it a minute or two later. */
export const METRIC_DELAY_S = 180;

/** A store's metrics are read for 30 minutes, and may soon have no point from before an older outage. */
const METRIC_WINDOW_MS = 25 * 60_000;

/** Returns whether a store's metrics reach back to an instant (UTC, ISO 8601). */
export const isWithinMetricWindow = (at: string, now_ms: number): boolean =>
  now_ms - Date.parse(at) <= METRIC_WINDOW_MS;

/** A move that leaves a region on purpose, or because it is lost. */
export interface StoreMove extends ReplicationDirection {
  readonly isForced: boolean;
  /** The source may have been lost before the oldest data point. */
  readonly mayOutagePredateMetrics?: boolean;
}

/** A reason why a copy lacks writes that AWS does not deliver later either. */
export interface CopyFault {
  /** No rule selects them, or copies those with a KMS key, or deletions. They are in an archive. Their copy failed. */
  readonly kind: 'unselected' | 'kms' | 'deletions' | 'archive' | 'failed';
  readonly says: string;
}

/** What was known of a store earlier. A lost region can no longer tell it. */
export type StoreCopyFaults = Pick<StoreLoss, 'kind' | 'name' | 'faults'>;

export const findStoreCopyFaults = (
  knownFaults: readonly StoreCopyFaults[] | undefined,
  { kind, name }: Pick<StoreLoss, 'kind' | 'name'>,
): readonly CopyFault[] => knownFaults?.find((entry) => entry.kind === kind && entry.name === name)?.faults ?? [];

/** What a move loses of one store, and how Muster knows that. */
export interface StoreLoss {
  readonly kind: StoreConfig['kind'];
  /** The table, or home's bucket. */
  readonly name: string;
  readonly loss: 'none' | 'up-to' | 'not-measured';
  /** Seconds of writes. Null if it was not measured. */
  readonly rpo_s: number | null;
  readonly how: string;
  /** Left out if none is known. */
  readonly faults?: readonly CopyFault[];
}

export type LossEstimate = Omit<StoreLoss, 'kind' | 'name'>;
export const createNoLoss = (how: string): LossEstimate => ({ loss: 'none', rpo_s: 0, how });
export const createBoundedLoss = (max_s: number, how: string): LossEstimate => ({
  loss: 'up-to',
  rpo_s: Math.ceil(max_s),
  how,
});
export const createUnmeasuredLoss = (how: string): LossEstimate => ({ loss: 'not-measured', rpo_s: null, how });

export const formatCopyFaults = (faults: readonly CopyFault[]): string => faults.map(({ says }) => says).join('; ');
/** No lag limits a loss with these causes. */
export const createUnboundedLoss = (faults: readonly CopyFault[]): LossEstimate => ({
  ...createUnmeasuredLoss(formatCopyFaults(faults)),
  faults,
});

/** Returns the loss of a planned move, which loses nothing if the region that takes over has everything. */
export function toPlannedMoveLoss(verdict: ReplicationVerdict): LossEstimate {
  if (verdict.follows === 'yes') return createNoLoss(verdict.says);
  return verdict.maxLoss_s === undefined
    ? createUnmeasuredLoss(verdict.says)
    : createBoundedLoss(verdict.maxLoss_s, verdict.says);
}
