import { randomUUID } from 'node:crypto';
import { KMSClient } from '@aws-sdk/client-kms';
import {
  createStreamNames,
  growsWithTime,
  hasLiveSeqs,
  type Stream,
  type StreamNames,
} from '../../core/base/streams.ts';
import { type LedgerRecord, type NewEvent, toEvents } from '../../core/events/events.ts';
import { createNextEvent, serializeEvent } from '../../core/ledger/chain.ts';
import { listLiveSeqs } from '../../core/ledger/live-events.ts';
import { findNewerVersionProblem } from '../../core/ledger/newer-version.ts';
import { foldOperation, type Operation } from '../../core/operation/operation.ts';
import { cachePerRegion, createClientConfig, STANDARD_RETRY } from '../base/clients.ts';
import type { Environment } from '../base/environment.ts';
import { sleep } from '../base/wait-budget.ts';
import { foldUnlessUnchanged } from './fold-cache.ts';
import { createLedgerTable, parseLedgerRecord } from './ledger-table.ts';
import { signEventBody, verifyMac } from './macs.ts';
import { createStreamReader, type StreamCache } from './stream-cache.ts';

/** The ledger as this region writes it. `op`, `vote`, `view` and `app` name its streams. */
export interface Ledger extends StreamNames {
  /** All records of a stream, in order; a consistent read. */
  read(stream: Stream): Promise<readonly LedgerRecord[]>;
  /**
   * Reads several streams. Cached streams with few new records share one DynamoDB call. Rejects if a stream has an
   * event of a newer version, unless `versionMode` allows it (core/ledger/newer-version.ts).
   */
  readAll(streams: readonly Stream[], versionMode?: 'newer-too'): Promise<readonly (readonly LedgerRecord[])[]>;
  /**
   * Returns a stream's newest `count` records, oldest first, with a consistent read. With `beforeSeq`, only records
   * with a lower sequence number. `versionMode` works as in `readAll`.
   */
  readNewest(
    stream: Stream,
    count: number,
    beforeSeq?: number,
    versionMode?: 'newer-too',
  ): Promise<readonly LedgerRecord[]>;
  /** Returns whether this record was signed with the ledger's key. Throws if KMS does not answer. */
  hasValidMac(record: LedgerRecord): Promise<boolean>;
  /** Signs a text that is no event, and stores nothing. Throws if KMS fails, as `append` then would. */
  testSigning(): Promise<void>;
  /**
   * Appends the event that `decide` returns for the stream's current records, or nothing if it returns undefined. After
   * a write conflict, rereads the stream and calls `decide` again. Of a stream that grows for years, it reads and
   * returns only the end (`growsWithTime`). `readPart` replaces that read, and must include the newest record.
   */
  append(
    stream: Stream,
    decide: (records: readonly LedgerRecord[]) => NewEvent | undefined | Promise<NewEvent | undefined>,
    readPart?: () => Promise<readonly LedgerRecord[]>,
  ): Promise<{ readonly records: readonly LedgerRecord[]; readonly appended: LedgerRecord | undefined }>;
}

/** The longest backoff after a write conflict. It is short because a person may be waiting for the response. */
const MAX_BACKOFF_MS = 400;

/** Fifty concurrent votes need at most fifty attempts. More than twice that indicates a fault other than contention. */
const MAX_APPEND_ATTEMPTS = 120;

const getKmsClient = cachePerRegion((region, retryPolicy) => new KMSClient(createClientConfig(region, retryPolicy)));

/**
 * Creates the ledger's client. `cache` holds the streams that the caller's execution environment keeps between
 * invocations. By default there are none.
 */
export function createLedger(environment: Environment, cache: StreamCache = new Map()): Ledger {
  const kms = getKmsClient(environment.region, STANDARD_RETRY);
  const table = createLedgerTable(environment);
  const { remember, ...reader } = createStreamReader(table, cache);
  const read = async (stream: Stream): Promise<readonly LedgerRecord[]> =>
    requireSupportedVersion(await reader.read(stream));

  return {
    ...createStreamNames(environment.region),
    read,
    readAll: async (streams, versionMode) => {
      const recordsByStream = await reader.readAll(streams);
      return versionMode === undefined ? recordsByStream.map(requireSupportedVersion) : recordsByStream;
    },
    readNewest: async (stream, count, beforeSeq, versionMode) => {
      const records = await table.readNewest(stream, count, beforeSeq);
      return versionMode === undefined ? requireSupportedVersion(records) : records;
    },
    hasValidMac: (record) => verifyMac(kms, environment.macKeyId, record),
    testSigning: async () => void (await signEventBody(kms, environment.macKeyId, 'test')),

    append: async (stream, decide, readPart) => {
      const isLong = readPart !== undefined || growsWithTime(stream);
      const cacheRecords = (records: readonly LedgerRecord[]) => (isLong ? records : remember(stream, records));
      const readCurrent = async () =>
        isLong ? requireSupportedVersion(await (readPart?.() ?? table.readNewest(stream, 1))) : read(stream);

      let knownRecords = cache.get(stream);
      for (let attempt = 0; attempt < MAX_APPEND_ATTEMPTS; attempt += 1) {
        // Appending from cached records is safe, because the conditional write fails if they are stale. A decision not
        // to append has no such check, so it is confirmed with a fresh read.
        let records = requireSupportedVersion(knownRecords ?? (await readCurrent()));
        let newEvent = await decide(records);
        if (newEvent === undefined && knownRecords !== undefined) {
          records = await readCurrent();
          if (records.at(-1)?.event.seq !== knownRecords.at(-1)?.event.seq) newEvent = await decide(records);
        }
        if (newEvent === undefined) return { records, appended: undefined };

        const event = {
          ...createNextEvent(stream, records.at(-1), newEvent, randomUUID(), new Date().toISOString()),
          ...(hasLiveSeqs(stream) && { liveSeqs: listLiveSeqs(toEvents(records)) }),
        };
        const body = serializeEvent(event);
        const mac = await signEventBody(kms, environment.macKeyId, body);
        const newRecord = { event, body, mac };

        const winningItem = await table.putOrGetConflict(newRecord);
        if (winningItem === undefined) {
          return { records: cacheRecords([...records, newRecord]), appended: newRecord };
        }

        // After the first conflict, continue from the record that won. After further conflicts, read the stream to its
        // end, which is faster than conflicting with each new record in turn.
        const hasWinnerBody = attempt === 0 && winningItem['body'] !== undefined;
        knownRecords = hasWinnerBody ? cacheRecords([...records, parseLedgerRecord(stream, winningItem)]) : undefined;
        // Back off with jitter. Otherwise all conflicting writers would retry at once, and all but one would fail
        // again.
        await sleep(Math.random() * Math.min(MAX_BACKOFF_MS, 20 * 2 ** attempt));
      }

      throw new Error(
        `could not append to the ledger stream ${stream} after ${MAX_APPEND_ATTEMPTS} attempts: too many concurrent writers. Try again`,
      );
    },
  };
}

/** Throws if a record has a newer event version, because ignoring unknown events would produce a wrong state. */
function requireSupportedVersion(records: readonly LedgerRecord[]): readonly LedgerRecord[] {
  const versionProblem = findNewerVersionProblem(toEvents(records));
  if (versionProblem !== undefined) throw new Error(versionProblem);
  return records;
}

export async function loadOperation(ledger: Ledger, id: string): Promise<Operation | undefined> {
  const [operation] = await loadOperations(ledger, [id]);
  return operation;
}

/** Returns several operations in the order of `ids`. Undefined for an unknown id. */
export async function loadOperations(
  ledger: Ledger,
  ids: readonly string[],
): Promise<readonly (Operation | undefined)[]> {
  return (await tryLoadOperations(ledger, ids)).map((result) => {
    if (result instanceof Error) throw result;
    return result;
  });
}

/** Like `loadOperations`, but returns an Error in place of each operation that this version cannot read. */
export async function tryLoadOperations(
  ledger: Ledger,
  ids: readonly string[],
): Promise<readonly (Operation | undefined | Error)[]> {
  const streams = ids.flatMap((id) => [ledger.op(id), ledger.vote(id), ledger.abort(id)]);
  const recordsByStream = await ledger.readAll(streams, 'newer-too');
  return ids.map((id, index) => {
    const [events = [], votes = [], abortEvents = []] = recordsByStream.slice(3 * index, 3 * index + 3).map(toEvents);
    return foldUnlessUnchanged(id, events, votes, abortEvents);
  });
}

/** Returns an operation with the events for its report and Slack thread, or undefined for an unknown id. */
export async function loadOperationWithHistory(ledger: Ledger, id: string) {
  const [operationRecords = [], voteRecords, abortRecords] = await ledger.readAll([
    ledger.op(id),
    ledger.vote(id),
    ledger.abort(id),
  ]);
  const history = {
    events: toEvents(operationRecords),
    votes: toEvents(voteRecords),
    headMac: operationRecords.at(-1)?.mac ?? '',
  };
  const operation = foldOperation(id, history.events, history.votes, toEvents(abortRecords));
  return operation && { operation, history };
}
