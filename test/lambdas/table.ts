import type { Stream } from '../../core/base/streams.ts';
import type { LedgerRecord } from '../../core/events/events.ts';
import { clientError, type FakeAwsAnswer } from './aws.ts';
import type { MemoryLedger } from './memory-ledger.ts';

interface Asked {
  readonly ExpressionAttributeValues: {
    readonly ':stream': { readonly S: Stream };
    readonly ':next'?: { readonly N: string };
  };
  readonly ScanIndexForward?: boolean;
  readonly Limit?: number;
}

interface Keyed {
  readonly RequestItems: Readonly<
    Record<string, { readonly Keys: readonly { stream: { S: Stream }; seq: { N: string } }[] }>
  >;
}

const itemOf = ({ event, body, mac }: LedgerRecord) => ({
  stream: { S: event.stream },
  seq: { N: String(event.seq) },
  body: { S: body },
  mac: { S: mac },
});

/** The ledger in memory as DynamoDB and KMS answer for it, for a function that makes its own: what is written is in both. */
export const tableOf = ({ streams }: MemoryLedger): Readonly<Record<string, FakeAwsAnswer>> => ({
  Query: ({ ExpressionAttributeValues, ScanIndexForward, Limit }: Asked) => {
    const next = Number(ExpressionAttributeValues[':next']?.N ?? 1);
    const known = streams.get(ExpressionAttributeValues[':stream'].S) ?? [];
    const all = known.filter(({ event }) => event.seq >= next).map(itemOf);
    return { Items: (ScanIndexForward === false ? all.toReversed() : all).slice(0, Limit) };
  },
  BatchGetItem: ({ RequestItems }: Keyed) => ({
    Responses: Object.fromEntries(
      Object.entries(RequestItems).map(([table, { Keys }]) => [
        table,
        Keys.flatMap(({ stream, seq }) =>
          (streams.get(stream.S) ?? []).filter(({ event }) => event.seq === Number(seq.N)).map(itemOf),
        ),
      ]),
    ),
  }),
  GenerateMac: { Mac: Buffer.from('mac') },
  PutItem: ({
    Item: { stream, body, mac },
  }: {
    Item: Record<'body' | 'mac', { S: string }> & { stream: { S: Stream } };
  }) => {
    const record = { event: JSON.parse(body.S) as LedgerRecord['event'], body: body.S, mac: mac.S };
    const before = streams.get(stream.S) ?? [];
    const winner = before.find(({ event }) => event.seq === record.event.seq);
    if (winner !== undefined)
      return Object.assign(clientError('ConditionalCheckFailedException'), { Item: itemOf(winner) });
    streams.set(stream.S, [...before, record]);
    return {};
  },
});
