import { expect, test } from 'vitest';
import type { LedgerRecord, NewEvent } from '../../../core/events/events.ts';
import type { Ledger } from '../../../lambdas/ledger/ledger.ts';
import { areFailuresRecorded, recordRollback } from '../../../lambdas/reconciler/rollback-log.ts';
import { notAdjusted } from '../../core/acts.ts';

const silent = (says: string, what = 'test-record a') => [notAdjusted(what, 'silent', says)];
const SILENT = silent('no answer in 41.2 s');
const DENIED = [notAdjusted('test-record a', 'AccessDenied', 'AccessDenied: not allowed')];

test('reports a failed clean-up again only when the resource or error code changes', () => {
  expect(areFailuresRecorded(undefined, SILENT)).toBe(false);
  expect(areFailuresRecorded(SILENT, silent('no answer in 41.8 s'))).toBe(true);
  expect(areFailuresRecorded(DENIED, [notAdjusted('test-record a', 'AccessDenied', 'AccessDenied: request 7f')])).toBe(
    true,
  );
  expect(areFailuresRecorded(SILENT, DENIED)).toBe(false);
  expect(areFailuresRecorded(SILENT, silent('no answer in 41.2 s', 'test-record b'))).toBe(false);
  expect(areFailuresRecorded(SILENT, [])).toBe(false);
  expect(areFailuresRecorded([], [])).toBe(true);
});

test('does not record the same clean-up failure twice', async () => {
  const written: NewEvent[] = [];
  const ledger = {
    op: (id: string) => `op#us-west-2#${id}`,
    append: async (_: string, decide: (records: readonly LedgerRecord[]) => NewEvent | undefined) => {
      const wanted = decide(written.map((event) => ({ event }) as LedgerRecord));
      if (wanted !== undefined) written.push(wanted);
    },
  } as unknown as Ledger;
  for (const left of [SILENT, silent('no answer in 41.6 s'), DENIED, DENIED])
    await recordRollback(ledger, 'drill-shop', { done: [], left });
  expect(written.map(({ data }) => data)).toEqual([
    { done: [], left: SILENT },
    { done: [], left: DENIED },
  ]);
});
