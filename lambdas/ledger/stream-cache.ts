import { createStreamNames, parseStream, type Stream } from '../../core/base/streams.ts';
import type { LedgerRecord } from '../../core/events/events.ts';
import { type LedgerTable, parseLedgerRecord } from './ledger-table.ts';

/**
 * The records already read from each stream. Streams are append-only and have no gaps, so only later sequence numbers
 * are read. If a consistent read finds the next number unused, the cached stream is complete.
 */
export type StreamCache = Map<Stream, readonly LedgerRecord[]>;

type StreamRecords = readonly LedgerRecord[];

/**
 * How many sequence numbers to read ahead per stream, which covers a few seconds of events. Each costs a read, and one
 * call takes 100 keys (https://docs.aws.amazon.com/amazondynamodb/latest/APIReference/API_BatchGetItem.html).
 */
const READ_AHEAD_COUNT = 2;
const MAX_BATCH_KEYS = 100;

/** Reads streams from the table, fetching only the records that are not cached. */
export interface StreamReader {
  read(stream: Stream): Promise<StreamRecords>;
  /**
   * Reads several streams. Cached streams with few new records share one DynamoDB call. An operation's votes include
   * all that its decisions have counted.
   */
  readAll(streams: readonly Stream[]): Promise<readonly StreamRecords[]>;
  /** Caches `records`, unless a concurrent read has cached more. Returns the longer of the two lists. */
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
    // Snapshot the cache first. A concurrent read may extend it, and this response covers only the requested positions.
    const cacheBeforeRead = new Map(streams.map((stream) => [stream, cache.get(stream) ?? []]));
    const positions = [...cacheBeforeRead].flatMap(([stream, records]) => {
      const firstUnreadSeq = getNextSeq(records);
      return Array.from({ length: READ_AHEAD_COUNT }, (_, offset) => ({ stream, seq: firstUnreadSeq + offset }));
    });
    const { items, unprocessedStreams } = await table.readAt(positions);
    const completeStreams = new Map<Stream, StreamRecords>();
    for (const [stream, knownRecords] of cacheBeforeRead) {
      const records = [...knownRecords];
      const streamItems = items.filter((item) => item['stream']?.S === stream);
      // BatchGetItem is not atomic, so ignore a record that follows a gap. The next read finds both records.
      for (const item of streamItems.toSorted((a, b) => Number(a['seq']?.N) - Number(b['seq']?.N))) {
        if (Number(item['seq']?.N) === getNextSeq(records)) records.push(parseLedgerRecord(stream, item));
      }
      const longestRecords = remember(stream, records);
      if (records.length < knownRecords.length + READ_AHEAD_COUNT && !unprocessedStreams.has(stream))
        completeStreams.set(stream, longestRecords);
    }
    return completeStreams;
  };

  const readAll = async (streams: readonly Stream[]): Promise<readonly StreamRecords[]> => {
    const cachedStreams = streams.filter((stream) => cache.has(stream)).slice(0, MAX_BATCH_KEYS / READ_AHEAD_COUNT);
    const pendingTails = cachedStreams.length < 2 ? undefined : readTails(cachedStreams);
    const readWithTails = async (stream: Stream): Promise<StreamRecords> =>
      (cachedStreams.includes(stream) ? (await pendingTails)?.get(stream) : undefined) ?? read(stream);
    const found = new Map(await Promise.all(streams.map(async (one) => [one, await readWithTails(one)] as const)));

    // The streams are not read at one instant. A decision without its last vote would look like a forged one.
    return Promise.all(streams.map((one) => (lacksCountedVotes(one, found) ? read(one) : (found.get(one) ?? []))));
  };

  return { read, readAll, remember };
}

const getNextSeq = (records: StreamRecords): number => (records.at(-1)?.event.seq ?? 0) + 1;

/** Returns whether `stream` has an operation's votes, and ends before a vote that one of its decisions counted. */
function lacksCountedVotes(stream: Stream, found: StreamCache): boolean {
  const parsed = parseStream(stream);
  if (parsed?.kind !== 'vote') return false;

  const nextSeq = getNextSeq(found.get(stream) ?? []);
  const operationRecords = found.get(createStreamNames(parsed.region).op(parsed.name)) ?? [];
  return operationRecords.some(
    ({ event }) => event.type === 'approval-decided' && (event.data.votes?.seq ?? 0) >= nextSeq,
  );
}
