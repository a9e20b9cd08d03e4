import { expect, test } from 'vitest';
import type { LedgerEvent } from '../../../core/events/events.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { findReplicationUpdate, type LaggingReplica, withOpenRebuild } from '../../../core/watch/replication.ts';

const AT = '2026-11-20T03:00:00.000Z';
const carts: LaggingReplica = { what: 'table carts', says: 'no replication', fix: 'x' };
const photos: LaggingReplica = { what: 'bucket photos', says: '20 min behind', fix: 'x' };
const read = (...behind: LaggingReplica[]) =>
  ({ type: 'copies-read', at: AT, data: { behind } }) as unknown as LedgerEvent;
const told = (isOver = false) =>
  ({ type: 'copies-told', at: AT, data: { channel: 'C1', ts: '1.2', isOver } }) as unknown as LedgerEvent;
const showing = (...replicas: LaggingReplica[]) =>
  ({ ...told(), data: { ...told().data, shown: replicas.map(({ what }) => what) } }) as LedgerEvent;

test.each<[string, LedgerEvent[], LaggingReplica[], boolean, unknown]>([
  ['all is well', [], [], false, undefined],
  ['the first read', [], [carts], true, undefined],
  ['the second read in a row', [read(carts)], [carts], false, { laggingReplicas: [carts] }],
  ['a peak that is over', [read(carts)], [], true, undefined],
  ['a second peak', [read(carts)], [{ ...carts, isNew: true }], true, undefined],
  ['a second peak that lasts', [read({ ...carts, isNew: true })], [carts], false, { laggingReplicas: [carts] }],
  ['a second peak of one that people know', [read(carts), told()], [{ ...carts, isNew: true }], false, undefined],
  ['one that people know', [read(carts), told()], [carts], false, undefined],
  ['a second one, for the first time', [read(carts), told()], [carts, photos], true, undefined],
  [
    'a second one, for the second time',
    [read(carts), told(), read(carts, photos)],
    [carts, photos],
    false,
    { laggingReplicas: [carts, photos], messageToEdit: { channel: 'C1', ts: '1.2', isOver: false } },
  ],
  [
    'a second one that was not yet confirmed when the message was posted',
    [read(carts), read(carts, photos), showing(carts)],
    [carts, photos],
    false,
    { laggingReplicas: [carts, photos], messageToEdit: showing(carts).data },
  ],
  ['two that people know', [read(carts, photos), showing(carts, photos)], [carts, photos], false, undefined],
  ['another one in place of the first', [read(carts), showing(carts)], [photos], true, undefined],
  [
    'it follows again',
    [read(carts), told()],
    [],
    true,
    { laggingReplicas: [], messageToEdit: { channel: 'C1', ts: '1.2', isOver: false } },
  ],
  ['a new fault later', [read(carts), told(), read(), told(true)], [photos], true, undefined],
])(
  'the watch decides whether to record and report lagging replicas: %s',
  (_, history, behind, isLaggingListChanged, notification) => {
    expect(findReplicationUpdate(history, behind, Date.parse(AT) + 300_000)).toEqual({
      isLaggingListChanged,
      notification,
    });
  },
);

test('a lag reading from yesterday does not count as the previous reading', () => {
  const news = findReplicationUpdate([read(carts)], [carts], Date.parse(AT) + 86_400_000);
  expect(news).toEqual({ isLaggingListChanged: true, notification: undefined });
});

test.each([
  ['reprotect', undefined, '/dr status shop'],
  ['reprotect', { outcome: 'aborted' }, '/dr reprotect'],
  ['drill', undefined, '/dr reprotect'],
])('beside a %s with the end %o, the fix of the database is %s', (kind, ended, command) => {
  const database = { what: 'database', says: 'it is no read replica', fix: '/dr reprotect' };
  const newest = { application: 'shop', plan: { kind }, ended } as Operation;
  expect(withOpenRebuild([database, carts], newest)).toEqual([
    { ...database, fix: expect.stringContaining(command) },
    carts,
  ]);
});
