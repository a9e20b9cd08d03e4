import { expect, test } from 'vitest';
import type { Config } from '../../../core/base/config/schema.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { mergeAwayGroups } from '../../../core/reminders/away-groups.ts';
import { foldReminders } from '../../../core/reminders/fold.ts';
import { findLastMoveIssue } from '../../../core/reminders/open-issues.ts';
import { renderReminderMessage } from '../../../core/reminders/reminder-message.ts';
import { type ApplicationReminders, assignReminders, findDueReminder } from '../../../core/reminders/round.ts';
import { buildTestConfig, getShop } from '../fixture.ts';

const NAMES = ['shop', 'blog', 'orders', 'billing', 'wiki'];
const STORE = {
  store: [
    ['orders', 'billing'],
    ['shop', 'blog'],
  ],
};
const LOCK = { id: 'lock:1', reminderDays: ['2026-12-15'], text: 'Locked by Bo.' } as const;

const buildConfig = (groups: object = STORE, changes: Record<string, object> = {}) =>
  ({
    ...buildTestConfig(),
    applications: Object.fromEntries(NAMES.map((name) => [name, { ...getShop(), ...changes[name] }])),
    groups,
  }) as Config;

const buildHome = (application: string, changes: Partial<ApplicationReminders> = {}): ApplicationReminders => ({
  application,
  lastPassedDrill: undefined,
  reminders: foldReminders([]),
  openIssues: [],
  isRehearsalOnHold: true,
  ...changes,
});

function buildAway(application: string, { day = '2026-12-14', report = {} } = {}): ApplicationReminders {
  const promote = {
    id: application,
    steps: new Map(),
    rounds: [],
    home: {},
    plan: { kind: 'promote', to: 'us-west-2', from: 'us-east-1', database: { method: 'none' } },
    ended: { outcome: 'succeeded', at: `${day}T09:00:00Z`, report },
  } as unknown as Operation;
  const issue = findLastMoveIssue(application, getShop(), [promote], 'UTC', day);
  return buildHome(application, { openIssues: issue ? [issue] : [], lastMoveDay: day });
}

/** The state after a reminder on 15 December. Earlier versions sent one to each member, with the same topic. */
const remind = (topic: string, snoozedUntil?: string): ApplicationReminders['reminders'] => ({
  ...foldReminders([]),
  sentReminders: [
    {
      id: 'r',
      seq: 1,
      sentAt: '',
      sentOn: '2026-12-15',
      topicIds: [topic],
      isDeliveryUnknown: false,
      message: undefined,
    },
  ],
  postponement: snoozedUntil
    ? { kind: 'snoozed', lastPassedDrillId: null, seq: 2, remindOn: snoozedUntil, by: 'ana', reason: '' }
    : undefined,
});

const listDue = (states: readonly ApplicationReminders[], today = '2026-12-15', config = buildConfig()) =>
  mergeAwayGroups(config, states, today).flatMap((state) => findDueReminder(config, state, today) ?? []);
const listCommands = (...args: Parameters<typeof listDue>) =>
  listDue(...args).map(
    ({ application, openIssues }) => `${application}: ${/`(.*)`/.exec(openIssues[0]?.text ?? '')?.[1]}`,
  );

function render(states: readonly ApplicationReminders[]): string {
  const entries = assignReminders(listDue(states), states, buildConfig(), new Set(), '').map((entry) => ({
    ...entry,
    lastPassedDrill: undefined,
    lastRecoveryText: undefined,
    openFindingCount: 0,
  }));
  return JSON.stringify(renderReminderMessage(buildConfig(), entries, 0, '2026-12-15').blocks);
}

const ALL_AWAY = NAMES.map((name) => buildAway(name));

test('a group that is away is one entry, in the order of its waves, and names the members without a standby', () => {
  const text = render(ALL_AWAY.with(0, buildAway('shop', { report: { noStandbySince: '2026-12-14T08:50:00Z' } })));
  expect(text).toContain('1 group and 1 application need you.');
  expect(text).toContain('The group *store* needs attention.');
  expect(text).toContain(
    'orders, billing, shop, blog run in us-west-2 since Monday 14 December. shop runs without a standby. When us-east-1 is healthy, run `/dr failback store`.',
  );
  expect(text.match(/it is your turn/g)).toHaveLength(2);
});

test('locks stay with their application', () => {
  const text = render(ALL_AWAY.map((state) => ({ ...state, openIssues: [...state.openIssues, LOCK] })));
  expect(text).toContain('*orders* and its group *store* need attention.');
  expect(text.match(/Locked by Bo/g)).toHaveLength(5);
  expect(text.match(/dr failback \w+/g)).toEqual(['dr failback store', 'dr failback wiki']);
});

test('the next member takes over on the day after the carrier’s failback, or after the group’s snooze', () => {
  const build = (reminders: ApplicationReminders['reminders']) => [
    buildHome('orders', { lastMoveDay: '2026-12-16', reminders }),
    ...['shop', 'blog', 'billing'].map((name) => buildAway(name)),
  ];
  const takeover = ['billing: /dr failback store'];
  expect(listCommands(build(remind('away:orders')), '2026-12-16')).toEqual([]);
  expect(listCommands(build(remind('away:orders')), '2026-12-17')).toEqual(takeover);
  expect(listCommands(build(remind('away:orders', '2026-12-22')), '2026-12-21')).toEqual([]);
  expect(listCommands(build(remind('away:orders', '2026-12-22')), '2026-12-22')).toEqual(takeover);
  expect(listCommands(build(remind('rehearsal:first', '2026-12-22')), '2026-12-17')).toEqual(takeover);
});

test('the last member that is away waits for the earlier failback and the group’s snooze too', () => {
  const build = (snoozedUntil?: string) => [
    buildHome('orders', { lastMoveDay: '2026-12-16', reminders: remind('away:orders', snoozedUntil) }),
    buildAway('blog'),
  ];
  const own = ['blog: /dr failback blog'];
  expect(listCommands(build(), '2026-12-16')).toEqual([]);
  expect(listCommands(build(), '2026-12-17')).toEqual(own);
  expect(listCommands(build('2026-12-22'), '2026-12-21')).toEqual([]);
  expect(listCommands(build('2026-12-22'), '2026-12-22')).toEqual(own);
});

test('the snooze of an earlier stay does not delay the reminder of a new one', () => {
  const states = [
    buildHome('orders', { lastMoveDay: '2026-12-16', reminders: remind('away:orders', '2026-12-22') }),
    ...['shop', 'blog'].map((name) => buildAway(name, { day: '2026-12-17' })),
  ];
  expect(listCommands(states, '2026-12-18')).toEqual(['shop: /dr failback store']);
});

test('the last member that is away, and one that Muster may not move, keep their own reminders', () => {
  expect(listCommands([buildHome('orders'), buildAway('blog')])).toEqual(['blog: /dr failback blog']);
  const config = buildConfig(STORE, { orders: { mode: 'observe' } });
  expect(listDue(ALL_AWAY, '2026-12-15', config).map(({ application }) => application)).toEqual([
    'orders',
    'billing',
    'wiki',
  ]);
});

test('an application in several groups is in one reminder', () => {
  const withAll = buildConfig({ all: [NAMES], ...STORE });
  expect(listCommands(ALL_AWAY, '2026-12-15', withAll)).toEqual(['shop: /dr failback all']);
  expect(listCommands(ALL_AWAY.slice(0, 4), '2026-12-15', withAll)).toEqual(['orders: /dr failback store']);
  const overlapping = buildConfig({ a: [['shop', 'blog', 'orders']], b: [['orders', 'billing', 'wiki']] });
  expect(listCommands(ALL_AWAY, '2026-12-15', overlapping)).toEqual([
    'shop: /dr failback a',
    'billing: /dr failback b',
  ]);
});

test('members that were reminded one by one go on weekly as one, and a latecomer brings a reminder forward', () => {
  const reminded = ALL_AWAY.slice(0, 4).map((state) => ({ ...state, reminders: remind(`away:${state.application}`) }));
  expect(listCommands(reminded, '2026-12-21')).toEqual([]);
  expect(listCommands(reminded, '2026-12-22')).toEqual(['orders: /dr failback store']);
  const withLatecomer = reminded.with(0, buildAway('shop', { day: '2026-12-16' }));
  expect(listCommands(withLatecomer, '2026-12-17')).toEqual(['orders: /dr failback store']);
});
