import { describe, expect, test } from 'vitest';
import type { Config } from '../../../core/base/config/schema.ts';
import { getNextRehearsal } from '../../../core/reminders/due.ts';
import { foldReminders } from '../../../core/reminders/fold.ts';
import {
  MAX_REMINDERS_PER_MESSAGE,
  type ReminderContent,
  renderReminderMessage,
} from '../../../core/reminders/reminder-message.ts';
import {
  renderPassTurnModal,
  renderScheduleModal,
  renderSnoozeModal,
} from '../../../core/reminders/reminder-modals-message.ts';
import { mayRemindOn } from '../../../core/reminders/round.ts';
import { complaintsOfBlocks, complaintsOfView } from '../../../simulator/slack/blocks.ts';
import { buildTestConfig } from '../fixture.ts';

const TODAY = '2026-12-18';
const LONG = `${'&<>`*_~ 🚨 <!channel> '.repeat(40)}end`;
const NOTHING = foldReminders([]);
const INTERVAL = { every_days: 90, remind_days: [14, 3] };
const PASSED = { id: 'drill-shop-1', day: '2026-09-25' };

function told(change: Partial<ReminderContent> = {}): ReminderContent {
  const lastPassedDrill = 'lastPassedDrill' in change ? change.lastPassedDrill : PASSED;
  return {
    application: 'shop',
    rehearsal: getNextRehearsal(INTERVAL, lastPassedDrill, NOTHING, TODAY),
    isRehearsalDue: true,
    openIssues: [],
    reminders: NOTHING,
    person: 'ana',
    passedOver: [],
    lastPassedDrill,
    lastRecoveryText: undefined,
    openFindingCount: 0,
    ...change,
  };
}

const wordsOf = (cfg: Config, entry: ReminderContent): string =>
  JSON.stringify(renderReminderMessage(cfg, [entry], 0, TODAY).blocks);

describe('a reminder', () => {
  test('a reminder gives an overdue drill’s due date in the past tense', () => {
    const { text } = renderReminderMessage(buildTestConfig(), [told()], 0, '2026-12-31');
    expect(text).toContain('a drill was due Thursday 24 December, 7 days overdue');
  });

  test('no reminder is sent on a weekend unless the drill is scheduled for that day', () => {
    const days = ['2026-12-18', '2026-12-19', '2026-12-20', '2026-12-21'];
    expect(days.map((day) => mayRemindOn(told(), day))).toEqual([true, false, false, true]);
    const postponement = { kind: 'planned', remindOn: '2026-12-19', lastPassedDrillId: PASSED.id };
    const scheduled = told({ reminders: { ...NOTHING, postponement } as typeof NOTHING });
    expect(days.map((day) => mayRemindOn(scheduled, day))).toEqual([true, true, false, true]);
  });

  test('a drill reminder shows the due date, the assignee, the last drill and action buttons', () => {
    const message = renderReminderMessage(
      buildTestConfig(),
      [told({ lastRecoveryText: 'The last recovery took 5 min 12 s, on Friday 2 October.', openFindingCount: 2 })],
      0,
      TODAY,
    );
    const headline = '*shop*: a drill is due Thursday 24 December, in 6 days. <@U0ANA>, it is your turn.';
    expect(message.text).toMatch(/^shop: a drill is due .* it is your turn\. The last drill .* 2 findings are open\.$/);
    const [first, second] = message.blocks;
    expect(first).toMatchObject({
      text: {
        text: `${headline}\nThe last drill passed 84 days ago, on Friday 25 September. The last recovery took 5 min 12 s, on Friday 2 October. 2 findings are open.`,
      },
    });
    expect(JSON.stringify(second)).toMatch(/Start drill.*Schedule.*Snooze.*Pass to next/);
  });

  test('a reminder explains a skipped assignee or an empty rotation', () => {
    const passedOver = [{ person: 'bo', why: 'left Slack' }] as const;
    expect(wordsOf(buildTestConfig(), told({ passedOver }))).toContain('Bo Larsen left Slack, so the turn passed on');
    expect(wordsOf(buildTestConfig(), told({ person: null }))).toContain('Correct drills.rota in muster.yaml');
  });

  test('a reminder has no Start drill button when no drill is due', () => {
    const openIssues = [{ id: 'away:x', reminderDays: ['2026-12-18'] as const, text: 'It runs in us-west-2.' }];
    const words = wordsOf(buildTestConfig(), told({ isRehearsalDue: false, openIssues }));
    expect(words).toContain('It runs in us-west-2.');
    expect(words).not.toContain('Start drill');
  });
});

test('a reminder for many applications stays within Slack’s limits, however long the texts', () => {
  const people = Object.fromEntries(
    Array.from({ length: 100 }, (_, index) => [`p${index}`, { name: LONG, slack: [`U0${index}`], approver: true }]),
  );
  const many = Array.from({ length: MAX_REMINDERS_PER_MESSAGE }, (_, index) =>
    told({
      application: `${'a'.repeat(28)}${index}`,
      person: 'p1',
      passedOver: Object.keys(people).map((person) => ({ person, why: 'left the rota' as const })),
      openIssues: Array.from({ length: 30 }, (_, n) => ({ id: `${n}`, reminderDays: [TODAY] as const, text: LONG })),
    }),
  );
  const message = renderReminderMessage({ ...buildTestConfig(), people }, many, 80, TODAY);
  expect(complaintsOfBlocks(message.blocks, 'message', '/blocks')).toEqual([]);
  expect(message.text.length).toBeLessThanOrEqual(4_000);
  expect(JSON.stringify(message.blocks.at(-1))).toContain('80 more follow in an hour');
});

test('each reminder dialog is valid for Slack, and shows the current state', () => {
  const postponement = {
    kind: 'snoozed',
    lastPassedDrillId: null,
    seq: 3,
    remindOn: '2026-12-25',
    by: 'bo',
    reason: LONG,
  } as const;
  const rehearsal = getNextRehearsal(INTERVAL, PASSED, NOTHING, TODAY);
  const ids = { reminder: 'shop', after: PASSED.id };
  const now = { ids, rehearsal, postponement, currentPerson: 'ana', nextPerson: 'chen', today: TODAY };
  for (const view of [
    renderScheduleModal(buildTestConfig(), now),
    renderSnoozeModal(buildTestConfig(), now),
    renderPassTurnModal(buildTestConfig(), now),
  ]) {
    expect(complaintsOfView(view, 'modal')).toEqual([]);
    expect(JSON.stringify(view)).toContain('Bo Larsen snoozed its reminders until Friday 25 December');
  }
});
