import { expect, test } from 'vitest';
import { type NewEvent, toEvents } from '../../../core/events/events.ts';
import { listLiveSeqs } from '../../../core/ledger/live-events.ts';
import { readLiveRecords } from '../../../lambdas/ledger/live-records.ts';
import { createMemoryLedger } from '../memory-ledger.ts';

const EVENTS = [
  ['live', 'lock-set', { reason: 'forgotten' }, 'bo'],
  ['over', 'lock-set', { reason: 'a migration' }],
  ['over', 'lock-lifted', { of: 'ana' }],
  ['over', 'mute-set', {}],
  ['live', 'mute-set', {}],
  ['live', 'follow-up-dismissed', { kind: 'code' }],
  ['live', 'finding-opened', { finding: 'a' }],
  ['over', 'finding-assigned', { finding: 'a' }],
  ['live', 'finding-assigned', { finding: 'a' }],
  ['over', 'finding-opened', { finding: 'b' }],
  ['over', 'finding-closed', { finding: 'b' }],
  ['live', 'reminder-begun', { about: ['rehearsal:first'] }],
  ['over', 'reminder-begun', { about: ['rehearsal:first'] }],
  ['over', 'reminder-snoozed', {}],
  ['live', 'rehearsal-planned', {}],
] as const;

test('old events are read while they have an effect, and all are read if the newest lists none', async () => {
  const ledger = createMemoryLedger({ now: () => '2026-11-20T03:00:00.000Z' });
  const stream = ledger.lock('shop');
  const pass = { type: 'lock-passed', by: 'ana', data: { operation: 'drill-shop-1', override: null } } as const;
  for (const [, type, data, by = 'ana'] of EVENTS) ledger.put(stream, { type, by, data } as NewEvent);
  for (let count = 0; count < 100; count += 1) ledger.put(stream, pass);
  const all = await ledger.read(stream);
  expect(await readLiveRecords(ledger, stream)).toEqual(all);

  const listing = { ...pass, liveSeqs: listLiveSeqs(toEvents(all)) };
  ledger.put(stream, listing);
  expect((await readLiveRecords(ledger, stream)).slice(0, -25)).toEqual(
    all.filter((_, index) => EVENTS[index]?.[0] === 'live'),
  );
  // An append that reads only these records must pass the same list on.
  expect(listLiveSeqs(toEvents(await readLiveRecords(ledger, stream)))).toEqual(listing.liveSeqs);
});

test.each(['lock-set', 'mute-lifted'])('%s stays in effect while each append reads only live records', async (type) => {
  const ledger = createMemoryLedger({ now: () => '2026-11-20T03:00:00.000Z' });
  const stream = ledger.lock('shop');
  for (const one of ['mute-set', type, ...Array<string>(30).fill('lock-passed')]) {
    const liveSeqs = listLiveSeqs(toEvents(await readLiveRecords(ledger, stream)));
    ledger.put(stream, { type: one, by: 'ana', data: { reason: 'freeze' }, liveSeqs } as unknown as NewEvent);
  }
  expect(toEvents(await readLiveRecords(ledger, stream)).map((event) => event.type)).toContain(type);
});
