import type { DynamoDBRecord } from 'aws-lambda';
import type { EventData, EventType, LedgerEvent } from '../../../core/events/events.ts';
import { STANDBY } from '../shop.ts';
import { appendLog, repeat, serialize } from '../support.ts';
import type { Front } from './front.ts';
import { callMoto } from './moto.ts';

/** Everything that was written to the ledger's table, from its stream in moto. */
export interface LedgerStream {
  readonly records: readonly DynamoDBRecord[];
  /** Returns the data of an operation's events of one type, oldest first. */
  list<T extends EventType>(operation: string, type: T): readonly EventData[T][];
  /** Resolves when all earlier writes are read. */
  refresh(): Promise<void>;
}

async function callStreams<Output>(action: string, input: object): Promise<Output> {
  const headers = {
    'x-amz-target': `DynamoDBStreams_20120810.${action}`,
    'content-type': 'application/x-amz-json-1.0',
  };
  return JSON.parse(await callMoto('dynamodb', JSON.stringify(input), headers)) as Output;
}

interface Position {
  readonly StreamArn: string;
  readonly ShardIterator: string;
}

/** Returns the beginning of the table's stream, or undefined while there is no table. */
async function openStream(): Promise<Position | undefined> {
  const { Streams } = await callStreams<{ Streams: { StreamArn: string }[] }>('ListStreams', {});
  const StreamArn = Streams[0]?.StreamArn;
  if (StreamArn === undefined) return undefined;
  type Described = { StreamDescription: { Shards: [{ ShardId: string }] } };
  const [{ ShardId }] = (await callStreams<Described>('DescribeStream', { StreamArn })).StreamDescription.Shards;
  const start = { StreamArn, ShardId, ShardIteratorType: 'TRIM_HORIZON' };
  const { ShardIterator } = await callStreams<{ ShardIterator: string }>('GetShardIterator', start);
  return { StreamArn, ShardIterator };
}

export function followLedger({ calls }: Front): LedgerStream {
  let position: Position | undefined;
  const records: DynamoDBRecord[] = [];
  const events: LedgerEvent[] = [];
  const refresh = serialize(async () => {
    position ??= await openStream();
    if (position === undefined) return;
    const { StreamArn, ShardIterator } = position;
    type Page = { Records: DynamoDBRecord[]; NextShardIterator: string };
    const { Records, NextShardIterator } = await callStreams<Page>('GetRecords', { ShardIterator });
    position = { StreamArn, ShardIterator: NextShardIterator };
    for (const record of Records) {
      records.push({ ...record, awsRegion: STANDBY, eventSourceARN: StreamArn });
      const body = record.dynamodb?.NewImage?.['body']?.S;
      if (body === undefined) continue;
      const event = JSON.parse(body) as LedgerEvent;
      events.push(event);
      appendLog('ledger', event);
    }
  });
  calls.on('answered', ({ service, action }) => service === 'dynamodb' && /Put|Write/.test(action) && refresh());
  void repeat(5000, refresh);

  const list = <T extends EventType>(operation: string, type: T): readonly EventData[T][] =>
    events
      .filter((event) => event.type === type && event.stream.endsWith(`#${operation}`))
      .map(({ data }) => data as EventData[T]);
  return { records, list, refresh };
}
