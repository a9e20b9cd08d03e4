import { expect, test } from 'vitest';
import type { EventData, LedgerEvent, NewEvent } from '../../../../core/events/events.ts';
import { listFollowUps } from '../../../../core/flows/follow-ups.ts';
import type { Operation } from '../../../../core/operation/operation.ts';
import { formatFollowUp } from '../../../../core/slack/messages/follow-ups.ts';
import { buildOperation, fenceLiftedAt, promoted } from '../../../lambdas/reconciler/operations.ts';
import { stepDone } from '../../../lambdas/steps/fixture.ts';
import { eventAt, OPERATION_ID } from '../../fixture.ts';

const by = 'muster:reconciler';
const failedOver = stepDone('promote-database', 300, 'done', { by: 'failover', copiedUntil: null, why: '' });
const unpinned = stepDone('switch-traffic', 350, 'done', { pinned: false });
const later = (event: NewEvent) => eventAt(event, 900);
const rescue = (state: EventData['rescue-observed']['state']) =>
  later({ type: 'rescue-observed', by, data: { state, snapshot: 'muster-rescue-1', says: '' } });
const kindsOf = (...newestFirst: readonly Operation[]) => listFollowUps(newestFirst).map(({ kind }) => kind);

test('each follow-up ends when the reconciler observes that it is done', () => {
  const after = (...more: readonly ReturnType<typeof later>[]) =>
    kindsOf(promoted('unreachable', [failedOver, unpinned, ...more]));
  expect(after()).toEqual(['fence', 'code', 'backup', 'snapshot', 'pin']);
  expect(after(later({ type: 'fence-observed', by, data: { fence: 'fenced', detail: '' } }))).toEqual([
    'code',
    'backup',
    'snapshot',
    'pin',
  ]);
  const pinned = later({
    type: 'step-noted',
    by,
    data: { step: 'switch-traffic', note: { kind: 'health-check-pinned' } },
  });
  expect(after(pinned)).toEqual(['fence', 'code', 'backup', 'snapshot']);
  expect(
    (['kept', 'refused', 'never-came', 'deleted'] as const).map((one) => after(rescue(one)).includes('snapshot')),
  ).toEqual([true, true, false, false]);
  const backHome = later({ type: 'fence-lifted', by, data: { cause: 'home-writes', why: '', restores: true } });
  expect(after(backHome)).toEqual(['backup', 'snapshot']);
  // An unfence moves nothing, so the code still describes another state, and the pin still has to hold users.
  expect(after(fenceLiftedAt(900))).toEqual(['code', 'backup', 'snapshot', 'pin']);
});

test('a request that moved nothing leaves the list of follow-ups unchanged', () => {
  expect(kindsOf(buildOperation())).toEqual([]);
  expect(kindsOf({ ...buildOperation(), id: 'newer' }, promoted('fenced'))).toEqual(['code']);
});

test('dismissing a follow-up affects only that operation', () => {
  const dismissal = (operation: string) => [
    { type: 'follow-up-dismissed', data: { kind: 'code', operation } } as LedgerEvent,
  ];
  expect(listFollowUps([promoted('fenced')], dismissal(OPERATION_ID))).toEqual([]);
  expect(listFollowUps([promoted('fenced')], dismissal('older'))).toHaveLength(1);
});

test('the follow-up for a rescue snapshot names it and links to the configured manual', () => {
  const entry = listFollowUps([promoted('fenced', [failedOver, rescue('kept')])]).find(
    ({ kind }) => kind === 'snapshot',
  );
  expect(entry && formatFollowUp(entry, 'https://wiki.example.com/operate')).toMatch(
    /`muster-rescue-1` in us-east-1: <https:\/\/wiki\.example\.com\/operate#recover-lost-rows\|/,
  );
});

test('a home that became unreachable after it was stopped is not reported as still running', () => {
  const silent = later({ type: 'fence-observed', by, data: { fence: 'unreachable', detail: '' } });
  const formatFirst = (operation: Operation) =>
    listFollowUps([operation]).map((one) => formatFollowUp(one, undefined))[0];
  expect(formatFirst(promoted('fenced', [silent]))).toMatch(/stopped at \d\d:\d\d UTC, and does not answer now/);
  expect(formatFirst(promoted('unreachable', [silent]))).toContain('could not stop its tasks');
});
