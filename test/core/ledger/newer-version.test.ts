import { expect, test } from 'vitest';
import { EVENT_VERSION, type LedgerEvent, type NewEvent } from '../../../core/events/events.ts';
import { foldOperationIfSupported } from '../../../core/ledger/newer-version.ts';
import { buildPlanAndFacts, eventAt, listRequestEvents, OPERATION_ID } from '../fixture.ts';

const lost = buildPlanAndFacts('lost');
const DRILL_ID = OPERATION_ID.replace('promote', 'drill');

/** An operation whose last event was written by a newer Muster. */
function foldWith(more: readonly NewEvent[], id = OPERATION_ID) {
  const all = [...listRequestEvents(lost.plan, lost.facts), ...more.map((event) => eventAt(event, 60))];
  const events = all.map(
    ({ event, at }, index) =>
      ({ ...event, at, seq: index + 1, v: EVENT_VERSION + (index === all.length - 1 ? 1 : 0) }) as LedgerEvent,
  );
  return foldOperationIfSupported(id, events, [], []);
}
const ended = (outcome: 'succeeded' | 'declined'): NewEvent => ({
  type: 'operation-ended',
  by: 'muster',
  data: { outcome, why: 'so' },
});
const unknown = { type: 'weather-observed', by: 'muster', data: {} } as unknown as NewEvent;

test('an open operation with an event from a newer version cannot be read', () => {
  expect(foldWith([unknown])).toBeInstanceOf(Error);
});

test('an ended operation with an event from a newer version cannot be read if it may have moved the application', () => {
  expect(foldWith([ended('succeeded'), unknown])).toBeInstanceOf(Error);
});

test('tolerates an event from a newer version in an ended drill or a declined operation', () => {
  expect(foldWith([ended('declined'), unknown])).toMatchObject({ ended: { outcome: 'declined' } });
  expect(foldWith([ended('succeeded'), unknown], DRILL_ID)).toMatchObject({ ended: { outcome: 'succeeded' } });
});
