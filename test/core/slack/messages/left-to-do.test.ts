import { expect, test } from 'vitest';
import type { FollowUp } from '../../../../core/flows/follow-ups.ts';
import { formatDismissal, formatLeftToDo, sortFollowUps } from '../../../../core/slack/messages/left-to-do.ts';

const left = { operation: 'promote-shop-1', region: 'us-east-1' };
const format = (followUps: readonly FollowUp[], isAway = true) => formatLeftToDo(sortFollowUps(followUps), isAway);

test('the follow-ups of a forced promote contain warnings but no manual tasks', () => {
  expect(
    format([
      { ...left, kind: 'fence', countNouns: 'tasks' },
      { ...left, kind: 'code' },
      { ...left, kind: 'snapshot', snapshot: null },
      { ...left, kind: 'pin' },
      { ...left, kind: 'standby' },
    ]),
  ).toEqual({
    doNow: undefined,
    avoid:
      '*Until the failback:* there is no standby. Do not use us-east-1, and do not apply your infrastructure code.',
    later: undefined,
    goesOn: 'Muster keeps trying to stop the tasks in us-east-1, save lost rows and pin the health check.',
  });
});

test('the follow-ups ask to stop writers manually when Muster cannot stop them', () => {
  const standby: FollowUp = { ...left, kind: 'standby', hasOldWriter: true };
  expect(format([{ ...left, kind: 'fence', isLeftToPeople: true }, standby])).toMatchObject({
    doNow: '*Do this now:* stop whatever writes in us-east-1. Its database still takes writes, and they would be lost.',
    avoid: '*Until the failback:* there is no standby.',
  });
  expect(format([standby]).avoid).toContain('The old database in us-east-1 still takes writes.');
});

test('the follow-ups number manual tasks and list Muster’s own retries separately', () => {
  expect(
    format([
      { ...left, kind: 'skipped', says: 'Work was skipped.', byHand: '"Warm up"', unstarted: 'orders' },
      { ...left, kind: 'snapshot', snapshot: null, isAtRisk: true },
    ]),
  ).toMatchObject({
    doNow: expect.stringMatching(/^\*Do this now\*\n1\. Finish by hand .*"Warm up"\.\n2\. Copy AWS’s snapshot/),
    goesOn: 'Muster keeps trying to bring orders to full capacity.',
  });
});

test('no follow-up mentions a failback once the application is back home', () => {
  const followUps: readonly FollowUp[] = [
    { ...left, kind: 'code' },
    { ...left, kind: 'snapshot', snapshot: 'muster-rescue-1' },
  ];
  expect(format(followUps, false)).toMatchObject({
    avoid: '*Note:* do not apply your infrastructure code.',
    later: expect.stringMatching(/the rows that the promote lost, from the snapshot `muster-rescue-1`/),
  });
});

test('the follow-ups suggest `/dr reprotect` when home’s database is stale', () => {
  const { later } = format([{ ...left, kind: 'standby', reprotectCommand: '/dr reprotect shop' }]);
  expect(later).toBe(
    '*When you have time:* if you do not fail back, build a standby in us-east-1: `/dr reprotect shop`.',
  );
});

test.each([
  [true, '*Next:* stop your jobs and scripts from using the old database.'],
  [false, 'Muster knows of nothing else.'],
])('a move’s closing sentence depends on whether the old database accepts writes (%s)', (hasOldWriter, sentence) => {
  expect(formatDismissal(sortFollowUps([{ ...left, kind: 'standby', hasOldWriter }]), false)).toBe(sentence);
});

test('a deadline takes the room of routine work, but not of missing capacity', () => {
  const items = sortFollowUps([
    { ...left, kind: 'fence' },
    { ...left, kind: 'pin' },
    { ...left, kind: 'skipped', says: 'Work was skipped.', unstarted: 'orders' },
    { ...left, kind: 'backup', expiresAt: '2026-11-21T23:13:00.000Z', isExpired: false },
  ]);
  expect(formatLeftToDo(items, true)).toMatchObject({
    avoid: expect.stringContaining('do not use us-east-1'),
    goesOn: 'Muster keeps trying to bring orders to full capacity.',
  });
});
