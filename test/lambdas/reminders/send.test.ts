import { expect, test } from 'vitest';
import { foldReminders } from '../../../core/reminders/fold.ts';
import type { ReminderContent } from '../../../core/reminders/reminder-message.ts';
import { findDueReminder } from '../../../core/reminders/round.ts';
import type { RehearsalHistory } from '../../../lambdas/reminders/rehearsal-history.ts';
import { reserveReminder, sendReminders } from '../../../lambdas/reminders/send.ts';
import { SlackCallError } from '../../../lambdas/slack/notify/call-errors.ts';
import type { Slack } from '../../../lambdas/slack/slack.ts';
import { buildTestConfig } from '../../core/fixture.ts';
import { createMemoryLedger } from '../memory-ledger.ts';

const TODAY = '2026-12-18';

function due(application: string): { readonly seen: RehearsalHistory; readonly told: ReminderContent } {
  const before = { lastPassedDrill: undefined, lastRecoveryText: undefined, openFindingCount: 0 };
  const seen: RehearsalHistory = {
    application,
    reminders: foldReminders([]),
    openIssues: [],
    isRehearsalOnHold: false,
    ...before,
  };
  const entry = findDueReminder(buildTestConfig(), seen, TODAY);
  if (entry === undefined) throw new Error(`nothing is due for ${application}`);
  return { seen, told: { ...entry, ...before, person: 'ana', passedOver: [] } };
}

function sender(postMessage: Slack['postMessage']) {
  const ledger = createMemoryLedger({ now: () => `${TODAY}T11:00:00.000Z` });
  const typesOf = (name: string) => (ledger.streams.get(ledger.drill(name)) ?? []).map(({ event }) => event.type);
  return { of: { config: buildTestConfig(), ledger, slack: { postMessage } as Slack, today: TODAY }, ledger, typesOf };
}

test('other reminders are still sent when Slack rejects one application’s reminder', async () => {
  const { of, typesOf } = sender(async (channel, { text }) =>
    text.includes('blog:')
      ? { ok: false, failure: { kind: 'rejected', code: 'invalid_blocks', why: 'invalid_blocks' } }
      : { ok: true, value: { channel, ts: '1.0' } },
  );
  const begun = await Promise.all(['blog', 'shop'].map((name) => reserveReminder(of, due(name).seen, due(name).told)));
  await expect(
    sendReminders(
      of,
      begun.flatMap((one) => one ?? []),
      0,
    ),
  ).rejects.toBeInstanceOf(SlackCallError);
  expect(typesOf('shop')).toEqual(['reminder-begun', 'reminder-posted']);
  expect(typesOf('blog')).toEqual(['reminder-begun', 'reminder-refused']);
});

test('a reminder whose state changed since it was read is left to the next run', async () => {
  const { of, ledger, typesOf } = sender(async (channel) => ({ ok: true, value: { channel, ts: '1.0' } }));
  const { seen, told } = due('shop');
  const snoozed = { ...told, isRehearsalDue: false };
  expect(await reserveReminder(of, seen, snoozed)).toBeUndefined();
  expect(typesOf('shop')).toEqual([]);
  expect(ledger.streams.size).toBe(0);
});
