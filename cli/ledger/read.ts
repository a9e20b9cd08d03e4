import { type AttributeValue, DynamoDBClient, QueryCommand, ScanCommand } from '@aws-sdk/client-dynamodb';
import { KMSClient } from '@aws-sdk/client-kms';
import { LEDGER_TABLE_NAME, MAC_KEY_ALIAS } from '../../core/base/names.ts';
import type { LedgerRecord } from '../../core/events/events.ts';
import type { LedgerItem } from '../../core/ledger/audit.ts';
import { verifyMac } from '../../lambdas/ledger/macs.ts';
import { createCliClientConfig } from '../aws-account.ts';

/** The ledger, read with the caller's own credentials. */
export interface LedgerReader {
  /** Returns the names of all streams that have at least one item in the table. */
  listStreams(onPage: (itemCount: number) => void): Promise<readonly string[]>;
  /** Yields all items of a stream in order, a page at a time, with consistent reads. */
  readItems(stream: string): AsyncIterable<readonly LedgerItem[]>;
  /** Yields a stream's items from the newest back. DynamoDB reads only the pages that the caller takes. */
  readNewestFirst(stream: string, pageSize: number): AsyncIterable<readonly LedgerItem[]>;
  /** Yields the items since `sinceTime` (UTC, ISO 8601) in batches. Each stream's items are consecutive and in order. */
  readItemsSince(sinceTime: string): AsyncIterable<readonly LedgerItem[]>;
  /** Verifies a record's MAC with KMS. Throws if the KMS call fails. */
  hasValidMac(record: LedgerRecord): Promise<boolean>;
  /** Destroys the SDK clients, whose idle connections would otherwise stay open for seconds. */
  close(): void;
}

type AttributeMap = Record<string, AttributeValue>;

export function createLedgerReader(region: string): LedgerReader {
  const macKeyAlias = `alias/${MAC_KEY_ALIAS}`;
  const dynamodb = new DynamoDBClient(createCliClientConfig(region));
  const kms = new KMSClient(createCliClientConfig(region));
  const commonInput = {
    TableName: LEDGER_TABLE_NAME,
    ConsistentRead: true,
    ExpressionAttributeNames: { '#stream': 'stream' },
  };
  const queryStream = (stream: string, order: { ScanIndexForward?: boolean; Limit?: number } = {}) => {
    const query = {
      KeyConditionExpression: '#stream = :stream',
      ExpressionAttributeValues: { ':stream': { S: stream } },
    };
    return readPages((cursor) => dynamodb.send(new QueryCommand({ ...commonInput, ...query, ...order, ...cursor })));
  };

  return {
    listStreams: async (onPage) => {
      const names = new Set<string>();
      const input = { ...commonInput, ProjectionExpression: '#stream' };
      for await (const items of readPages((cursor) => dynamodb.send(new ScanCommand({ ...input, ...cursor })))) {
        for (const { stream } of items) names.add(stream);
        onPage(items.length);
      }
      return [...names].toSorted();
    },
    readItems: (stream) => queryStream(stream),
    readNewestFirst: (stream, pageSize) => queryStream(stream, { ScanIndexForward: false, Limit: pageSize }),
    readItemsSince: (sinceTime) => {
      const sinceFilter = {
        FilterExpression: '#at >= :at',
        ExpressionAttributeNames: { '#at': 'at' },
        ExpressionAttributeValues: { ':at': { S: sinceTime } },
      };
      return readPages((cursor) => dynamodb.send(new ScanCommand({ ...commonInput, ...sinceFilter, ...cursor })));
    },
    hasValidMac: (record) => verifyMac(kms, macKeyAlias, record),
    close: () => {
      dynamodb.destroy();
      kms.destroy();
    },
  };
}

const toLedgerItem = ({ stream, seq, id, type, at, body, mac }: AttributeMap): LedgerItem => ({
  stream: stream?.S ?? '',
  seq: Number(seq?.N ?? Number.NaN),
  id: id?.S,
  type: type?.S,
  at: at?.S,
  body: body?.S,
  mac: mac?.S,
});

async function* readPages(
  readPage: (cursor: { ExclusiveStartKey?: AttributeMap }) => Promise<{
    readonly Items?: AttributeMap[] | undefined;
    readonly LastEvaluatedKey?: AttributeMap | undefined;
  }>,
): AsyncGenerator<readonly LedgerItem[]> {
  let nextKey: AttributeMap | undefined;
  do {
    const page = await readPage(nextKey === undefined ? {} : { ExclusiveStartKey: nextKey });
    yield (page.Items ?? []).map(toLedgerItem);
    nextKey = page.LastEvaluatedKey;
  } while (nextKey !== undefined);
}
