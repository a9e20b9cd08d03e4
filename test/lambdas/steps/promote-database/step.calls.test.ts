import { afterEach, describe, expect, test, vi } from 'vitest';
import type { DatabaseObserved } from '../../../../core/aws/topology.ts';
import { known, unknown } from '../../../../core/base/observed.ts';
import { findWriterRegion } from '../../../../core/data/database-state.ts';
import {
  decideBlockedBeforeCall,
  findBlockerBeforeCall,
} from '../../../../lambdas/steps/promote-database/before-call.ts';
import { listFailoverEvents } from '../../../../lambdas/steps/promote-database/calls.ts';
import { decidePromotion, promoteDatabase } from '../../../../lambdas/steps/promote-database/step.ts';
import { DETACH, FAILOVER, SWITCHOVER } from '../../../core/acts.ts';
import {
  database,
  HOME,
  HOME_CLUSTER,
  later,
  members,
  planned,
  STANDBY,
  STANDBY_CLUSTER,
  service,
  timed,
} from '../../../core/fixture.ts';
import { fakeAws, namesOf } from '../../aws.ts';
import { actsIn, changesOf, ended } from '../fixture.ts';
import { accepted, before, cluster, healthy, lost, moved, observed, resumed } from '../promotion.ts';
import {
  asked,
  called,
  createContext,
  decided,
  givenUp,
  type History,
  homeAnswered,
  noted,
  type Planned,
  refused,
  SHOP,
} from '../promotion-events.ts';

afterEach(() => vi.restoreAllMocks());

const READY = [ended('fence', 90, 'not-needed'), ended('scale-out', 95)];
const SWITCHED = [...READY, called(SWITCHOVER, 100), accepted(SWITCHOVER, 101)];
const FAILED_OVER = [called(FAILOVER, 100), accepted(FAILOVER, 101)];
const FORCED = [asked(lost.plan, 150), decided('approved', 160)];
const sawFailover = (seconds: number) => noted({ kind: 'failover-observed' }, seconds);
const decide = (from: Planned, events: History, seconds: number, seen = before) =>
  decidePromotion(seen, createContext(from, events, seconds));

describe('promotion preconditions', () => {
  test.each<[string, Planned, History, string]>([
    ['a lost home', lost, [], 'change'],
    ['a lost home that has answered since the plan', lost, [homeAnswered(70)], 'wait'],
    ['a lost home whose last answer is no newer than the plan', lost, [homeAnswered(0)], 'change'],
    ['a home that has answered and was fenced', lost, [homeAnswered(70), ended('fence', 90)], 'change'],
    ['an impaired home', planned('impaired'), [], 'wait'],
  ])('a failover waits for the fence only when home is reachable: %s', (_, from, events, expected) => {
    const decision = decide(from, events, 100);
    expect(decision).toMatchObject(expected === 'wait' ? { do: 'wait', waitsForStep: true } : { do: 'change' });
  });

  test.each<[string, Planned, History, number, boolean]>([
    ['a switchover, 21 s after preflight', healthy, READY, 101, true],
    ['a switchover, 20 s after preflight', healthy, READY, 100, false],
    ['a switchover that waits for the scale-out', healthy, READY.slice(0, 1), 200, false],
    ['a failover', lost, READY, 200, false],
  ])('blockers are searched again only when a switchover is due: %s', async (_, from, events, seconds, isSearched) => {
    fakeAws();
    const search = findBlockerBeforeCall(createContext(from, [ended('preflight', 80), ...events], seconds));
    expect(search !== undefined).toBe(isSearched);
    await search;
  });

  test.each(['fence', 'scale-out', 'own-capacity'] as const)(
    'waits for a transient blocker until 3 minutes after %s',
    (step) => {
      const decideAt = (seconds: number) =>
        decideBlockedBeforeCall({ why: 'x', isTransient: true }, createContext(healthy, [ended(step, 500)], seconds))
          .do;
      expect([decideAt(679), decideAt(680)]).toEqual(['wait', 'pause']);
    },
  );

  test('records the last replicated time for a failover but not for a switchover', () => {
    expect(changesOf(decide(healthy, READY, 100)).map(({ change }) => [change?.before, change?.after])).toEqual([
      [{ writer: HOME_CLUSTER }, { writer: STANDBY_CLUSTER }],
    ]);
    expect(changesOf(decide(lost, [], 100))[0]?.change?.before).toEqual({
      writer: HOME_CLUSTER,
      copiedUntil: later(89.8),
    });
  });

  describe('a fallback failover', () => {
    const decideWithTasks = (count: number, seen = before) => {
      const value = service({ region: HOME, min: count, desired: count, running: count, healthy: count });
      const services = SHOP.services.map(({ name }) => ({ ok: true, value: { ...value, name } }) as const);
      const observation = { database: seen, homeFence: { listeners: [], services, workers: [] } };
      return promoteDatabase.decide(observation, createContext(healthy, [...READY, ...FORCED], 161));
    };
    test('stops the tasks at home before calling a fallback failover', () => {
      expect(actsIn(decideWithTasks(2))).toMatchObject(
        SHOP.services.map(() => ({ region: HOME, capacity: { desired: 0 } })),
      );
    });
    test('a fallback failover records that home was fenced', () => {
      expect(changesOf(decideWithTasks(0))).toMatchObject([{ act: FAILOVER, change: { before: { home: 'fenced' } } }]);
    });
    test('finishes without waiting for the fence when the writer has already moved', () => {
      expect(decideWithTasks(2, moved).do).toBe('done');
    });
  });

  test('creates the standby’s missing database instance despite a blocker', async () => {
    const standbyCluster = known({ arn: STANDBY_CLUSTER, status: 'available', engineVersion: '16.4', instances: [] });
    const headless = known(database({ standbyCluster }));
    const app = { ...SHOP, database: { ...SHOP.database, addInstance: { class: 'db.r6g.large' } } };
    const context = createContext(planned('lost', { app, topology: { database: headless } }), [], 100, app);
    const decision = promoteDatabase.decide(
      { database: headless, homeFence: undefined, blocker: { why: 'x' } },
      context,
    );
    expect(actsIn(decision)).toMatchObject([{ kind: 'create-instance' }]);
    const { action } = changesOf(decision)[0] ?? expect.unreachable();
    const calls = fakeAws({ CreateDBInstance: {} });
    await promoteDatabase.perform(action, context);
    expect(namesOf(calls)).toContain('us-west-2 CreateDBInstance');
    const failure = { kind: 'refused', code: 'InsufficientDBInstanceCapacity', text: 'full' } as const;
    expect(promoteDatabase.handleRefusal?.(action, failure, context)).toMatchObject({ do: 'pause' });
  });

  test('calls no promotion when RDS is unreachable or the plan’s method is `adopt`', () => {
    expect(decide(lost, [], 100, unknown('silent'))).toEqual({ do: 'wait', why: 'silent', isUnobserved: true });
    expect(decide(planned('lost', { topology: { database: moved } }), [], 100).do).toBe('pause');
  });
});

test('a switchover pauses after 10 minutes if RDS is silent and users cannot write', () => {
  const decideAt = (seconds: number, canWrite: 'all' | 'none') => {
    const data = { at: later(120), canWrite, regions: [], routedTo: [], writer: null };
    const users = timed({ type: 'users-observed', by: 'muster:reconciler', data }, 120);
    return decide(healthy, [...SWITCHED, users], seconds, unknown('no answer', 'silent')).do;
  };
  expect([decideAt(700, 'none'), decideAt(701, 'none'), decideAt(701, 'all')]).toEqual(['wait', 'pause', 'wait']);
});

describe('a second call', () => {
  const cancelled = [...FAILED_OVER, givenUp(FAILOVER, 160)];
  test.each<[string, History, number, string]>([
    ['waits 30 s after a call without an answer', [called(FAILOVER, 100)], 129, 'wait'],
    ['is made 30 s after a call without an answer', [called(FAILOVER, 100)], 130, 'change'],
    [
      'is made also minutes later, without a pause',
      [called(FAILOVER, 100), observed(HOME, 'settled', 90)],
      400,
      'change',
    ],
    ['is made at once after a refusal', [called(FAILOVER, 100), refused(FAILOVER, 101)], 102, 'change'],
    ['is not made after an accepted call', FAILED_OVER, 200, 'wait'],
    ['needs a Retry if AWS gave the move up', cancelled, 900, 'pause'],
    [
      'needs a Retry made after AWS cancelled the first',
      [...FAILED_OVER, resumed(160), givenUp(FAILOVER, 160)],
      170,
      'pause',
    ],
    ['is made when Retry follows a cancellation', [...cancelled, resumed(161)], 170, 'change'],
    [
      'needs no Retry if AWS gave up another method',
      [called(SWITCHOVER, 100), givenUp(SWITCHOVER, 160)],
      170,
      'change',
    ],
  ])('a second failover call %s', (_, events, seconds, expected) => {
    expect(decide(lost, events, seconds).do).toBe(expected);
  });
});

describe('detection of a cancelled promotion', () => {
  const seenBack = [observed(HOME, 'moving', 105), observed(HOME, 'settled', 110)];
  test.each<[string, History, number]>([
    ['2 minutes after AWS accepted it, if nothing ever moved', FAILED_OVER, 221],
    ['30 s after it was last seen', [...FAILED_OVER, ...seenBack], 140],
    [
      'only from observations made after AWS accepted it',
      [called(FAILOVER, 100), ...seenBack, accepted(FAILOVER, 110)],
      230,
    ],
  ])('a failover counts as cancelled %s', (_, events, seconds) => {
    expect(decide(lost, events, seconds - 1).do).toBe('wait');
    expect(decide(lost, events, seconds)).toMatchObject({ do: 'pause', cancelled: FAILOVER });
    expect(decide(lost, events, seconds, known(database({ status: 'modifying' }))).do).toBe('wait');
  });

  test.each<[string, History]>([
    ['were asked about', FORCED.slice(0, 1)],
    ['have approved', FORCED],
  ])('records a cancelled switchover without pausing when approvers %s its fallback', (_, round) => {
    expect(decide(healthy, [...SWITCHED, ...round], 220).do).not.toBe('cancelled');
    expect(decide(healthy, [...SWITCHED, ...round], 221)).toMatchObject({ do: 'cancelled', cancelled: SWITCHOVER });
  });

  const lostRound = asked(lost.plan, 160, { lostRegion: HOME });
  const homeLost = timed(
    { type: 'region-observed', by: 'muster:reconciler', data: { region: HOME, isLost: true } },
    140,
  );
  const unanswered = [...READY, called(SWITCHOVER, 100), homeLost];
  test('an unanswered switchover counts as cancelled 30 seconds after a failover is proposed', () => {
    expect(decide(healthy, [...unanswered, lostRound], 189).do).toBe('wait');
    expect(decide(healthy, [...unanswered, lostRound], 190)).toMatchObject({ do: 'cancelled', isUnanswered: true });
  });
  test.each<[string, History, Partial<DatabaseObserved>]>([
    ['home is not lost', [...unanswered, asked(lost.plan, 160)], {}],
    ['the question was withdrawn', [...unanswered, lostRound, decided('not-needed', 170)], {}],
    ['RDS is busy', [...unanswered, lostRound], { status: 'modifying' }],
    [
      'AWS accepted it a moment ago',
      [...unanswered, accepted(SWITCHOVER, 150), lostRound, decided('declined', 170)],
      {},
    ],
  ])('a switchover does not count as cancelled if %s', (_, events, change) => {
    expect(decide(healthy, events, 200, known(database(change))).do).not.toBe('cancelled');
  });
});

describe('the result of promote-database', () => {
  const fallback = [...SWITCHED, ...FORCED, called(FAILOVER, 170)];
  const earlier = [called(FAILOVER, 70), refused(FAILOVER, 71)];
  test.each<[string, History, string | null]>([
    ['an accepted switchover', SWITCHED, 'switchover'],
    ['a fallback without an answer', fallback, 'failover'],
    ['an accepted fallback', [...fallback, accepted(FAILOVER, 171)], 'failover'],
    ['a refused fallback', [...fallback, refused(FAILOVER, 171)], 'switchover'],
    ['a refused fallback, with a failover seen', [...fallback, refused(FAILOVER, 171), sawFailover(180)], 'failover'],
    ['a failover by hand', [...SWITCHED, sawFailover(100)], null],
    ['a failover by hand, after an older call of Muster', [...earlier, ...SWITCHED, sawFailover(150)], null],
    ['a failover seen before the switchover', [sawFailover(80), ...SWITCHED], 'switchover'],
    ['an accepted failover before a switchover’s try', [...FAILED_OVER, called(SWITCHOVER, 110)], 'failover'],
    [
      'a detach that left the cluster a member',
      [...FAILED_OVER, called(DETACH, 170), accepted(DETACH, 171)],
      'failover',
    ],
  ])('reports which method moved the writer after %s', (_, events, by) => {
    const decision = decide(healthy, events, 200, moved);
    expect(decision).toMatchObject({ do: 'done', outcome: by === null ? 'adopted' : 'done', data: { by } });
    expect(decision).not.toHaveProperty('data.standalone');
    expect(decision).not.toHaveProperty('detail', expect.stringContaining('address'));
  });

  test.each<[History, string, string, string]>([
    [SWITCHED, 'failing-over', 'a failover that Muster did not call', 'failover by hand'],
    [READY, 'failing-over', 'was already in us-west-2', 'moved before this operation'],
    [SWITCHED, 'available', 'by switchover', 'replication lag'],
    [[...SWITCHED, called(FAILOVER, 170)], 'available', 'by failover', 'replication lag'],
  ])('says who moved the writer (%#)', (events, status, detail, why) => {
    expect(decide(healthy, events, 200, known(database({ members: members('standby'), status })))).toMatchObject({
      detail: expect.stringContaining(detail),
      data: { why: expect.stringContaining(why) },
    });
  });

  test('a completed detach reports the database’s new endpoint', () => {
    const endpoint = 'shop-usw2.cluster.example.com';
    const instances = [{ id: 'shop-usw2-1', status: 'available' }];
    const standbyCluster = known({
      arn: STANDBY_CLUSTER,
      status: 'available',
      engineVersion: '16.4',
      instances,
      endpoint,
    });
    const detaching = planned('lost', { topology: { database: known(database({ homeVersion: known('16.3') })) } });
    const alone = known(database({ members: members('home').slice(0, 1), standbyCluster }));
    expect(decide(detaching, [...FAILED_OVER, called(DETACH, 170)], 200, alone)).toMatchObject({
      detail: expect.stringContaining(endpoint),
      data: { by: 'detach', standalone: true, endpoint },
    });
  });

  test('a promotion ends unconfirmed after 10 minutes without an available instance', () => {
    const seen = known(database({ members: members('standby'), standbyCluster: cluster('available', 'rebooting') }));
    const decideAt = (seconds: number, writer: string) =>
      decide(lost, [...FAILED_OVER, observed(writer, 'moving', 150)], seconds, seen);
    expect([decideAt(749, STANDBY).do, decideAt(750, HOME).do]).toEqual(['wait', 'wait']);
    expect(decideAt(750, STANDBY)).toMatchObject({ do: 'done', outcome: 'unconfirmed' });
  });
});

describe('the ledger events of promote-database', () => {
  const failing = { status: 'failing-over' };
  test.each<[string, Planned, History, Partial<DatabaseObserved>, number]>([
    ['records a failover seen before the switchover', healthy, READY, failing, 1],
    [
      'records a failover seen after an unanswered fallback call',
      healthy,
      [...SWITCHED, ...FORCED, called(FAILOVER, 170)],
      failing,
      1,
    ],
    [
      'recognises a failover by IsDataLossAllowed',
      healthy,
      SWITCHED,
      { failover: { status: 'pending', dataLossAllowed: true } },
      1,
    ],
    [
      'records no failover when IsDataLossAllowed is false',
      healthy,
      SWITCHED,
      { ...failing, failover: { status: 'pending', dataLossAllowed: false } },
      0,
    ],
    ['records an observed failover only once', healthy, [...READY, sawFailover(150)], failing, 0],
    [
      'does not record its own accepted failover as external',
      healthy,
      [...SWITCHED, called(FAILOVER, 170), accepted(FAILOVER, 171)],
      failing,
      0,
    ],
    ['records no external failover during a forced move', lost, [], failing, 0],
  ])('promote-database %s', (_, from, events, change, count) => {
    expect(listFailoverEvents(database(change), createContext(from, events, 200))).toHaveLength(count);
  });

  const adopting = planned('lost', { topology: { database: known(database(failing)) } });
  const unseenStandby = known(database({ members: members('home').slice(0, 1), standbyCluster: unknown('silent') }));
  const moving = { writer: HOME, movement: 'moving' };
  test.each<[string, Planned, History, typeof before, readonly object[]]>([
    ['the place in the plan', lost, [], before, []],
    ['the first check of an adopted move', adopting, [], before, [{ writer: HOME, movement: 'settled' }]],
    ['a move that begins', lost, [], known(database(failing)), [moving]],
    ['a failover by hand', healthy, [], known(database(failing)), [moving, { note: { kind: 'failover-observed' } }]],
    ['the new writer', lost, [], moved, [{ writer: STANDBY, movement: 'settled' }]],
    ['the same writer again', lost, [observed(STANDBY, 'settled', 150)], moved, []],
    ['no answer', healthy, [], unknown('silent'), []],
    ['a standby that may be detached', lost, [observed(STANDBY, 'settled', 150)], unseenStandby, []],
    ['an unread standby before the writer has moved', lost, [], unseenStandby, []],
  ])('records the writer only when it changes: %s', (_, from, events, seen, expected) => {
    const news = promoteDatabase.listEventsToRecord?.(
      { database: seen, homeFence: undefined },
      createContext(from, events, 200),
    );
    expect(news?.map(({ data }) => data)).toMatchObject(expected);
  });

  test('names no writer while a standby that has left the global database cannot be read', () => {
    const findWriterAmong = (count: number) =>
      findWriterRegion(
        database({ members: members('home').slice(0, count), standbyCluster: unknown('silent') }),
        STANDBY,
      );
    expect([findWriterAmong(2), findWriterAmong(1)]).toEqual([HOME, null]);
  });
});

test.each<[string, History, boolean]>([
  ['before the call', [observed(HOME, 'moving', 105)], true],
  ['after a call that moved nothing', [called(FAILOVER, 100)], true],
  ['after a refusal', [called(FAILOVER, 100), refused(FAILOVER, 101), observed(HOME, 'moving', 105)], true],
  ['not once a call without an answer moves the writer', [called(FAILOVER, 100), observed(HOME, 'moving', 105)], false],
])('reads the lag only while a promotion call may still follow: %s', async (_, events, isRead) => {
  const calls = fakeAws({
    DescribeGlobalClusters: { GlobalClusters: [{ Status: 'available', GlobalClusterMembers: [] }] },
  });
  await promoteDatabase.observe(createContext(lost, events, 110));
  expect(namesOf(calls).includes('us-west-2 GetMetricData')).toBe(isRead);
});

test('promote-database pauses after one hour, or three after a second approval request', () => {
  const getLimit_s = (events: History) =>
    promoteDatabase.getTimeLimit_s(SHOP, createContext(healthy, events, 200).operation);
  expect([getLimit_s([]), getLimit_s(FORCED)]).toEqual([3_600, 10_800]);
  expect(promoteDatabase).toMatchObject({ atLimit: 'pause', pollsWhilePaused: true });
});
