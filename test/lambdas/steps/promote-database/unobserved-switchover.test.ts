import { expect, test } from 'vitest';
import type { DatabaseObserved } from '../../../../core/aws/topology.ts';
import { ResponseCache } from '../../../../lambdas/runner/response-cache.ts';
import { listSwitchoverEvents } from '../../../../lambdas/steps/promote-database/unobserved-switchover.ts';
import { FAILOVER, SWITCHOVER } from '../../../core/acts.ts';
import { listMembers, observedDatabase, STANDBY } from '../../../core/fixture.ts';
import { timeoutError } from '../../aws.ts';
import { callAcceptedAt, databaseObservedAt, PLANNED_PROMOTE } from '../promotion.ts';
import { buildPromotionContext, databaseCalledAt, type History, noted } from '../promotion-events.ts';

const CALLED = [databaseCalledAt(SWITCHOVER, 99), callAcceptedAt(SWITCHOVER, 100)];
const [SEEN, UNOBSERVED] = [['switchover-seen'], ['switchover-unobserved']];

const moved = (synchronization: string | undefined): Partial<DatabaseObserved> => ({
  members: listMembers('standby').map((member) => (member.isWriter ? member : { ...member, synchronization })),
});
const getContext = (history: History, seconds: number) => buildPromotionContext(PLANNED_PROMOTE, history, seconds);
const seenAt = (seconds: number) =>
  noted({ kind: 'switchover-seen', at: new Date(getContext([], seconds).now_ms).toISOString() }, seconds);
const listKinds = (change: Partial<DatabaseObserved>, context: Parameters<typeof listSwitchoverEvents>[1]) =>
  listSwitchoverEvents(observedDatabase(change), context).map(({ data }) => 'note' in data && data.note.kind);

const STILL_SHOWN = { ...moved(undefined), failover: { status: 'switching-over', dataLossAllowed: false } };
const FORCED = [...CALLED, databaseCalledAt(FAILOVER, 170), callAcceptedAt(FAILOVER, 171)];

test.each<[string, Partial<DatabaseObserved>, History, number, string[]]>([
  ['nothing before the call', {}, [], 500, []],
  ['nothing right after the call', {}, CALLED, 119, []],
  ['that it still sees RDS', {}, CALLED, 120, SEEN],
  ['that less often after hours', {}, [...CALLED, seenAt(7_200)], 7_300, []],
  ['no doubt after 179 s, if the old writer follows', moved('connected'), CALLED, 279, []],
  ['a doubt after 180 s', moved('connected'), CALLED, 280, UNOBSERVED],
  ['no doubt after 59 s, if the old writer is being rebuilt', moved('pending-resync'), CALLED, 159, []],
  ['a doubt after 60 s, if the old writer is being rebuilt', moved('pending-resync'), CALLED, 160, UNOBSERVED],
  ['a doubt after 60 s, if the old writer has no status', moved(undefined), CALLED, 160, UNOBSERVED],
  ['no doubt about an earlier gap', moved(undefined), [...CALLED, seenAt(900)], 910, []],
  ['no doubt about a later gap', moved(undefined), [...CALLED, databaseObservedAt(STANDBY, 'moving', 150)], 900, []],
  ['no doubt while RDS still shows the switchover', STILL_SHOWN, CALLED, 900, []],
  ['no doubt about its own failover', moved(undefined), FORCED, 900, []],
])('a switchover records %s', (_, change, history, seconds, kinds) =>
  expect(listKinds(change, getContext(history, seconds))).toEqual(kinds),
);

test('an old response does not count as seeing RDS', async () => {
  const context = getContext(CALLED, 150);
  const responseCache = new ResponseCache(() => context.now_ms);
  await responseCache.callOrUseLast('cluster', async () => 1);
  expect(listKinds({}, { ...context, responseCache })).toEqual(SEEN);

  await responseCache.callOrUseLast('cluster', () => Promise.reject(timeoutError()));
  expect(listKinds({}, { ...context, responseCache })).toEqual([]);
});

test('a gap lasts until RDS responds', async () => {
  const context = getContext(CALLED, 130);
  const responseCache = new ResponseCache(() => context.now_ms + 40_000);
  await responseCache.callOrUseLast('cluster', async () => 1);
  expect(listKinds(moved('pending-resync'), { ...context, responseCache })).toEqual(UNOBSERVED);
});
