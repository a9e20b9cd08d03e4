import { expect, test } from 'vitest';
import type { EventData, NewEvent } from '../../../core/events/events.ts';
import { foldWatchFindings } from '../../../core/evidence/watch-findings.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { NO_FINDINGS } from '../../../core/plan/assessment/watch-findings.ts';
import { collectWatchEvidence } from '../../../core/watch/availability.ts';
import { approvedOperation, chainEvents, eventAt, getShop, timeAt } from '../fixture.ts';
import { buildCountedPlacement, buildPlacement, HOME, STANDBY } from '../placements.ts';

const app = getShop();
const alertOf = (change: Partial<EventData['service-changed']> = {}): NewEvent => ({
  type: 'service-changed',
  by: 'muster',
  data: { service: 'not-served', was: 'served', since: timeAt(0), fails: [], works: [], looked: '', ...change },
});
const MESSAGE = { channel: 'C1', ts: '1.2', isOver: false };
const LAG: readonly NewEvent[] = [
  { type: 'copies-read', by: 'muster', data: { behind: [{ what: 'database', says: 'behind', fix: 'wait' }] } },
  { type: 'copies-told', by: 'muster', data: MESSAGE },
];

function fold(
  newEvents: readonly NewEvent[],
  { operations = [] as Operation[], now_s = 300, placement = buildPlacement(), watch = true } = {},
) {
  const events = chainEvents(
    'watch#us-west-2#shop',
    newEvents.map((event) => eventAt(event, 100)),
  ).map(({ event }) => event);
  return foldWatchFindings(
    { ...app, watch },
    { events, operations, watched: { placement, lostSince: {} } },
    timeAt(now_s),
  );
}

const endMove = (outcome: 'succeeded' | 'aborted', at_s: number) => ({
  operations: [{ ...approvedOperation(), ended: { outcome, at: timeAt(at_s) } } as Operation],
});

test('only the all-clear or a later successful move ends an alert', () => {
  expect(fold([alertOf(), alertOf({ service: 'served' })]).alert).toBeUndefined();
  expect(fold([alertOf()], endMove('succeeded', 200)).alert).toBeUndefined();
  expect(fold([alertOf()], endMove('succeeded', 50)).alert).toEqual({ since: timeAt(0), isPartial: false });
  expect(fold([alertOf()], endMove('aborted', 200)).alert).toBeDefined();
});

test('an alert that was observed before a move ended, and recorded after it, is over', () => {
  const observedAt = (at_s: number) =>
    alertOf({ users: { at: timeAt(at_s), regions: [HOME], canWrite: 'none' } as never });
  expect(fold([observedAt(60)], endMove('succeeded', 80)).alert).toBeUndefined();
  expect(fold([observedAt(90)], endMove('succeeded', 80)).alert).toBeDefined();
});

test.each([
  ['health checks fail', true, buildCountedPlacement(7, 10)],
  ['only APIs fail', false, buildPlacement({ home: 'api-silent' })],
  ['APIs and one check in ten fail', false, buildCountedPlacement(9, 10, { home: 'api-silent' })],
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
  expect(fold(events, { placement: buildPlacement({ home: 'lost' }) }).isStandbyFailing).toBe(false);
});

test.each([
  ['an open outage', false, [alertOf()]],
  ['an all-clear', true, [alertOf(), alertOf({ service: 'served', was: 'not-served' })]],
  ['an all-clear and a new outage', true, [alertOf({ service: 'served', was: 'not-served' }), alertOf()]],
  [
    'an outage that spreads after a declined request',
    false,
    [alertOf(), alertOf({ was: 'not-served', isAfterMove: true })],
  ],
  ['the first outage after a drill', false, [alertOf({ isAfterMove: true })]],
  ['an outage that shrinks', false, [alertOf(), alertOf({ service: 'at-risk', was: 'not-served', isPartial: true })]],
  [
    'the end of a partial outage',
    true,
    [alertOf({ service: 'at-risk', isPartial: true }), alertOf({ service: 'served', was: 'at-risk' })],
  ],
  ['repaired APIs', false, [alertOf({ service: 'at-risk' }), alertOf({ service: 'served', was: 'at-risk' })]],
])('%s shows a recovery of users: %s', (_, isRecovered, events) => {
  expect(fold(events).recoveredAt).toBe(isRecovered ? timeAt(100) : undefined);
});

test.each([
  ['a recovery', ['none', 'all', 'none'], undefined, 1],
  ['a recovery after an inconclusive check', ['some', 'unknown', 'all', 'all'], undefined, 2],
  ['only an inconclusive check', ['some', 'unknown', 'some'], undefined, undefined],
  ['the end of its own interruption', ['none', 'all', 'none'], { at: timeAt(0) }, undefined],
])('a move that saw %s', (_, answers, noReturn, recovered_s) => {
  const users = answers.map((canWrite, index) => ({ canWrite, at: timeAt(index) }));
  const operations = [{ ...approvedOperation(), users, noReturn } as unknown as Operation];
  expect(fold([alertOf()], { operations }).recoveredAt).toBe(recovered_s && timeAt(recovered_s));
});
