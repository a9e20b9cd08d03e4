import { afterEach, expect, test, vi } from 'vitest';
import { EVENT_VERSION, type NewEvent, toEvents } from '../../../core/events/events.ts';
import { listLiveSeqs } from '../../../core/ledger/live-events.ts';
import { createLedger } from '../../../lambdas/ledger/ledger.ts';
import { readLiveRecords } from '../../../lambdas/ledger/live-records.ts';
import { chainEvents, eventAt, OPERATION_ID, timeAt } from '../../core/fixture.ts';
import { fakeAws, listInputs } from '../aws.ts';
import { createMemoryLedger, ENVIRONMENT } from '../memory-ledger.ts';

const STREAM = 'lock#us-west-2#shop';
const PASS: NewEvent = { type: 'lock-passed', by: 'ana', data: { operation: OPERATION_ID, override: null } };

afterEach(() => vi.restoreAllMocks());

test.each([
  ['this version’s list of live events bounds the read', EVENT_VERSION, 25],
  ['an older version’s list may lack events, so all are read', EVENT_VERSION - 1, 30],
])('%s', async (_, v, count) => {
  const records = chainEvents(STREAM, Array(30).fill(eventAt(PASS, 0)));
  for (const { event } of records) Object.assign(event, { v, liveSeqs: [] });

  const ledger = createMemoryLedger({ now: () => timeAt(0), streams: new Map([[STREAM, records]]) });
  expect(await readLiveRecords(ledger, STREAM)).toHaveLength(count);
});

test('the first drill’s reminder stays live only if Slack took it', () => {
  const begun = { type: 'reminder-begun', data: { about: ['rehearsal:first'] } };
  const events = [begun, { type: 'reminder-refused', data: { reminder: 'id-1' } }, begun];
  const records = chainEvents(
    STREAM,
    events.map((event) => eventAt({ ...event, by: 'muster' } as NewEvent, 0)),
  );
  expect(listLiveSeqs(toEvents(records))).toEqual([3]);
});

test('an append to a stream that grows with time reads only its newest event', async () => {
  const calls = fakeAws({ Query: { Items: [] } });
  const ledger = createLedger(ENVIRONMENT);
  await ledger.append(ledger.placement('shop'), () => undefined);
  expect(listInputs(calls, 'Query')).toMatchObject([{ Limit: 1, ScanIndexForward: false }]);
});

test('an append decides on the part that its caller reads, and reads no more', async () => {
  const calls = fakeAws({ Query: { Items: [] } });
  const part = chainEvents(STREAM, [eventAt(PASS, 0)]);
  const decide = vi.fn(() => undefined);

  await createLedger(ENVIRONMENT).append(STREAM, decide, async () => part);
  expect(decide).toHaveBeenCalledExactlyOnceWith(part);
  expect(calls).toEqual([]);
});
