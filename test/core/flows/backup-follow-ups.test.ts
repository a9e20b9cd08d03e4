import { expect, test } from 'vitest';
import { listBackupFollowUps } from '../../../core/flows/backup-follow-ups.ts';
import { formatGroupDeadlines, formatGroupEndLines } from '../../../core/groups/end-lines.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { formatPlainSummary, renderNotificationReply, renderRootMessage } from '../../../core/slack/messages/root.ts';
import { TEAM_CONFIG } from '../messages-world.ts';
import { buildPromote } from '../report/lost-rows-promote.ts';

const FRIDAY = '2026-11-20T23:30:00.000Z';
const MONDAY = '2026-11-23T09:00:00.000Z';

const listViews = (promote: Operation, now: string): string[] => [
  renderRootMessage(promote, TEAM_CONFIG, now).text,
  renderNotificationReply(promote, TEAM_CONFIG, now).text,
  formatPlainSummary(promote, TEAM_CONFIG, now),
  formatGroupEndLines([promote], TEAM_CONFIG, true, now).join(),
];

test.each([
  [{ backupRetention_days: 1 }, FRIDAY, /By .*2026-11-21 23:13:00 UTC\W+to list lost rows/],
  [{ backupRetention_days: 7 }, MONDAY, /By .*2026-11-27 23:13:00 UTC/],
  [{ backupRetention_days: 1 }, MONDAY, /lost rows has expired/],
  [{ backupRetention_days: 1, engine: 'postgres' }, MONDAY, /lost rows may have expired/],
  [{ backupRetention_days: 1, engine: 'mariadb' }, MONDAY, /lost rows may have expired/],
  [{ backupRetention_days: 1, engine: 'aurora-mysql' }, MONDAY, /lost rows has expired/],
  [{ backupRetention_days: 1, engine: 'mysql' }, FRIDAY, /By .*2026-11-21 23:11:00 UTC/],
  [{}, MONDAY, /lost rows may have expired/],
  [{ by: null, copiedUntil: null }, FRIDAY, /As soon as you can\W+to list lost rows/],
])('every view of the end names the backup’s deadline (%o at %s)', (data, now, expected) => {
  for (const text of listViews(buildPromote({ data }), now)) expect(text).toMatch(expected);
});

test.each([{ data: { engine: 'docdb' } }, { data: { by: 'switchover' as const } }])(
  '%o has no base to restore',
  (setup) => {
    expect(listBackupFollowUps([buildPromote(setup)], FRIDAY)).toEqual([]);
  },
);

test('a group names its earliest deadline once', () => {
  const members = [buildPromote({ data: { backupRetention_days: 7 } }), { ...buildPromote(), application: 'blog' }];
  expect(formatGroupDeadlines(members, TEAM_CONFIG, FRIDAY)).toEqual([expect.stringMatching(/2026-11-21.*shop.*blog/)]);
});

test('after a later move, an expired backup leaves the list within a week', () => {
  const moves = [{ ...buildPromote({ data: { by: 'switchover' } }), id: 'later' }, buildPromote()];
  expect(listBackupFollowUps(moves, MONDAY)).toMatchObject([{ isExpired: true }]);
  expect(listBackupFollowUps(moves, '2026-11-30T00:00:00.000Z')).toEqual([]);
});
