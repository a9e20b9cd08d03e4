import { describe, expect, test } from 'vitest';
import { MUSTER_IDENTITY, type VetoPoll } from '../../../../core/operation/armed.ts';
import { pollVetoWindow } from '../../../../lambdas/steps/request-approval/veto-window.ts';
import { vetoIfArmed } from '../../../../lambdas/watch/armed/veto.ts';
import { settleVetoWindow } from '../../../../lambdas/watch/armed/vote.ts';
import { FAILOVER } from '../../../core/acts.ts';
import { buildTestConfig, castVote, foldEvents, HOME, OPERATION_ID, timeAt } from '../../../core/fixture.ts';
import { textContaining } from '../../../core/text-containing.ts';
import { fakeAws, listInputs, serverError } from '../../aws.ts';
import { fakeNetwork } from '../../web.ts';
import {
  ANNOUNCED,
  APPROVED,
  createWorld,
  event,
  finish,
  listInvocations,
  PLANNED,
  REQUESTED,
  requestBy,
  silentCheck,
  type Timed,
  useLostHome,
  type World,
} from './fixture.ts';

useLostHome();

const ABORTED = event('abort-accepted', { identity: 'ana', slackUser: 'U0ANA', click: 'c' }, 20);
const ENDED = event('operation-ended', { outcome: 'failed', why: '' }, 20);

describe('the automatic vote, with a veto window that ends at second 70', () => {
  const NOTHING = { votes: [], aborts: [], woken: [] };
  async function settle(world: World, poll: Omit<VetoPoll, 'armed'> = {}) {
    const calls = fakeAws({ SendTaskSuccess: {} });
    const [votes, aborts] = [world.ledger.vote(OPERATION_ID), world.ledger.abort(OPERATION_ID)];
    const [voteCount, abortCount] = [world.read(votes).length, world.read(aborts).length];
    await settleVetoWindow(world, { armed: OPERATION_ID, ...poll });
    return {
      votes: world.read(votes).slice(voteCount),
      aborts: world.read(aborts).slice(abortCount),
      woken: listInputs(calls, 'SendTaskSuccess').map(({ taskToken }) => taskToken),
    };
  }
  const held = (refusal: string, reason: string) => ({
    votes: [{ data: { choice: 'armed', accepted: false, refusal, reason: textContaining(reason) } }],
    aborts: [],
    woken: ['token'],
  });

  test('no automatic vote is cast before the veto window ends', async () => {
    expect(await settle(createWorld(69, ANNOUNCED))).toEqual(NOTHING);
  });

  test.each([70, 130])('the automatic vote is cast once at second %i and resumes the state machine', async (at_s) => {
    const world = createWorld(at_s, ANNOUNCED);
    const data = {
      identity: 'Muster',
      round: 1,
      planHash: foldEvents(ANNOUNCED).planHash,
      choice: 'armed',
      accepted: true,
    };
    expect(await settle(world)).toMatchObject({
      votes: [{ type: 'vote', by: 'Muster', data }],
      aborts: [],
      woken: ['token'],
    });
    expect(await settle(world)).toEqual(NOTHING);
  });

  test('the automatic vote sends no task token if the state machine is not waiting yet', async () => {
    const events = ANNOUNCED.filter((one) => one.event.type !== 'approval-waiting');
    expect(await settle(createWorld(70, events))).toMatchObject({ votes: [{ data: { accepted: true } }], woken: [] });
  });

  test('pressing Decline permanently cancels the automatic vote', async () => {
    const world = createWorld(70, ANNOUNCED);
    expect(await settle(world, { isVetoed: true })).toMatchObject(held('needs-people', 'Decline'));
    expect(await settle(world)).toEqual(NOTHING);
  });

  test('a lock set during the veto window cancels the automatic vote, even if removed again', async () => {
    const world = createWorld(30, ANNOUNCED);
    world.put(world.ledger.lock('shop'), event('lock-set', { reason: 'a migration', command: 'c' }, 20));
    expect(await settle(world)).toMatchObject(held('locked', 'locked'));
    const lifted = createWorld(30, [...ANNOUNCED, event('application-locked', { reason: 'a migration' }, 20)]);
    expect(await settle(lifted)).toMatchObject(held('locked', 'locked'));
  });

  test('the automatic vote is cancelled if the failover is not announced within 60 s', async () => {
    expect(await settle(createWorld(65, REQUESTED))).toEqual(NOTHING);
    expect(await settle(createWorld(66, REQUESTED))).toMatchObject(held('not-announced', 'announcement'));
  });

  test.each([
    [0, true],
    [1, false],
  ])('whether the automatic vote counts when the outage began %i s after planning: %s', async (since_s, accepted) => {
    const world = createWorld(70, ANNOUNCED);
    const check = { ...silentCheck(69), lostSince: { [HOME]: timeAt(since_s) } };
    world.put(world.ledger.placement('shop'), event('placement-observed', check, 69));
    expect((await settle(world)).votes).toMatchObject([{ data: { accepted } }]);
  });

  test('a single human approval does not prevent the automatic vote', async () => {
    const world = createWorld(70, ANNOUNCED);
    world.put(world.ledger.vote(OPERATION_ID), castVote('bo', 'approve', 20, PLANNED.plan));
    expect((await settle(world)).votes).toMatchObject([{ data: { accepted: true } }]);
  });

  test.each<[string, readonly Timed[], boolean]>([
    ['the poll', [], true],
    ['the reconciler', [event('home-observed', { verdict: 'impaired', says: '' }, 20)], false],
  ])('an automatic failover is aborted if %s sees the home region answer', async (_, events, hasHomeAnswered) => {
    expect(await settle(createWorld(70, [...ANNOUNCED, ...events]), { hasHomeAnswered })).toMatchObject({
      votes: [],
      aborts: [
        { type: 'abort-accepted', by: 'Muster', data: { identity: MUSTER_IDENTITY, reason: textContaining(HOME) } },
      ],
      woken: ['token'],
    });
  });

  test('an automatic failover is not aborted after the point of no return', async () => {
    const world = createWorld(30, ANNOUNCED);
    world.put(
      world.ledger.abort(OPERATION_ID),
      event('no-return', { step: 'promote-database', act: FAILOVER, how: 'seen' }, 20),
    );
    expect((await settle(world, { hasHomeAnswered: true })).aborts).toEqual([]);
  });

  test.each<[string, readonly Timed[], readonly Timed[], readonly Timed[]]>([
    ['a decline', ANNOUNCED, [castVote('bo', 'decline', 20, PLANNED.plan)], []],
    ['two approvals', ANNOUNCED, ['ana', 'bo'].map((id) => castVote(id, 'approve', 20, PLANNED.plan)), []],
    ['an abort', ANNOUNCED, [], [ABORTED]],
    ['the end of the operation', [...ANNOUNCED, ENDED], [], []],
    ['a person’s request', requestBy('ana'), [], []],
    ['a draft that asked no one', REQUESTED.slice(0, 2), [], []],
    ['no request', [], [], []],
  ])('Muster neither votes nor aborts automatically after %s', async (_, events, votes, aborts) => {
    const world = createWorld(70, events);
    world.put(world.ledger.vote(OPERATION_ID), ...votes);
    world.put(world.ledger.abort(OPERATION_ID), ...aborts);
    expect([await settle(world), await settle(world, { hasHomeAnswered: true })]).toEqual([NOTHING, NOTHING]);
  });

  const DISARMED = buildTestConfig();
  test('no automatic approval is given once a deployment removes `armed` or the application', async () => {
    expect(await settle(createWorld(70, ANNOUNCED, DISARMED))).toMatchObject(held('needs-people', 'not armed'));
    expect(await settle(createWorld(70, ANNOUNCED, { ...DISARMED, applications: {} }))).toEqual(NOTHING);
  });
});

test.each<[string, readonly Timed[], string, number]>([
  ['an approver in the window', ANNOUNCED, 'U0BO', 1],
  ['a listed person who is no approver', ANNOUNCED, 'U0DEE', 0],
  ['a guest', ANNOUNCED, 'U0GUEST', 0],
  ['a listed person after the approval', APPROVED, 'U0BO', 0],
  ['a listed person on a person’s request', requestBy('ana'), 'U0BO', 0],
])('only an approver’s Decline during the veto window counts as a veto: %s', async (_, events, user, count) => {
  const calls = fakeAws({ Invoke: {} });
  await vetoIfArmed(createWorld(30), foldEvents(events), user);
  expect(listInvocations(calls)).toEqual(
    Array(count).fill([
      'muster-approve',
      'RequestResponse',
      { armed: OPERATION_ID, isVetoed: true, vetoedBy: 'Bo Larsen' },
    ]),
  );
});

describe('request-approval, during the veto window', () => {
  /** Polls for the last `left_s` of the function's 27 s. */
  async function poll(world: World, left_s = 0, answer: () => object = () => ({})) {
    const seconds: number[] = [];
    const calls = fakeAws({
      Invoke: () => {
        seconds.push(Math.round((Date.now() - Date.parse(timeAt(0))) / 1000));
        return answer();
      },
    });
    await finish(pollVetoWindow(world, OPERATION_ID, Date.now() - (27 - left_s) * 1000));
    return { seconds, invocations: listInvocations(calls) };
  }

  test('the veto window is polled every 3 s, and every second once it has elapsed', async () => {
    expect((await poll(createWorld(62, ANNOUNCED), 10)).seconds).toEqual([62, 65, 68, 70, 71, 72]);
  });

  test('veto window polling survives errors and stops when the request is closed', async () => {
    expect((await poll(createWorld(20, ANNOUNCED), 4, serverError)).seconds).toEqual([20, 23]);
    const world = createWorld(20, ANNOUNCED);
    expect(
      (await poll(world, 27, () => world.ledger.put(world.ledger.abort(OPERATION_ID), ABORTED.event))).seconds,
    ).toEqual([20]);
    expect((await poll(createWorld(20, requestBy('ana')), 27)).seconds).toEqual([]);
  });

  test.each<[string, Partial<typeof fakeNetwork>, boolean]>([
    ['is silent', {}, false],
    ['serves', { ask: () => ({ status: 200 }) }, true],
    ['answers with an error', { ask: () => ({ status: 503 }) }, true],
    ['cannot be resolved', { resolve: () => new Error('queryA ETIMEOUT') }, false],
  ])('veto window polling reports whether the home region answered when it %s', async (_, change, hasHomeAnswered) => {
    Object.assign(fakeNetwork, change);
    expect((await poll(createWorld(20, ANNOUNCED))).invocations).toEqual([
      ['muster-approve', 'RequestResponse', { armed: OPERATION_ID, hasHomeAnswered }],
    ]);
  });

  const POSTED = event('message-posted', { channel: 'C', ts: '1' }, 12);
  const TOLD = event('thread-told', { opSeq: 1, voteSeq: 0 }, 8);
  test.each<[string, readonly Timed[], readonly Timed[], readonly object[]]>([
    ['when Slack took the message', REQUESTED, [TOLD, POSTED], [{ via: 'slack', at: timeAt(12) }]],
    ['with a page that came first', ANNOUNCED, [POSTED], [{ via: 'page', at: timeAt(7) }]],
    ['only with a message or a page', REQUESTED, [TOLD], []],
  ])('the veto window starts %s', async (_, events, view, expected) => {
    const world = createWorld(20, events);
    world.put(world.ledger.view(OPERATION_ID), ...view);
    await poll(world);
    const announcements = world.read(world.ledger.op(OPERATION_ID)).filter(({ type }) => type === 'armed-announced');
    expect(announcements.map(({ data }) => data)).toEqual(expected);
  });
});
