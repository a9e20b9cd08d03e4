import { expect, test } from 'vitest';
import { unknown } from '../../../../core/base/observed.ts';
import type { StoreLoss } from '../../../../core/data/store.ts';
import { NO_STORE_REASON } from '../../../../core/data/stores.ts';
import { formatLossSentence, formatMeasuredLoss } from '../../../../core/slack/messages/measured.ts';
import { formatLossShort } from '../../../../core/wording/loss.ts';

const lost = (loss: StoreLoss['loss'], rpo_s: number | null, name = 'carts'): StoreLoss => ({
  kind: 'dynamodb-table',
  name,
  loss,
  rpo_s,
  how: 'no data point',
});

test('never claims zero data loss when a data store was not measured', () => {
  const none = { database: { method: 'none' as const } };
  expect(formatLossShort(none, { expectedLoss_s: unknown(NO_STORE_REASON) })).toBe('data loss not measured');
  const ended = (report: object, method = 'none') => ({ plan: { database: { method } }, ended: { report } }) as never;
  // As reports of earlier versions have it.
  expect(formatLossSentence(ended({ rpo_s: 0, rpoHow: 'no database' }))).toBe('Writes lost: not measured');
  expect(formatLossSentence(ended({ rpo_s: 0, rpoHow: '', data: [] }))).toBe('No write was lost');
  const partly = { rpo_s: null, rpoHow: '', data: [lost('none', 0, 'bills'), lost('not-measured', null)] };
  expect(formatLossSentence(ended(partly))).toBe('Writes lost: table carts: not measured');
  expect(formatMeasuredLoss(ended(partly, 'switchover'))).toBe('table carts: not measured');
});

test.each([
  'us-east-1 was stopped at 03:10 UTC, and then fell silent, so its tasks may have started again',
  'write forwarding of shop-production-standby is enabled, so the standby may have written to ap-southeast-2’s old writer too',
])('shows the full reason for an unknown data loss: %s', (why) => {
  const report = { rpo_s: null, isUnbounded: true, rpoHow: `not bounded: ${why}` };
  const operation = { plan: { database: { method: 'failover' } }, ended: { report } } as never;
  expect(formatMeasuredLoss(operation)).toBe(`*unknown*: ${why}`);
});

test.each([{ kind: 'failover-observed' }, { kind: 'switchover-unobserved', words: 'a failover' }])(
  'a store’s loss does not hide the database’s after the note $kind',
  (note) => {
    const report = { rpo_s: null, rpoHow: 'not measured: a failover', data: [lost('not-measured', null)] };
    const plan = { database: { method: 'switchover' } };
    const operation = { plan, ended: { report }, notes: [{ at: '2026-11-20T03:00:00Z', note }] } as never;
    expect(formatMeasuredLoss(operation)).toBe('*unknown*: a failover. Table carts: not measured');
  },
);
