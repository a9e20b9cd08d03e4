import { afterEach, describe, expect, test, vi } from 'vitest';
import type { RdsInstance } from '../../../../core/aws/rds-instance.ts';
import type { DatabaseObserved } from '../../../../core/aws/topology.ts';
import { known, unknown } from '../../../../core/base/observed.ts';
import { getMoveRules } from '../../../../core/data/kinds.ts';
import { SUCCESSOR_TAG } from '../../../../core/data/newest-data.ts';
import type { ReplicaApp } from '../../../../core/data/rds-replica/config.ts';
import { toClusterObserved, toMembership } from '../../../../core/data/rds-replica/instance.ts';
import {
  type OldRegionTaskState,
  observeOldRegionTasks,
} from '../../../../lambdas/steps/promote-database/last-writes.ts';
import { decidePromotion, promoteDatabase } from '../../../../lambdas/steps/promote-database/step.ts';
import { DATABASE_NAME } from '../../../../sandbox/rehearsal/scenarios/switch-configs.ts';
import { withReplica } from '../../../../sandbox/world/databases.ts';
import { buildPlanAndFacts, eventAt, HOME, observedDatabase, STANDBY, timeAt } from '../../../core/fixture.ts';
import { fakeAws, timeoutError } from '../../aws.ts';
import { listDecidedActs, stepDone } from '../fixture.ts';
import { callAcceptedAt, databaseObservedAt, PLANNED_PROMOTE } from '../promotion.ts';
import {
  asked,
  buildPromotionContext,
  databaseCalledAt,
  decided,
  givenUp,
  type History,
  lifted,
  noted,
  refused,
  SHOP,
} from '../promotion-events.ts';

afterEach(() => vi.restoreAllMocks());

const APP = withReplica(SHOP);
const PROMOTED: RdsInstance = {
  DBInstanceArn: `arn:aws:rds:${STANDBY}:111122223333:db:shop-usw2`,
  DBInstanceStatus: 'available',
  Engine: 'mysql',
};
const REPLICA: RdsInstance = {
  ...PROMOTED,
  ReadReplicaSourceDBInstanceIdentifier: `arn:aws:rds:${HOME}:111122223333:db:shop-use1`,
  StatusInfos: [{ StatusType: 'read replication', Status: 'replicating' }],
};
/** The replica has every write until this second. */
const copiedUntil = (seconds: number, instance = REPLICA, applied_s = seconds) =>
  known<DatabaseObserved>({
    ...observedDatabase(),
    globalCluster: 'shop-usw2',
    ...toMembership(APP as ReplicaApp, instance),
    standbyCluster: known(toClusterObserved(APP as ReplicaApp, instance)),
    homeVersion: unknown('not asked'),
    replica: {
      instance,
      homeInstance: undefined,
      lagPoints: [{ value: 0, age_s: 10 }],
      replicatedUntil_ms: Date.parse(timeAt(seconds)),
      appliedUntil_ms: Date.parse(timeAt(applied_s)),
    },
  });
const PLANNED = buildPlanAndFacts('healthy', { app: APP, topology: { database: copiedUntil(-10) } });
const PROMOTION = getMoveRules(PLANNED.plan).call?.act ?? expect.unreachable();
const SCALED = stepDone('scale-out', 90);
const FENCED = [SCALED, stepDone('fence', 110, 'done', { fence: 'fenced' })];
const UNCONFIRMED = [SCALED, stepDone('fence', 110, 'unconfirmed', { fence: 'unknown' })];
const BROKEN = [...FENCED, noted({ kind: 'fence-broken' }, 115)];
const FALLBACK = { do: 'ask', plan: { forced: true, database: { method: 'detach' } } };

interface Moment {
  readonly events?: History;
  readonly tasks?: OldRegionTaskState;
  readonly copied_s?: number;
  readonly seconds?: number;
  readonly blocker?: { readonly why: string };
}
function arrange({ events = FENCED, tasks = 'stopped', copied_s = 111, seconds = 130, blocker }: Moment) {
  const observation = { database: copiedUntil(copied_s), homeFence: undefined, oldRegionTasks: tasks, blocker };
  return [observation, buildPromotionContext(PLANNED, events, seconds, APP)] as const;
}
const decide = (moment: Moment) => promoteDatabase.decide(...arrange(moment));

describe('the old region’s tasks', () => {
  type Counts = readonly [desired: number, running: number] | 'silent';
  const answer = (web: Counts, orders: Counts) =>
    fakeAws({
      ListTasks: {},
      DescribeServices: ({ services: [name] }: { services: string[] }) => {
        const counts = name === 'web' ? web : orders;
        if (counts === 'silent') return timeoutError();
        return { services: [{ status: 'ACTIVE', desiredCount: counts[0], runningCount: counts[1] }] };
      },
      DescribeScalableTargets: {},
      DescribeTargetHealth: {},
    });
  test.each<[Counts, Counts, OldRegionTaskState]>([
    [[0, 0], [0, 0], 'stopped'],
    [[0, 0], [1, 0], 'restarted'],
    [[0, 1], [0, 0], 'restarted'],
    ['silent', [1, 1], 'restarted'],
    [[0, 0], 'silent', 'unseen'],
  ])('old-region services with desired and running counts %j and %j count as `%s`', async (web, orders, expected) => {
    const calls = answer(web, orders);
    expect(await observeOldRegionTasks(buildPromotionContext(PLANNED, FENCED, 130, APP))).toBe(expected);
    expect(new Set(calls.map(({ region }) => region))).toEqual(new Set([HOME]));
  });
  test('also checks the target region’s tasks when the database’s DNS name is switched', async () => {
    const calls = answer([0, 0], [0, 0]);
    await observeOldRegionTasks(buildPromotionContext(PLANNED, FENCED, 130, { ...APP, switches: [DATABASE_NAME] }));
    expect(new Set(calls.map(({ region }) => region))).toEqual(new Set([HOME, STANDBY]));
  });
  test('checks the old region’s tasks between the fence and an accepted replica promotion', async () => {
    answer([0, 0], [0, 0]);
    const tried = [...FENCED, databaseCalledAt(PROMOTION, 120)];
    const contexts = [[SCALED], tried, [...tried, callAcceptedAt(PROMOTION, 121)]].map((events) =>
      buildPromotionContext(PLANNED, events, 130, APP),
    );
    const states = await Promise.all(
      [...contexts, buildPromotionContext(PLANNED_PROMOTE, FENCED, 130)].map(observeOldRegionTasks),
    );
    expect(states).toEqual([undefined, 'stopped', undefined, undefined]);
  });
  test.each<[string, Moment, number]>([
    ['is recorded when stopped tasks restart', { tasks: 'restarted' }, 1],
    ['is recorded only once', { tasks: 'restarted', events: BROKEN }, 0],
    ['is not recorded when the tasks never stopped', { tasks: 'restarted', events: UNCONFIRMED }, 0],
    ['is not recorded when the tasks cannot be read', { tasks: 'unseen' }, 0],
    ['is not recorded while the tasks stay stopped', {}, 0],
  ])('a broken fence %s', (_, moment, count) => {
    const notes = promoteDatabase.listEventsToRecord?.(...arrange(moment)).filter(({ type }) => type === 'step-noted');
    expect(notes).toMatchObject(Array(count).fill({ data: { note: { kind: 'fence-broken' } } }));
  });
});

describe('other clients of the old database', () => {
  const decideOn = (
    counts: Record<number, number> | 'silent',
    seconds: number,
    copied_s: number,
    events: History = FENCED,
    applied_s = copied_s,
  ) => {
    const points = Object.entries(counts).map(([at_s, value]) => ({
      value: Number(value),
      age_s: seconds - Number(at_s),
    }));
    const oldWriterConnections = counts === 'silent' ? unknown('no answer') : known(points.toReversed());
    const copied = copiedUntil(copied_s, REPLICA, applied_s);
    const database = copied.known ? known({ ...copied.value, oldWriterConnections }) : copied;
    return promoteDatabase.decide(
      { database, homeFence: undefined, oldRegionTasks: 'stopped' },
      buildPromotionContext(PLANNED, events, seconds, APP),
    );
  };
  const resumed = (choice: 'retry' | 'skip', events: History = FENCED) => [
    ...events,
    eventAt({ type: 'step-resumed', by: 'bo', data: { step: 'promote-database', choice, by: 'bo' } }, 230),
  ];
  test.each<[string, Parameters<typeof decideOn>, string]>([
    ['starts when no client is connected after the fence', [{ 60: 40, 120: 0 }, 200, 111], 'change'],
    ['waits for a connection count from after the fence', [{ 60: 0 }, 200, 111], 'wait'],
    ['pauses when a client is connected after the fence', [{ 120: 1 }, 200, 111], 'pause'],
    ['pauses when a connected client keeps the replica behind', [{ 120: 1 }, 200, 0], 'pause'],
    ['waits while the connection count is briefly unavailable', ['silent', 319, 111], 'wait'],
    ['pauses when the connection count stays unavailable', ['silent', 320, 111], 'pause'],
    ['waits for a new connection count after Retry', [{ 180: 1 }, 260, 111, resumed('retry')], 'wait'],
    ['pauses again when a client is still connected after Retry', [{ 240: 1 }, 320, 111, resumed('retry')], 'pause'],
    ['waits for a disconnected client’s last writes', [{ 180: 1, 240: 0 }, 320, 239, resumed('retry')], 'wait'],
    [
      'starts once a disconnected client’s last writes have replicated',
      [{ 180: 1, 240: 0 }, 320, 241, resumed('retry')],
      'change',
    ],
    [
      'starts after Skip once writes up to the fence have replicated',
      [{ 240: 1 }, 320, 0, resumed('skip'), 111],
      'change',
    ],
    [
      'waits after Skip until writes up to the fence have replicated',
      [{ 240: 1 }, 320, 0, resumed('skip'), 109],
      'wait',
    ],
    [
      'needs a new approval after Skip when the fence was broken',
      [{ 240: 1 }, 320, 0, resumed('skip', BROKEN), 111],
      'ask',
    ],
    ['waits when the source keeps writing without visible connections', [{ 240: 0 }, 320, 0, FENCED, 111], 'wait'],
  ])('a replica promotion %s', (_, moment, expected) => {
    expect(decideOn(...moment).do).toBe(expected);
  });
});

describe('the planned promotion of a replica', () => {
  const data = { at: timeAt(110), canWrite: 'none', regions: [], routedTo: [HOME], writer: HOME } as const;
  const started = eventAt({ type: 'step-started', by: 'x', data: { step: 'promote-database', region: STANDBY } }, 100);
  const outage = [SCALED, started, eventAt({ type: 'users-observed', by: 'muster:reconciler', data }, 110)];
  const slowFence = [...outage, stepDone('fence', 500, 'done', { fence: 'fenced' })];
  const refusal = [...slowFence, databaseCalledAt(PROMOTION, 510), refused(PROMOTION, 511)];
  const CALL = { do: 'change', changes: [{ act: PROMOTION, noReturn: true }] };
  const WAIT = { do: 'wait', every_s: 3 };
  test.each<[string, Moment, object]>([
    ['is called once the replica has the last writes', {}, CALL],
    ['waits until replication has passed the time of the fence', { copied_s: 110 }, WAIT],
    ['waits while the tasks cannot be seen', { tasks: 'unseen' }, WAIT],
    ['is given up if tasks run again', { tasks: 'restarted' }, FALLBACK],
    ['is given up if tasks ran meanwhile', { events: BROKEN }, FALLBACK],
    ['is given up if the stop was not confirmed', { events: UNCONFIRMED }, FALLBACK],
    ['waits 10 minutes for the replica to catch up', { copied_s: 0, seconds: 709 }, WAIT],
    ['is given up when the replica is still behind after 10 minutes', { copied_s: 0, seconds: 710 }, FALLBACK],
    ['is given up earlier after a slow fence', { events: slowFence, copied_s: 0, seconds: 710 }, FALLBACK],
    ['is called late if the replica has caught up', { events: slowFence, copied_s: 501, seconds: 710 }, CALL],
    ['is called again after a refusal', { events: refusal, copied_s: 501, seconds: 709 }, CALL],
    ['is given up if AWS refuses at the outage’s limit', { events: refusal, copied_s: 501, seconds: 710 }, FALLBACK],
  ])('a planned replica promotion %s', (_, moment, expected) => {
    expect(decide(moment)).toMatchObject(expected);
  });

  test('pauses when writes could be lost and the plan has no fallback', () => {
    const plan = { ...PLANNED.plan, database: { ...PLANNED.plan.database, fallback: null } } as typeof PLANNED.plan;
    const [observation] = arrange({ tasks: 'restarted' });
    expect(
      promoteDatabase.decide(observation, buildPromotionContext({ ...PLANNED, plan }, FENCED, 130, APP)),
    ).toMatchObject({
      do: 'pause',
      why: expect.stringContaining('Abort keeps the application in us-east-1'),
    });
  });

  describe('a pending request for a forced promotion', () => {
    const forced = { ...PLANNED.plan, forced: true };
    const question = asked(forced, 125);
    const events = [...FENCED, question];
    test.each([130, 1_769])(
      'promotes a caught-up replica and withdraws the request to force it (second %i)',
      (seconds) => {
        expect(decide({ events, seconds })).toMatchObject({ ...CALL, closesRound: 2 });
      },
    );
    test.each<[string, Moment]>([
      ['the replica has not caught up', { copied_s: 110 }],
      ['the tasks cannot be seen', { tasks: 'unseen' }],
      ['the tasks run', { tasks: 'restarted' }],
      ['the first approval ends within 30 s', { seconds: 1_770 }],
      ['a blocker is found', { blocker: { why: 'x' } }],
      ['the standby still scales out', { events: events.slice(1) }],
      ['home was set back', { events: [...events, lifted(126)] }],
      [
        'it was tried before',
        { events: [...FENCED, databaseCalledAt(PROMOTION, 120), refused(PROMOTION, 121), question] },
      ],
      ['AWS gave it up', { events: [...FENCED, databaseCalledAt(PROMOTION, 120), givenUp(PROMOTION, 121), question] }],
      ['the question renews the approval', { events: [...FENCED, asked(forced, 125, { isRenewal: true })] }],
      ['the question is about a planned move', { events: [...FENCED, asked(PLANNED.plan, 125)] }],
    ])('the planned promotion keeps waiting if %s', (_, moment) => {
      expect(decide({ events, ...moment }).do).toBe('wait');
    });
    test('does not withdraw a request that was already declined', () => {
      const decision = decide({ events: [...events, decided('declined', 126)] });
      expect(decision).toMatchObject(CALL);
      expect(decision).not.toHaveProperty('closesRound');
    });
  });
});

test('removes the stale tag from an instance that is already the writer', () => {
  const plan = { ...PLANNED.plan, database: { ...PLANNED.plan.database, method: 'adopt' } } as typeof PLANNED.plan;
  const context = buildPromotionContext({ ...PLANNED, plan }, FENCED, 130, APP);
  const decideOn = (instance: RdsInstance) =>
    promoteDatabase.decide({ database: copiedUntil(0, instance), homeFence: undefined }, context);
  const tagged = { ...PROMOTED, TagList: [{ Key: SUCCESSOR_TAG, Value: 'shop-use1' }] };
  expect(listDecidedActs(decideOn(tagged))).toEqual([{ kind: 'unmark-stale', instance: 'shop-usw2' }]);
  expect(decideOn(PROMOTED)).toMatchObject({ outcome: 'adopted', detail: expect.not.stringContaining('address') });
});

test.each(['backing-up', 'upgrading', 'storage-full'])('no planned promotion is tried in the status %s', (status) => {
  const seen = { database: copiedUntil(111, { ...REPLICA, DBInstanceStatus: status }), homeFence: undefined };
  expect(promoteDatabase.decide(seen, buildPromotionContext(PLANNED, FENCED, 130, APP))).toMatchObject({ do: 'wait' });
});

test('a replica that reboots before the fence never leads to a forced promotion', () => {
  const seen = copiedUntil(111, { ...REPLICA, DBInstanceStatus: 'rebooting' });
  const rebooting = seen.known ? known({ ...seen.value, failover: { status: 'pending' } }) : seen;
  const decide = (events: History) =>
    promoteDatabase.decide(
      { database: rebooting, homeFence: undefined },
      buildPromotionContext(PLANNED, events, 1_500, APP),
    ).do;
  expect([decide([SCALED]), decide(FENCED)]).toEqual(['wait', 'ask']);
});

test('a replica’s reboot does not count as the cancellation of a call that AWS never accepted', () => {
  const events = [
    ...FENCED,
    databaseCalledAt(PROMOTION, 120),
    databaseObservedAt(HOME, 'moving', 130),
    databaseObservedAt(HOME, 'settled', 140),
  ];
  const context = buildPromotionContext(PLANNED, events, 180, APP);

  expect(listDecidedActs(decidePromotion(copiedUntil(170), context, undefined, 'stopped'))).toEqual([PROMOTION]);
});
