import type { Stream } from '../../core/base/streams.ts';
import type { LedgerRecord } from '../../core/engine/ledger.ts';
import { type LedgerTable, parseLedgerRecord } from './ledger-table.ts';

/**
 * The records of each stream that were already read. Streams only grow and have no gaps, so only the places after them
 * are read. An empty next place proves, with a consistent read, that the stream is complete.
 */
export type StreamCache = Map<Stream, readonly LedgerRecord[]>;

type StreamRecords = readonly LedgerRecord[];

/**
 * Number of next places to read at once, which covers the events of some seconds. Each place costs a read, and one call
 * takes 100 (https://docs.aws.amazon.com/amazondynamodb/latest/APIReference/API_BatchGetItem.html).
 */
const READ_AHEAD_COUNT = 2;
const MAX_BATCH_KEYS = 100;

/** Reads streams from the table, and from what is known of them. */
export interface StreamReader {
  read(stream: Stream): Promise<StreamRecords>;
  /** One call to DynamoDB is enough for all known streams with little news. */
  readAll(streams: readonly Stream[]): Promise<readonly StreamRecords[]>;
  /** Returns the longer one of these records and the known ones, and keeps it. Two reads may run at the same time. */
  remember(stream: Stream, records: StreamRecords): StreamRecords;
}

export function createStreamReader(table: LedgerTable, cache: StreamCache): StreamReader {
  const remember = (stream: Stream, records: StreamRecords): StreamRecords => {
    const cached = cache.get(stream);
    if (cached !== undefined && cached.length >= records.length) return cached;
    cache.set(stream, records);
    return records;
  };

  const read = async (stream: Stream): Promise<StreamRecords> => {
    const cached = cache.get(stream) ?? [];
    return remember(stream, [...cached, ...(await table.readFrom({ stream, seq: getNextSeq(cached) }))]);
  };

  /** Returns the known streams with their new records. Leaves out a stream if DynamoDB did not return all of it. */
  const readTails = async (streams: readonly Stream[]): Promise<StreamCache> => {
    // Another read may fill the cache meanwhile. The answer says nothing about the places after those records.
    const cacheBeforeRead = new Map(streams.map((stream) => [stream, cache.get(stream) ?? []]));
    const positions = [...cacheBeforeRead].flatMap(([stream, records]) => {
      const firstUnreadSeq = getNextSeq(records);
      return Array.from({ length: READ_AHEAD_COUNT }, (_, offset) => ({ stream, seq: firstUnreadSeq + offset }));
    });
    const { items, unreadStreams } = await table.readAt(positions);
    const completeStreams = new Map<Stream, StreamRecords>();
    for (const [stream, knownRecords] of cacheBeforeRead) {
      const records = [...knownRecords];
      const streamItems = items.filter((item) => item['stream']?.S === stream);
      // DynamoDB does not read the places at one instant. A record behind an empty place came later, and the next read
      // finds it.
      for (const item of streamItems.toSorted((a, b) => Number(a['seq']?.N) - Number(b['seq']?.N))) {
        if (Number(item['seq']?.N) === getNextSeq(records)) records.push(parseLedgerRecord(stream, item));
      }
      const longestRecords = remember(stream, records);
      if (records.length < knownRecords.length + READ_AHEAD_COUNT && !unreadStreams.has(stream))
        completeStreams.set(stream, longestRecords);
    }
    return completeStreams;
  };

  const readAll = async (streams: readonly Stream[]): Promise<readonly StreamRecords[]> => {
    const cachedStreams = streams.filter((stream) => cache.has(stream)).slice(0, MAX_BATCH_KEYS / READ_AHEAD_COUNT);
    const pendingTails = cachedStreams.length < 2 ? undefined : readTails(cachedStreams);
    return Promise.all(
      streams.map(async (stream) =>
        cachedStreams.includes(stream) ? ((await pendingTails)?.get(stream) ?? read(stream)) : read(stream),
      ),
    );
  };

  return { read, readAll, remember };
}

const getNextSeq = (records: StreamRecords): number => (records.at(-1)?.event.seq ?? 0) + 1;
