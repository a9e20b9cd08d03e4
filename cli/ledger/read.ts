import { type AttributeValue, DynamoDBClient, QueryCommand, ScanCommand } from '@aws-sdk/client-dynamodb';
import { KMSClient } from '@aws-sdk/client-kms';
import type { LedgerItem } from '../../core/engine/audit.ts';
import type { LedgerRecord } from '../../core/engine/ledger.ts';
import { verifyMac } from '../../lambdas/engine/macs.ts';
import { createCliClientConfig } from '../aws-account.ts';
import { type DeploymentTarget, getDeployedNames } from '../doctor/deployment-target.ts';

/** The ledger, read with the caller's own credentials. */
export interface LedgerReader {
  /** Returns the names of all streams that have at least one item in the table. */
  listStreams(): Promise<readonly string[]>;
  /** All items of a stream, in order; a consistent read. */
  readItems(stream: string): Promise<readonly LedgerItem[]>;
  /** Yields the items since `sinceTime` (UTC, ISO 8601) in batches. Each stream's items are consecutive and in order. */
  readItemsSince(sinceTime: string): AsyncIterable<readonly LedgerItem[]>;
  /** Verifies a record's MAC with KMS. Throws if the KMS call fails. */
  hasValidMac(record: LedgerRecord): Promise<boolean>;
  /** Destroys the SDK clients, whose idle connections would otherwise stay open for seconds. */
  close(): void;
}

type AttributeMap = Record<string, AttributeValue>;

export function createLedgerReader({ prefix, region }: Pick<DeploymentTarget, 'prefix' | 'region'>): LedgerReader {
  const { table, macKeyAlias } = getDeployedNames(prefix);
  const dynamodb = new DynamoDBClient(createCliClientConfig(region));
  const kms = new KMSClient(createCliClientConfig(region));
  const commonInput = { TableName: table, ConsistentRead: true, ExpressionAttributeNames: { '#stream': 'stream' } };
  return {
    listStreams: async () => {
      const items = await readAllPages((cursor) =>
        dynamodb.send(new ScanCommand({ ...commonInput, ProjectionExpression: '#stream', ...cursor })),
      );
      return [...new Set(items.map((item) => item['stream']?.S ?? ''))].toSorted();
    },
    readItems: async (stream) => {
      const query = { KeyConditionExpression: '#stream = :s', ExpressionAttributeValues: { ':s': { S: stream } } };
      const items = await readAllPages((cursor) =>
        dynamodb.send(new QueryCommand({ ...commonInput, ...query, ...cursor })),
      );
      return items.map(toLedgerItem);
    },
    readItemsSince: async function* (sinceTime) {
      const sinceFilter = {
        FilterExpression: '#at >= :at',
        ExpressionAttributeNames: { '#at': 'at' },
        ExpressionAttributeValues: { ':at': { S: sinceTime } },
      };
      let cursor: AttributeMap | undefined;
      do {
        const page = await dynamodb.send(
          new ScanCommand({
            ...commonInput,
            ...sinceFilter,
            ...(cursor === undefined ? {} : { ExclusiveStartKey: cursor }),
          }),
        );
        yield (page.Items ?? []).map(toLedgerItem);
        cursor = page.LastEvaluatedKey;
      } while (cursor !== undefined);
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

async function readAllPages(
  readPage: (cursor: { ExclusiveStartKey?: AttributeMap }) => Promise<{
    readonly Items?: AttributeMap[] | undefined;
    readonly LastEvaluatedKey?: AttributeMap | undefined;
  }>,
): Promise<readonly AttributeMap[]> {
  const items: AttributeMap[] = [];
  let nextKey: AttributeMap | undefined;
  do {
    const page = await readPage(nextKey === undefined ? {} : { ExclusiveStartKey: nextKey });
    items.push(...(page.Items ?? []));
    nextKey = page.LastEvaluatedKey;
  } while (nextKey !== undefined);
  return items;
}
