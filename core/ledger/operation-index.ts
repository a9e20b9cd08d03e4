import { INDEX_STREAM_SUFFIX } from '../base/streams.ts';
import { EVENT_VERSION } from '../events/events.ts';

/** The index leaves out this many of the newest operations. The reconciler may still have to finish or report their work. */
export const RECENT_OPERATION_COUNT = 5;

/**
 * Increment this version when the index must list more operations (core/reconciler/operation-index/). The reconciler then
 * rebuilds the index.
 */
const INDEX_RULES_VERSION = 2;

/**
 * Returns the index's stream name. It includes the versions, so that Muster never reads an index built under other
 * rules.
 */
export const getIndexStreamName = (application: string): string =>
  `${application}${INDEX_STREAM_SUFFIX}-${EVENT_VERSION}-${INDEX_RULES_VERSION}`;

export interface IndexEntry {
  readonly id: string;
  /** The operation's sequence number in the application's app# stream. */
  readonly seq: number;
  /**
   * Why the operation is listed: it made a permanent change (`lasting`), has work left (`open`), or is the `newest` of
   * its sort.
   */
  readonly reason: 'lasting' | 'open' | 'newest';
  readonly isSuccessfulPractice?: true;
}

/** A task that later moves do not end, such as the search for lost rows. */
export interface LastingTask {
  /** The kind and the operation that its dismissal names. */
  readonly kind: string;
  readonly operation: string;
  /** The move whose records show the task. A failback reports the snapshot of its promote. */
  readonly source: string;
  /** When the task leaves the list by itself. UTC, ISO 8601. */
  readonly until?: string;
}

/**
 * Lists the operations between `fromSeq` and `throughSeq` of the app# stream that are still relevant. The index holds
 * no operation state. Readers load the listed operations, and all operations outside that range.
 */
export interface OperationIndex {
  readonly fromSeq: number;
  readonly throughSeq: number;
  /** Newest first. */
  readonly entries: readonly IndexEntry[];
  /** The tasks that the moves up to `throughSeq`, and those of `recentMoves`, may have left. */
  readonly tasks?: readonly LastingTask[];
  /** The ids of the ended moves among the newest operations. */
  readonly recentMoves?: readonly string[];
}

export const EMPTY_INDEX: OperationIndex = { fromSeq: 1, throughSeq: 0, entries: [] };

declare module '../events/events.ts' {
  interface EventData {
    /** app#, in the stream of `getIndexStreamName`. The newest event is the whole index. */
    'operations-indexed': OperationIndex;
  }
}
