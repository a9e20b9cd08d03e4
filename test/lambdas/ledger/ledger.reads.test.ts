import { createHmac } from 'node:crypto';
import { DynamoDBClient } from '@aws-sdk/client-dynamodb';
import { KMSClient } from '@aws-sdk/client-kms';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import type { NewEvent } from '../../../core/events/events.ts';
import { formatNote } from '../../../core/wording/notes.ts';
import { createLedger, type Ledger, loadOperation } from '../../../lambdas/ledger/ledger.ts';
import type { StreamCache } from '../../../lambdas/ledger/stream-cache.ts';
import { createDynamoDb, type DynamoDb } from '../../../simulator/aws/services/dynamodb.ts';
import { VirtualClock } from '../../../simulator/clock.ts';
import { seeded } from '../../../simulator/random.ts';
import { ENVIRONMENT } from '../memory-ledger.ts';

const REGION = ENVIRONMENT.region;
const ACCOUNT = '111122223333';
const ID = 'promote-shop-20261120-2314-7f3a';
let calls: string[] = [];

interface Sent {
  readonly constructor: { readonly name: string };
  readonly input: object;
}

/** The real adapter; its clients hand each command to the simulated DynamoDB. */
beforeEach(() => {
  const clock = new VirtualClock(Date.parse('2026-11-20T23:14:00Z'));
  const dynamo: DynamoDb = createDynamoDb({ clock, accountId: ACCOUNT });
  dynamo.createTable({
    region: REGION,
    name: ENVIRONMENT.ledgerTableName,
    key: { partition: { name: 'stream', type: 'S' }, sort: { name: 'seq', type: 'N' } },
  });
  calls = [];
  const call = {
    clock,
    random: seeded('ledger'),
    accountId: ACCOUNT,
    region: REGION,
    caller: { name: 'x', region: REGION },
  };
  vi.spyOn(DynamoDBClient.prototype, 'send').mockImplementation(async (command: unknown) => {
    const sent = command as Sent;
    const name = sent.constructor.name.replace('Command', '');
    calls.push(name);
    try {
      return await dynamo.service.operations[name]?.(sent.input, call);
    } catch (error) {
      const { code, members } = error as { code: string; members: object };
      throw Object.assign(new Error(code), { name: code, ...members });
    }
  });
  vi.spyOn(KMSClient.prototype, 'send').mockImplementation(async (command: unknown) => {
    const { Message } = (command as { input: { Message: Uint8Array } }).input;
    calls.push('GenerateMac');
    return { Mac: createHmac('sha256', 'key').update(Message).digest() };
  });
});
afterEach(() => vi.restoreAllMocks());

const noted = (note: string): NewEvent => ({
  type: 'step-noted',
  by: 'step:verify',
  data: { step: 'verify', note: { kind: 'unknown', words: note } },
});
const notes = (records: Awaited<ReturnType<Ledger['read']>>): unknown[] =>
  records.map(({ event }) => (event.type === 'step-noted' ? formatNote(event.data.note) : event.type));
const say = (ledger: Ledger, note: string) => ledger.append(ledger.op(ID), () => noted(note));
/** What `act` cost. */
async function costOf(act: () => Promise<unknown>): Promise<readonly string[]> {
  calls = [];
  await act();
  return calls;
}
const three = ({ op, vote, abort }: Ledger) => [op(ID), vote(ID), abort(ID)];

describe('cached ledger reads', () => {
  test('rereading an operation’s unchanged streams takes one DynamoDB call', async () => {
    const ledger = createLedger(ENVIRONMENT);
    await say(createLedger(ENVIRONMENT), 'one');
    expect(await costOf(() => ledger.readAll(three(ledger)))).toEqual(['Query', 'Query', 'Query']);
    expect(await costOf(() => ledger.readAll(three(ledger)))).toEqual(['BatchGetItem']);
    expect(await costOf(() => loadOperation(ledger, ID))).toEqual(['BatchGetItem']);
  });

  test.each([1, 2, 5])('a cached read picks up %i new events from another writer', async (count) => {
    const ledger = createLedger(ENVIRONMENT);
    const other = createLedger(ENVIRONMENT);
    await say(other, 'before');
    await ledger.readAll(three(ledger));
    for (let nth = 1; nth <= count; nth += 1) await say(other, `news ${nth}`);
    await other.append(other.vote(ID), () => noted('a vote'));
    const [op = [], votes = []] = await ledger.readAll(three(ledger));
    expect(notes(op)).toEqual(['before', ...Array.from({ length: count }, (_, index) => `news ${index + 1}`)]);
    expect(notes(votes)).toEqual(['a vote']);
    expect(notes(await createLedger(ENVIRONMENT).read(ledger.op(ID)))).toEqual(notes(op));
  });

  test('two concurrent reads of a stream both return all its events', async () => {
    const [ledger, other] = [createLedger(ENVIRONMENT), createLedger(ENVIRONMENT)];
    await ledger.readAll(three(ledger));
    for (const note of ['one', 'two', 'three', 'four', 'five']) await say(other, note);
    const both = await Promise.all([ledger.readAll(three(ledger)), ledger.readAll(three(ledger))]);
    expect(both.map(([op = []]) => op.length)).toEqual([5, 5]);
  });

  test('ledger clients share cached streams only when given the same cache', async () => {
    const known: StreamCache = new Map();
    const ledger = createLedger(ENVIRONMENT, known);
    await ledger.readAll(three(ledger));
    const next = createLedger(ENVIRONMENT, known);
    expect(await costOf(() => next.readAll(three(next)))).toEqual(['BatchGetItem']);
    const stranger = createLedger(ENVIRONMENT);
    expect(await costOf(() => stranger.readAll(three(stranger)))).toEqual(['Query', 'Query', 'Query']);
  });

  test('a stream is read completely when BatchGetItem returns unprocessed keys', async () => {
    const ledger = createLedger(ENVIRONMENT);
    await ledger.readAll(three(ledger));
    await say(createLedger(ENVIRONMENT), 'news');
    const { op } = ledger;
    vi.mocked(DynamoDBClient.prototype.send).mockImplementationOnce(async () => ({
      Responses: {},
      UnprocessedKeys: { [ENVIRONMENT.ledgerTableName]: { Keys: [{ stream: { S: op(ID) }, seq: { N: '1' } }] } },
    }));
    const [records = []] = await ledger.readAll(three(ledger));
    expect(notes(records)).toEqual(['news']);
  });

  test('a read stops at a gap in sequence numbers, and the next read catches up', async () => {
    const ledger = createLedger(ENVIRONMENT);
    const other = createLedger(ENVIRONMENT);
    await ledger.readAll(three(ledger));
    await say(other, 'one');
    await say(other, 'two');
    type Answer = { readonly Responses: Readonly<Record<string, readonly { readonly seq: { readonly N: string } }[]>> };
    const real = vi.mocked(DynamoDBClient.prototype.send).getMockImplementation() as unknown as (
      command: unknown,
    ) => Promise<Answer>;
    vi.mocked(DynamoDBClient.prototype.send).mockImplementationOnce(async (command: unknown) => {
      const all = await real(command);
      return {
        Responses: {
          [ENVIRONMENT.ledgerTableName]: all.Responses[ENVIRONMENT.ledgerTableName]?.filter(({ seq }) => seq.N !== '1'),
        },
      };
    });
    const [first = []] = await ledger.readAll(three(ledger));
    expect(notes(first)).toEqual([]);
    const [second = []] = await ledger.readAll(three(ledger));
    expect(notes(second)).toEqual(['one', 'two']);
  });

  test.each([
    ['in one batch', 0, true],
    ['in a batch and a query', 2, true],
    ['in queries', 0, false],
  ])('a decision that is read %s comes with the vote that arrived meanwhile', async (_, noteCount, isCached) => {
    const [ledger, other] = [createLedger(ENVIRONMENT), createLedger(ENVIRONMENT)];
    if (isCached) await ledger.readAll(three(ledger));
    for (let nth = 0; nth < noteCount; nth += 1) await say(other, 'news');
    const { appended } = await other.append(other.vote(ID), () => noted('the last vote'));
    await other.append(other.op(ID), () => ({
      type: 'approval-decided',
      by: 'muster',
      data: { round: 1, decision: 'approved', by: [], votes: { seq: 1, mac: appended?.mac ?? '' } },
    }));

    // DynamoDB read the votes first, just before that vote was written.
    const send = vi.mocked(DynamoDBClient.prototype.send);
    type Items = { readonly stream: { readonly S: string } }[];
    type Answer = { readonly Items?: Items; readonly Responses?: Record<string, Items> };
    const real = send.getMockImplementation() as unknown as (command: unknown) => Promise<Answer>;
    let isEarly = true;
    send.mockImplementation(async (command) => {
      const answer = await real(command);
      const items = answer.Items ?? answer.Responses?.[ENVIRONMENT.ledgerTableName] ?? [];
      const index = items.findIndex(({ stream }) => stream.S === ledger.vote(ID));
      if (isEarly && index >= 0) {
        items.splice(index, 1);
        isEarly = false;
      }
      return answer;
    });

    const [op = [], votes = []] = await ledger.readAll(three(ledger));
    expect([isEarly, notes(op).at(-1), notes(votes)]).toEqual([false, 'approval-decided', ['the last vote']]);
    expect(await costOf(() => ledger.readAll(three(ledger)))).toEqual(['BatchGetItem']);
  });
});

describe('an append to a known stream', () => {
  test('appending to a cached stream needs no read', async () => {
    const ledger = createLedger(ENVIRONMENT);
    await ledger.readAll(three(ledger));
    expect(await costOf(() => say(ledger, 'one'))).toEqual(['GenerateMac', 'PutItem']);
    expect(await costOf(() => say(ledger, 'two'))).toEqual(['GenerateMac', 'PutItem']);
    expect(notes(await createLedger(ENVIRONMENT).read(ledger.op(ID)))).toEqual(['one', 'two']);
  });

  test('an append is re-evaluated when another writer appended first', async () => {
    const ledger = createLedger(ENVIRONMENT);
    await ledger.readAll(three(ledger));
    await say(createLedger(ENVIRONMENT), 'of another');
    const seen: number[] = [];
    const { records, appended } = await ledger.append(ledger.op(ID), (before) => {
      seen.push(before.length);
      return noted('mine');
    });
    expect([seen, notes(records), appended?.event.seq]).toEqual([[0, 1], ['of another', 'mine'], 2]);
  });

  test('an append rereads the stream before concluding that there is nothing to write', async () => {
    const ledger = createLedger(ENVIRONMENT);
    const other = createLedger(ENVIRONMENT);
    await ledger.readAll(three(ledger));
    const ifAny = () =>
      ledger.append(ledger.op(ID), (before) => (before.length === 0 ? undefined : noted(`after ${before.length}`)));
    expect((await ifAny()).appended).toBeUndefined();
    await say(other, 'of another');
    expect(notes((await ifAny()).records)).toEqual(['of another', 'after 1']);
    await say(other, 'later');
    // An abort that came meanwhile is in that read.
    const { records } = await ledger.append(ledger.op(ID), () => undefined);
    expect(notes(records)).toEqual(['of another', 'after 1', 'later']);
  });
});
