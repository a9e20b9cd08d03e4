import { expect, test } from 'vitest';
import type { Act } from '../../../../core/aws/acts.ts';
import { NO_FINDINGS } from '../../../../core/plan/assessment/watch-findings.ts';
import { summarizeUsers } from '../../../../core/plan/placement/users.ts';
import { renderRootMessage } from '../../../../core/slack/messages/root.ts';
import { describeRemainingOutage, describeUsers } from '../../../../core/slack/messages/users.ts';
import { describeUsersAtEnd } from '../../../../core/slack/messages/users-at-end.ts';
import { wasOldDatabaseWritten } from '../../../../core/steps/verify/detached-database.ts';
import { readMessageClaims } from '../../../../core/wording/claims.ts';
import { formatNoAbortNotice, formatPlannedNoReturn } from '../../../../core/wording/text.ts';
import { listPlacementEvents } from '../../../../lambdas/reconciler/record-placement.ts';
import { PUT_FLAG } from '../../acts.ts';
import { getShop } from '../../fixture.ts';
import { renderAsText } from '../../messages-text.ts';
import {
  OperationStreams,
  runningPromote,
  TEAM_CONFIG,
  type TopologyScene,
  withoutWriteUrl,
} from '../../messages-world.ts';
import { buildPlacement, HOME, type PlacementScene as Placed, STANDBY } from '../../placements.ts';

/** Home serves its users, and people move them all the same. */
const HEALTHY: TopologyScene = { verdict: 'healthy', lag: { lag_ms: 12, age_s: 20 } };

const approved = (choice: 'proposed' | 'failover'): OperationStreams =>
  new OperationStreams().draft(HEALTHY).pass(20).request('maintenance', choice).pass(3).ask().pass(60).approve();

const sentenceOf = (streams: OperationStreams): string | undefined => describeUsers(streams.operation())?.sentence;
const untriedSentenceOf = (streams: OperationStreams): string | undefined =>
  describeUsers(withoutWriteUrl(streams.operation()))?.sentence;
const observe = (streams: OperationStreams, scene: Placed): OperationStreams =>
  streams.pass(30).op('users-observed', { ...summarizeUsers(buildPlacement(scene)), at: streams.now });
const INTERRUPTED = /^Users were served at .*\. The move interrupts their writes\.$/;

test('the message updates whether users are served as the fence progresses', () => {
  const forced = approved('failover');
  expect(sentenceOf(forced)).toBe('Users are served in us-east-1.');
  expect(sentenceOf(forced.start('fence', 'us-east-1'))).toMatch(INTERRUPTED);
  expect(sentenceOf(observe(forced, {}))).toBe('Users are served in us-east-1.');
  expect(sentenceOf(observe(forced, { home: 'fenced' }))).toBe('Users are not served.');
});

test('the message reports when users are moved or cut off outside Muster', () => {
  const asked = new OperationStreams().draft(HEALTHY).request('maintenance').ask();
  const claims = () => readMessageClaims(renderRootMessage(asked.operation(), TEAM_CONFIG, asked.now).blocks);
  expect(claims()).toMatchObject({ users: { canWrite: 'all' }, loss_s: 0, downtime: { bound: 'expected' } });
  expect(sentenceOf(observe(asked, { home: 'lost', dns: [STANDBY] }))).toBe('Users are not served.');
  expect(claims().users?.canWrite).toBe('none');
  expect(sentenceOf(observe(asked, { writer: STANDBY, dns: [STANDBY] }))).toBe('Users are served in us-west-2.');
  expect(claims().users?.regions).toEqual([STANDBY]);
  expect(sentenceOf(observe(asked, { dns: 'unknown' }))).toBe('Muster does not know whether users are served.');
  expect(claims().users).toBeUndefined();
});

test('an outage after the verification replaces the claim that users are served', () => {
  const verified = approved('proposed').start('verify').done('verify', 'a test write succeeded');
  expect(sentenceOf(verified)).toBe('Users are served in us-west-2.');
  expect(sentenceOf(observe(verified, { standby: 'lost', dns: [STANDBY], writer: STANDBY }))).toBe(
    'Users are not served.',
  );
});

test.each<[string, Placed, string]>([
  ['nothing fails', {}, 'Users are served in us-west-2.'],
  ['the application fails', { standby: 'failing' }, 'Users may not be served.'],
  ['the database is down', { standby: 'database-down' }, 'Users may not be served.'],
  ['some users are sent home', { dns: [STANDBY, HOME] }, 'Users may not be served.'],
])('after a verified write, RDS names no writer yet and %s', (_, scene, sentence) => {
  const streams = approved('failover').start('promote-database').done('promote-database', 'the writer has moved');
  streams.start('verify').done('verify', 'a test write succeeded').pass(1);
  const placement = { ...buildPlacement({ home: 'lost', dns: [STANDBY], writer: null, ...scene }), at: streams.now };
  for (const event of listPlacementEvents(streams.operation(), getShop(), placement, NO_FINDINGS))
    if (event.type === 'users-observed') streams.op(event.type, event.data);
  expect(sentenceOf(streams)).toBe(sentence);
});

test('a planned move reports users as served until it stops all tasks', () => {
  const planned = approved('proposed').start('fence', 'us-east-1').done('fence', 'the workers have stopped');
  expect(sentenceOf(planned)).toBe('Users are served in us-east-1.');
  const act: Act = {
    kind: 'set-capacity',
    service: { kind: 'ecs', name: 'web' },
    region: 'us-east-1',
    capacity: { min: 0, desired: 0, max: 24 },
  };
  planned.start('stop-writes', 'us-east-1').op('step-acting', { step: 'stop-writes', act });
  expect(sentenceOf(planned)).toMatch(INTERRUPTED);
});

test('reports no interruption for users whose region and writer do not change', () => {
  const switchTraffic = (streams: OperationStreams): OperationStreams =>
    streams.pass(5).start('switch-traffic').op('step-acting', { step: 'switch-traffic', act: PUT_FLAG });
  const served = (choice: 'proposed' | 'failover', region: string, writer: string | null): OperationStreams => {
    const streams = approved(choice).pass(30);
    const regions = [region];
    return streams.op('users-observed', { at: streams.now, canWrite: 'all', regions, routedTo: regions, writer });
  };
  const inStandby = /^Users were served in us-west-2 at [^.]*\.$/;
  expect(sentenceOf(switchTraffic(served('failover', STANDBY, STANDBY)))).toMatch(inStandby);
  expect(sentenceOf(served('failover', STANDBY, null).pass(5).start('fence', 'us-east-1'))).toMatch(inStandby);
  expect(sentenceOf(switchTraffic(served('proposed', 'us-east-1', STANDBY)))).toMatch(
    /^Users were served in us-east-1 at [^.]*\.$/,
  );
  // They write to home from the standby, or the fence stops their region.
  expect(sentenceOf(served('failover', STANDBY, 'us-east-1').pass(5).start('fence', 'us-east-1'))).toMatch(INTERRUPTED);
  expect(sentenceOf(switchTraffic(served('failover', 'us-east-1', STANDBY)))).toMatch(INTERRUPTED);
});

test('without a database, the plan names the traffic switch as the point of no return', () => {
  const { plan } = approved('proposed').operation();
  const stateless = { ...plan, database: { method: 'none' } } as Parameters<typeof formatPlannedNoReturn>[0];
  expect(formatPlannedNoReturn(stateless)).toMatch(/^once users begin to move to us-west-2, it cannot be aborted/);
  expect(formatNoAbortNotice(stateless, undefined)).toBe(
    '*You cannot abort* once users begin to move to us-west-2. You can move back.',
  );
});

test('the message tracks a home that recovers during the approval and is lost again', () => {
  const streams = new OperationStreams().draft().request().ask();
  const said = (verdict: 'healthy' | 'lost'): string => {
    observe(streams, verdict === 'lost' ? { home: 'lost' } : {}).op('home-observed', { verdict, says: 'HTTP 200' });
    return renderAsText(renderRootMessage(streams.operation(), TEAM_CONFIG, streams.now));
  };
  const back = said('healthy');
  expect(back).toMatch(/\*us-east-1 serves users again\* since .*\. Decline, unless you still want to leave it\./);
  expect(back).not.toMatch(/Why:|Abort if/);
  const gone = said('lost');
  expect(gone).toMatch(/\*Why:\* us-east-1 has not answered since .*\. Users are not served\./);
  expect(gone).not.toContain('again');
});

test('a passing health endpoint after a detach does not prove that users are served', () => {
  const moved = observe(runningPromote().done('promote-database', 'moved'), { writer: STANDBY, dns: [STANDBY] });
  const detached = (kind?: 'rds-replica') => {
    const operation = moved.operation();
    const database = { ...operation.plan.database, method: 'detach', ...(kind && { kind }) };
    return { ...operation, plan: { ...operation.plan, database } } as typeof operation;
  };
  expect(sentenceOf(moved)).toBe('Users are served in us-west-2.');
  expect(describeUsers(detached())).toEqual({ sentence: 'Users may not be served.', claims: {} });
  expect(describeRemainingOutage(detached())?.sentence).toBe('Users may not be served.');
  // A promoted replica keeps its endpoint.
  expect(describeUsers(detached('rds-replica'))?.sentence).toBe('Users are served in us-west-2.');
  moved.start('verify').done('verify', 'a test write succeeded');
  expect(describeUsers(detached())?.sentence).toBe('Users are served in us-west-2.');
});

test('reports the outage as uncertain when home recovers during the failover', () => {
  const moving = observe(runningPromote(), { home: 'lost', writer: null, dns: [STANDBY] });
  expect(sentenceOf(moving)).toBe('Users are not served.');
  moving.pass(30).op('home-observed', { verdict: 'healthy', says: 'HTTP 200' });
  expect(describeUsers(moving.operation())).toEqual({ sentence: 'Users may not be served.', claims: {} });
  expect(sentenceOf(moving.pass(30).done('promote-database', 'moved'))).toBe('Users may not be served.');
  moving.pass(30).op('home-observed', { verdict: 'lost', says: 'no answer' });
  expect(sentenceOf(moving)).toBe('Users are not served.');
});

const STOP_HOME: Act = {
  kind: 'set-capacity',
  service: { kind: 'ecs', name: 'web' },
  region: 'us-east-1',
  capacity: { min: 0, desired: 0, max: 24 },
};
/** Home has woken after the writer moved, and serves its users. */
function wakeHome(): OperationStreams {
  const streams = runningPromote().done('promote-database', 'moved').pass(600);
  const home = ['us-east-1'];
  return streams.op('users-observed', {
    at: streams.now,
    canWrite: 'all',
    regions: home,
    routedTo: home,
    writer: STANDBY,
  });
}
function asDetach(streams: OperationStreams) {
  const operation = streams.operation();
  const database = { ...operation.plan.database, method: 'detach' };
  return { ...operation, plan: { ...operation.plan, database } } as typeof operation;
}

test('reports that users write to the old database when home recovers after a detach', () => {
  expect(describeUsers(asDetach(wakeHome()))).toMatchObject({
    sentence: 'Users write to the old database in us-east-1. The new one lacks those writes.',
    claims: { users: { canWrite: 'all', regions: ['us-east-1'] } },
  });
  expect(wasOldDatabaseWritten(asDetach(wakeHome()))).toBe(true);
  // After a failover, they are served only if their writes reach the new writer.
  expect(sentenceOf(wakeHome())).toBe('Users may not be served.');
  expect(untriedSentenceOf(wakeHome())).toBe('The health check passes in us-east-1.');
  expect(wasOldDatabaseWritten(wakeHome().operation())).toBe(false);
});

test.each<[string, (streams: OperationStreams) => OperationStreams]>([
  [
    'call',
    (streams) =>
      streams.op('fence-acting', {
        act: STOP_HOME,
        change: { resource: { kind: 'ecs', name: 'web' }, region: 'us-east-1', before: null, after: null },
      }),
  ],
  ['confirmation', (streams) => streams.op('fence-observed', { fence: 'fenced', detail: 'nothing runs' })],
])('stops reporting users as served at home after the reconciler’s fence %s', (_, fence) => {
  const fenced = fence(wakeHome().pass(1));
  expect(untriedSentenceOf(fenced)).toMatch(/^The health check passed at .*\. The move interrupts users’ writes\.$/);
  expect(describeUsers(asDetach(fenced))).toEqual({
    sentence: expect.stringMatching(/^Users wrote to the old database in us-east-1 at .*\. The new one lacks those/),
    claims: {},
  });
  const moved = fence(observe(wakeHome(), { writer: STANDBY, dns: [STANDBY] }).pass(1));
  expect(sentenceOf(moved)).toBe('Users are served in us-west-2.');
});

test('the fence’s first AWS call invalidates an earlier observation that users are served', () => {
  const waiting = observe(approved('failover').start('fence', 'us-east-1'), {});
  expect(sentenceOf(waiting)).toBe('Users are served in us-east-1.');
  expect(sentenceOf(waiting.pass(30).op('step-acting', { step: 'fence', act: STOP_HOME }))).toMatch(INTERRUPTED);
});

test('briefly reports the outage as uncertain while AWS still shows the new writer as moving', () => {
  const moved = approved('failover').start('promote-database').done('promote-database', 'moved');
  const settling = { writer: null, dns: [STANDBY] };
  expect(sentenceOf(observe(moved, settling))).toBe('Users may not be served.');
  expect(sentenceOf(observe(moved.pass(60), settling))).toBe('Users are not served.');
});

test.each(['expired', 'succeeded'])('a group member’s late message says when users were served (%s)', (outcome) => {
  const operation = observe(observe(approved('proposed'), { home: 'lost' }), {}).operation();
  const describe = (request: object, home: object) =>
    describeUsersAtEnd({
      ...operation,
      ended: { outcome },
      request: { ...operation.request, ...request },
      home: { ...operation.home, ...home },
    } as typeof operation);
  const [member, blocked] = [{ group: { id: 'all' } }, { intentBlocked: {} }];
  expect(describe(member, blocked)).toEqual({
    sentence: expect.stringMatching(/^Users were served in us-east-1 at /),
    claims: {},
  });
  for (const statement of [describe(member, {}), describe({}, blocked)])
    expect(statement?.sentence).toBe('Users are served in us-east-1.');
});

test('reports the outage as uncertain while an impaired home cannot be fenced after a detach', () => {
  const streams = observe(runningPromote().done('promote-database', 'moved'), { home: 'api-silent', writer: STANDBY });
  streams.op('home-observed', { verdict: 'impaired', says: 'its APIs do not answer' });
  streams.op('fence-observed', { fence: 'unreachable', detail: 'no answer' });
  expect(describeUsers(asDetach(streams))).toEqual({ sentence: 'Users may not be served.', claims: {} });
  streams.op('fence-observed', { fence: 'fenced', detail: 'nothing runs' });
  expect(describeUsers(asDetach(streams))?.sentence).toBe('Users are not served.');
});

test('claims no outage just after a switchover is called', () => {
  const act: Act = { kind: 'move-writer', method: 'switchover', globalCluster: 'shop-global', target: 'shop-west' };
  const streams = approved('proposed').start('promote-database').op('step-acting', { step: 'promote-database', act });
  streams.pass(1).op('users-observed', { ...summarizeUsers(buildPlacement({ writer: null })), at: streams.now });
  expect(describeUsers(streams.operation())).toEqual({
    sentence: 'The switchover interrupts users’ writes.',
    claims: {},
  });
  expect(sentenceOf(observe(streams.pass(60), { writer: null }))).toBe('Users are not served.');
});

test('a failed move claims no outage once its rollback has restarted what it had stopped', () => {
  const web = { resource: { kind: 'ecs', name: 'web' }, region: HOME, value: { min: 4, desired: 6, max: 24 } } as const;
  const describeEnd = (streams: OperationStreams, done: readonly (typeof web)[]) => {
    observe(streams, { home: 'fenced' }).pass(10).op('operation-undone', { done, left: [] });
    return describeUsersAtEnd(streams.op('operation-ended', { outcome: 'failed', why: 'a partner stays' }).operation());
  };

  expect(describeEnd(approved('proposed'), [web])).toEqual({ sentence: 'Users may not be served.', claims: {} });
  expect(describeEnd(approved('proposed'), [])?.sentence).toBe('Users are not served.');
  expect(describeEnd(runningPromote(), [web])?.sentence).toBe('Users are not served.');
});
