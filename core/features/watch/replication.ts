import { REPLICATION_CHECK_INTERVAL_MINUTES } from '../../data/recent-lag.ts';
import type { LedgerEvent } from '../../engine/ledger.ts';

/** A database or a store whose copy in the standby does not follow. */
export interface LaggingReplica {
  /** `table carts`. */
  readonly what: string;
  readonly says: string;
  readonly fix: string;
  /** A long command that the fix refers to. */
  readonly command?: string;
  /** It has caught up since the read before, and fell behind again. Left out before version 4 of the ledger. */
  readonly isNew?: true;
}

/** In a stream of their own beside an application's watch#, because they say nothing of its users. */
interface ReplicationEvents {
  /** Written when the list changes. */
  'copies-read': { readonly behind: readonly LaggingReplica[] };
  /** The one message in the channel. With `isOver`, it says that the standby follows again. */
  'copies-told': {
    readonly channel: string;
    readonly ts: string;
    readonly isOver: boolean;
    /** The `what` of each copy that it names. Left out before version 4 of the ledger. */
    readonly shown?: readonly string[];
  };
}

declare module '../../engine/ledger.ts' {
  interface EventData extends ReplicationEvents {}
}

/** Enough for the newest list and the newest message. */
export const REPLICATION_HISTORY_LENGTH = 10;

export interface ReplicationUpdate {
  readonly isLaggingListChanged: boolean;
  /** Post a message, or edit the one that people have. Undefined if people know everything. */
  readonly notification:
    | { readonly laggingReplicas: readonly LaggingReplica[]; readonly messageToEdit?: ReplicationEvents['copies-told'] }
    | undefined;
}

/** Returns what people were told is behind. It stays so until a read shows otherwise. */
export function listReportedLaggingReplicas(history: readonly LedgerEvent[]): readonly LaggingReplica[] {
  const lastRead = history.findLast((event) => event.type === 'copies-read');
  const lastMessage = history.findLast((event) => event.type === 'copies-told');
  return lastMessage?.type === 'copies-told' && !lastMessage.data.isOver && lastRead?.type === 'copies-read'
    ? lastRead.data.behind
    : [];
}

/** An older read says nothing of this fault. The watch may not have run in between. */
const MAX_GAP_BETWEEN_READS_MS = 2.5 * REPLICATION_CHECK_INTERVAL_MINUTES * 60_000;

const joinNames = (replicas: readonly LaggingReplica[]): string => replicas.map(({ what }) => what).join('\n');

/** A message of an older version is taken to show the read before it. */
function joinShownNames(history: readonly LedgerEvent[], message: ReplicationEvents['copies-told']): string {
  if (message.shown !== undefined) return message.shown.join('\n');
  const messageIndex = history.findLastIndex(({ type }) => type === 'copies-told');
  return joinNames(history.slice(0, messageIndex).findLast((event) => event.type === 'copies-read')?.data.behind ?? []);
}

/**
 * Returns what is new in a read. A copy counts as behind only in the second read in a row, because a peak is over by
 * then. A second peak is a first read again. People get one message, which is edited. Pure.
 */
export function findReplicationUpdate(
  history: readonly LedgerEvent[],
  laggingReplicas: readonly LaggingReplica[],
  now_ms: number,
): ReplicationUpdate {
  const lastRead = history.findLast((event) => event.type === 'copies-read');
  const lastMessage = history.findLast((event) => event.type === 'copies-told');
  const openMessage = lastMessage?.type === 'copies-told' && !lastMessage.data.isOver ? lastMessage.data : undefined;
  const isLastReadRelevant =
    openMessage !== undefined || now_ms - Date.parse(lastRead?.at ?? '') < MAX_GAP_BETWEEN_READS_MS;
  const lastReadReplicas = lastRead?.type === 'copies-read' && isLastReadRelevant ? lastRead.data.behind : [];
  const previouslyLagging = lastReadReplicas.filter(
    ({ what }) =>
      openMessage !== undefined || !laggingReplicas.some((replica) => replica.what === what && replica.isNew),
  );
  const isLaggingListChanged = joinNames(previouslyLagging) !== joinNames(laggingReplicas);
  const confirmedLagging = laggingReplicas.filter((replica) =>
    previouslyLagging.some(({ what }) => what === replica.what),
  );
  if (openMessage !== undefined) {
    const shouldNotify =
      laggingReplicas.length === 0 ||
      (confirmedLagging.length > 0 && joinNames(confirmedLagging) !== joinShownNames(history, openMessage));
    return {
      isLaggingListChanged,
      notification: shouldNotify ? { laggingReplicas: confirmedLagging, messageToEdit: openMessage } : undefined,
    };
  }
  return {
    isLaggingListChanged,
    notification: confirmedLagging.length === 0 ? undefined : { laggingReplicas: confirmedLagging },
  };
}
