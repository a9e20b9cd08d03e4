import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import type { LedgerRecord, NewEvent } from '../../../core/events/events.ts';
import { createNextEvent, serializeEvent } from '../../../core/ledger/chain.ts';
import { createLedger, loadOperation } from '../../../lambdas/ledger/ledger.ts';
import { buildPlanAndFacts, castVote, chainEvents, listRequestEvents, OPERATION_ID } from '../../core/fixture.ts';
import {
  answerInTurn,
  clientError,
  type FakeAwsAnswer,
  fakeAws,
  listInputs,
  serverError,
  timeoutError,
} from '../aws.ts';
import { ENVIRONMENT } from '../memory-ledger.ts';

afterEach(() => vi.restoreAllMocks());

/** Nothing is known of a stream before. */
let ledger = createLedger(ENVIRONMENT);
beforeEach(() => {
  ledger = createLedger(ENVIRONMENT);
});
const APP = ledger.lock('shop');
const started = (operation: string): NewEvent => ({
  type: 'operation-started',
  by: 'ana',
  data: { operation, by: 'ana' },
});
/** The lock's stream as it stands, and as DynamoDB has it. */
const records = chainEvents(
  APP,
  ['one', 'two', 'three'].map((id) => ({ event: started(id), at: '2026-11-20T23:14:00.000Z' })),
);
const item = ({ body, mac }: Pick<LedgerRecord, 'body' | 'mac'>) => ({ body: { S: body }, mac: { S: mac } });
const items = records.map(item);
const page = (Items: readonly object[], next?: number) => ({
  Items,
  ...(next === undefined ? {} : { LastEvaluatedKey: { stream: { S: APP }, seq: { N: String(next) } } }),
});
/** Answers a query as DynamoDB does, from the sequence number that the caller asks for. */
const from =
  (list: readonly object[]) =>
  ({ ExpressionAttributeValues }: { ExpressionAttributeValues: { ':next': { N: string } } }) =>
    page(list.slice(Number(ExpressionAttributeValues[':next'].N) - 1));
const seqs = (list: readonly LedgerRecord[]): number[] => list.map(({ event }) => event.seq);

describe('a ledger stream', () => {
  test('reads every page of a ledger stream with consistent reads', async () => {
    const calls = fakeAws({ Query: answerInTurn(page(items.slice(0, 1), 1), page([], 2), page(items.slice(1))) });
    expect(seqs(await ledger.read(APP))).toEqual([1, 2, 3]);
    const queries = listInputs(calls, 'Query');
    expect(queries.map((query) => query['ExclusiveStartKey'])).toEqual([
      undefined,
      { stream: { S: APP }, seq: { N: '1' } },
      { stream: { S: APP }, seq: { N: '2' } },
    ]);
    // An eventually consistent read may leave out the abort that was accepted a moment ago.
    for (const query of queries) {
      expect(query).toMatchObject({
        TableName: 'muster-ledger',
        ConsistentRead: true,
        KeyConditionExpression: '#stream = :stream AND #seq >= :next',
        ExpressionAttributeNames: { '#stream': 'stream', '#seq': 'seq' },
        ExpressionAttributeValues: { ':stream': { S: 'lock#us-west-2#shop' }, ':next': { N: '1' } },
      });
      expect(query).not.toHaveProperty('ScanIndexForward');
      expect(query).not.toHaveProperty('Limit');
    }
  });
  test('readNewest returns the latest records in chronological order', async () => {
    const calls = fakeAws({ Query: page([items[2], items[1]] as object[], 2) });
    expect(seqs(await ledger.readNewest(APP, 2))).toEqual([2, 3]);
    expect(listInputs(calls, 'Query')).toMatchObject([{ ConsistentRead: true, ScanIndexForward: false, Limit: 2 }]);
  });
  test('returns no records for an empty ledger stream', async () => {
    fakeAws({ Query: {} });
    expect([await ledger.read(APP), await ledger.readNewest(APP, 1)]).toEqual([[], []]);
  });
  test.each<[string, FakeAwsAnswer]>([
    ['is silent', timeoutError()],
    ['fails', serverError()],
    ['breaks off after a page', answerInTurn(page(items.slice(0, 1), 1), timeoutError())],
  ])('reading a ledger stream throws if DynamoDB %s', async (_, answer) => {
    fakeAws({ Query: answer });
    await expect(ledger.read(APP)).rejects.toThrow();
  });
  const other = (change: object) => ({
    mac: { S: 'm' },
    body: { S: JSON.stringify({ ...records[0]?.event, ...change }) },
  });
  test.each<[string, object, RegExp]>([
    ['without a text', { mac: { S: 'm' } }, /lock#us-west-2#shop/],
    ['without a MAC', { body: items[0]?.body }, /lock#us-west-2#shop/],
    ['of a newer version', other({ v: 14 }), /version 14.* 13/],
    ['of another stream', other({ stream: 'lock#us-east-1#shop' }), /lock#us-east-1#shop/],
  ])('reading a ledger stream throws on an item %s', async (_, one, why) => {
    fakeAws({ Query: page([items[0] as object, one]) });
    await expect(ledger.read(APP)).rejects.toThrow(why);
    await expect(ledger.readNewest(APP, 2)).rejects.toThrow(why);
  });
});

describe('an append to the ledger', () => {
  const taken = (Item?: object) => Object.assign(new Error('taken'), { name: 'ConditionalCheckFailedException', Item });
  const mac = { GenerateMac: { Mac: Buffer.from('signed') } };
  test('signs an event and writes it conditionally at the next sequence number', async () => {
    const calls = fakeAws({ Query: from(items), ...mac, PutItem: {} });
    const { appended, records: all } = await ledger.append(APP, () => started('four'));
    expect(calls.map(({ name }) => name)).toEqual(['Query', 'GenerateMac', 'PutItem']);
    expect([appended?.event.seq, appended?.event.prev, seqs(all)]).toEqual([4, records[2]?.mac, [1, 2, 3, 4]]);
    const signed = Buffer.from('signed').toString('base64url');
    expect(listInputs(calls, 'PutItem')).toMatchObject([
      {
        TableName: 'muster-ledger',
        ConditionExpression: 'attribute_not_exists(#stream)',
        ExpressionAttributeNames: { '#stream': 'stream' },
        ReturnValuesOnConditionCheckFailure: 'ALL_OLD',
        Item: { stream: { S: APP }, seq: { N: '4' }, body: { S: appended?.body }, mac: { S: signed } },
      },
    ]);
  });
  test('re-evaluates an append after losing a race to another writer', async () => {
    vi.spyOn(Math, 'random').mockReturnValue(0);
    const calls = fakeAws({
      Query: answerInTurn(page(items.slice(0, 2)), page(items.slice(2))),
      ...mac,
      PutItem: taken({ id: { S: 'another' } }),
    });
    const saw: number[] = [];
    const { appended, records: all } = await ledger.append(APP, (before) => {
      saw.push(before.length);
      return before.length < 3 ? started('mine') : undefined;
    });
    expect([saw, appended, seqs(all)]).toEqual([[2, 3], undefined, [1, 2, 3]]);
    expect(listInputs(calls, 'PutItem')).toHaveLength(1);
  });
  test('does not write an event twice when the first response was lost', async () => {
    let id: unknown;
    const calls = fakeAws({
      Query: from(items),
      ...mac,
      PutItem: ({ Item }: { Item: { id: unknown } }) => {
        id = Item.id;
        return taken({ id });
      },
    });
    expect((await ledger.append(APP, () => started('mine'))).appended?.event.seq).toBe(4);
    expect(listInputs(calls, 'PutItem')).toHaveLength(1);
  });
  test('retries a conflicting write when DynamoDB does not return the existing item', async () => {
    vi.spyOn(Math, 'random').mockReturnValue(0);
    const calls = fakeAws({ Query: from(items), ...mac, PutItem: answerInTurn(taken(), taken({}), {}) });
    await ledger.append(APP, () => started('mine'));
    expect(listInputs(calls, 'PutItem')).toHaveLength(3);
  });
  test('signs and writes nothing when there is no event to append', async () => {
    const calls = fakeAws({ Query: from(items) });
    expect((await ledger.append(APP, () => undefined)).appended).toBeUndefined();
    expect(calls.map(({ name }) => name)).toEqual(['Query']);
  });
  test.each<[string, Readonly<Record<string, FakeAwsAnswer>>]>([
    ['KMS does not sign', { GenerateMac: clientError('DisabledException') }],
    ['KMS answers without a MAC', { GenerateMac: {} }],
  ])('writes no event when %s', async (_, answers) => {
    const calls = fakeAws({ Query: from(items), PutItem: {}, ...answers });
    await expect(ledger.append(APP, () => started('mine'))).rejects.toThrow();
    expect(listInputs(calls, 'PutItem')).toEqual([]);
  });
  test('an append throws when PutItem fails', async () => {
    fakeAws({ Query: from(items), ...mac, PutItem: serverError() });
    await expect(ledger.append(APP, () => started('mine'))).rejects.toThrow('InternalFailure');
  });
  test('an append gives up after 120 write conflicts', async () => {
    vi.spyOn(Math, 'random').mockReturnValue(0);
    const calls = fakeAws({ Query: from(items), ...mac, PutItem: taken({ id: { S: 'another' } }) });
    await expect(ledger.append(APP, () => started('mine'))).rejects.toThrow('120');
    expect(listInputs(calls, 'PutItem')).toHaveLength(120);
  });
});

describe('ledger record verification', () => {
  const [record] = records;
  const asked = (answer: FakeAwsAnswer, mac = record?.mac ?? '') => {
    if (record === undefined) throw new Error('there are three');
    const calls = fakeAws({ VerifyMac: answer });
    return { calls, says: ledger.hasValidMac({ ...record, mac }) };
  };
  test.each<[string, FakeAwsAnswer, boolean]>([
    ['accepts a record whose MAC is valid', { MacValid: true }, true],
    ['rejects a record whose MAC is invalid', { MacValid: false }, false],
    ['rejects a record when KMS omits MacValid', {}, false],
    ['rejects a record on KMSInvalidMacException', clientError('KMSInvalidMacException'), false],
  ])('%s', async (_, answer, expected) => {
    expect(await asked(answer).says).toBe(expected);
  });
  test('rejects a record without a MAC before calling KMS', async () => {
    const { calls, says } = asked({ MacValid: true }, '');
    expect([await says, calls]).toEqual([false, []]);
  });
  test.each([timeoutError(), serverError(), clientError('AccessDenied')])(
    'throws when the KMS VerifyMac call fails (%s)',
    async (error) => {
      await expect(asked(error).says).rejects.toBe(error);
    },
  );
});

test('loads an operation from every page of its event, vote and abort streams', async () => {
  const { plan, facts } = buildPlanAndFacts();
  const of = {
    [ledger.op(OPERATION_ID)]: listRequestEvents(plan, facts),
    [ledger.vote(OPERATION_ID)]: [castVote('bo', 'approve', 59, plan)],
    [ledger.abort(OPERATION_ID)]: [
      {
        event: { type: 'abort-accepted', by: 'bo', data: { identity: 'bo', slackUser: 'U0BO', click: 'c' } },
        at: '2026-11-20T23:15:00.000Z',
      },
    ] as const,
  };
  fakeAws({
    Query: ({
      ExpressionAttributeValues: {
        ':stream': { S: stream },
      },
      ExclusiveStartKey,
    }: {
      ExpressionAttributeValues: { ':stream': { S: keyof typeof of } };
      ExclusiveStartKey?: object;
    }) => {
      const all = chainEvents(stream as typeof APP, of[stream] ?? []).map(item);
      return ExclusiveStartKey === undefined ? page(all.slice(0, 1), 1) : page(all.slice(1));
    },
  });
  const operation = await loadOperation(ledger, OPERATION_ID);
  expect([operation?.rounds.length, operation?.rounds[0]?.votes.length, operation?.abort?.identity]).toEqual([
    1,
    1,
    'bo',
  ]);
});

test('the text that is signed is the text that is stored', async () => {
  const event = createNextEvent(APP, undefined, started('one'), 'id', '2026-11-20T23:14:00.000Z');
  const calls = fakeAws({ Query: {}, GenerateMac: { Mac: Buffer.from('m') }, PutItem: {} });
  const { appended } = await ledger.append(APP, () => started('one'));
  expect(appended?.body).toBe(
    serializeEvent({
      ...event,
      liveSeqs: [],
      id: appended?.event.id ?? '',
      at: appended?.event.at ?? '',
    } as typeof event),
  );
  expect(listInputs(calls, 'GenerateMac')).toMatchObject([
    { KeyId: 'alias/muster-ledger', MacAlgorithm: 'HMAC_SHA_256' },
  ]);
});
