import { expect, test } from 'vitest';
import type { EventData, NewEvent } from '../../../../core/engine/ledger/ledger.ts';
import type { Operation } from '../../../../core/engine/operation.ts';
import { foldWatchFindings } from '../../../../core/engine/watch/watch-findings.ts';
import { collectWatchEvidence } from '../../../../core/features/watch/availability.ts';
import { NO_FINDINGS } from '../../../../core/plan/assessment/watch-findings.ts';
import { approvedOperation, chain, later, shop, timed } from '../../fixture.ts';
import { countedPlacement, HOME, placementOf, STANDBY } from '../../placements.ts';

const app = shop();
const alertOf = (change: Partial<EventData['service-changed']> = {}): NewEvent => ({
  type: 'service-changed',
  by: 'muster',
  data: { service: 'not-served', was: 'served', since: later(0), fails: [], works: [], looked: '', ...change },
});
const MESSAGE = { channel: 'C1', ts: '1.2', isOver: false };
const LAG: readonly NewEvent[] = [
  { type: 'copies-read', by: 'muster', data: { behind: [{ what: 'database', says: 'behind', fix: 'wait' }] } },
  { type: 'copies-told', by: 'muster', data: MESSAGE },
];

function fold(
  newEvents: readonly NewEvent[],
  { operations = [] as Operation[], now_s = 300, placement = placementOf(), watch = true } = {},
) {
  const events = chain(
    'watch#us-west-2#shop',
    newEvents.map((event) => timed(event, 100)),
  ).map(({ event }) => event);
  return foldWatchFindings(
    { ...app, watch },
    { events, operations, watched: { placement, lostSince: {} } },
    later(now_s),
  );
}

const endMove = (outcome: 'succeeded' | 'aborted', at_s: number) => ({
  operations: [{ ...approvedOperation(), ended: { outcome, at: later(at_s) } } as Operation],
});

test('only the all-clear or a later successful move ends an alert', () => {
  expect(fold([alertOf(), alertOf({ service: 'served' })]).alert).toBeUndefined();
  expect(fold([alertOf()], endMove('succeeded', 200)).alert).toBeUndefined();
  expect(fold([alertOf()], endMove('succeeded', 50)).alert).toEqual({ since: later(0), isPartial: false });
  expect(fold([alertOf()], endMove('aborted', 200)).alert).toBeDefined();
});

test.each([
  ['health checks fail', true, countedPlacement(7, 10)],
  ['only APIs fail', false, placementOf({ home: 'api-silent' })],
  ['APIs and one check in ten fail', false, countedPlacement(9, 10, { home: 'api-silent' })],
])('an at-risk alert in which %s is about users: %s', (_, isOpen, placement) => {
  const { alert } = fold([alertOf({ service: 'at-risk', ...collectWatchEvidence(placement, app, HOME) })]);
  expect(alert !== undefined).toBe(isOpen);
});

test('findings lapse when the watch is late or turned off', () => {
  const events = [alertOf(), ...LAG, { type: 'standby-told', by: 'muster', data: MESSAGE } as const];
  expect(fold(events)).toMatchObject({ isStandbyFailing: true, laggingReplicas: [{ what: 'database' }] });
  expect([fold(events, { now_s: 1_100 }), fold(events, { watch: false })]).toEqual([NO_FINDINGS, NO_FINDINGS]);
});

test('where both regions serve, an alert blames the standby only while home works', () => {
  const events = [alertOf({ failingRegion: { region: STANDBY, otherRegion: HOME } })];
  expect(fold(events)).toMatchObject({ isStandbyFailing: true, alert: { failingRegion: STANDBY } });
  expect(fold(events, { placement: placementOf({ home: 'lost' }) }).isStandbyFailing).toBe(false);
});
