import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import type { EventType } from '../../../core/events/events.ts';
import { hashPlan } from '../../../core/plan/plan.ts';
import type { StepResult } from '../../../core/runner/protocol.ts';
import { requireOperation } from '../../../lambdas/runner/step-events.ts';
import { close, getCloseOutcome } from '../../../lambdas/steps/close/step.ts';
import { confirm } from '../../../lambdas/steps/confirm/step.ts';
import { readApproval } from '../../../lambdas/steps/read-approval/step.ts';
import { report } from '../../../lambdas/steps/report/step.ts';
import { requestApproval } from '../../../lambdas/steps/request-approval/step.ts';
import { END_OPERATION, FAILOVER, parseResource } from '../../core/acts.ts';
import {
  buildPlanAndFacts,
  buildTestConfig,
  castVote,
  eventAt,
  HOME,
  hashText,
  listRequestEvents,
  NONCE,
  OPERATION_ID,
  timeAt,
} from '../../core/fixture.ts';
import { AT_HOME } from '../../core/placed.ts';
import { fakeAws, listInputs, timeoutError } from '../aws.ts';
import { prewarmed } from '../reconciler/operations.ts';
import { stubPlacement } from '../stub-placement.ts';
import { fakeNetwork, stubNetwork } from '../web.ts';
import { stepDone } from './fixture.ts';
import { setUpSteps } from './set-up-steps.ts';

beforeEach(() => {
  fakeNetwork.resolve = () => new Error('no resolver answers');
  stubNetwork();
  vi.spyOn(console, 'log').mockImplementation(() => undefined);
});
afterEach(() => vi.restoreAllMocks());

type Timed = ReturnType<typeof eventAt>;
const from = buildPlanAndFacts('lost');
const yes = castVote('bo', 'approve', 59, from.plan);
const decision = (round: number, what: 'approved' | 'declined' | 'expired', seconds: number): Timed =>
  eventAt(
    { type: 'approval-decided', by: 'muster', data: { round, decision: what, by: [], votes: { seq: 0, mac: '' } } },
    seconds,
  );
const drafted = listRequestEvents(from.plan, from.facts).slice(0, 2);
const asked = listRequestEvents(from.plan, from.facts);
const ABORT = eventAt(
  {
    type: 'abort-accepted',
    by: 'chen',
    data: { identity: 'chen', slackUser: 'U0CHEN', click: 'c', reason: 'wrong app' },
  },
  70,
);
const OVER = eventAt({ type: 'operation-ended', by: 'step:close', data: { outcome: 'declined', why: '' } }, 70);

describe('request-approval', () => {
  test('requests approval of the chosen plan once, with a 15-minute deadline', async () => {
    const of = setUpSteps(100, drafted);
    await of.run(requestApproval);
    await of.run(requestApproval);
    expect(of.told()).toMatchObject([
      {
        type: 'approval-asked',
        data: {
          round: 1,
          deadline: timeAt(1_000),
          why: null,
          nonce: 'n0nce',
          planHash: expect.any(String),
          plan: from.plan,
        },
      },
    ]);
  });
  test('stores the task token and keeps the execution waiting while approval is pending', async () => {
    const calls = fakeAws({ SendTaskSuccess: {} });
    const of = setUpSteps(100, asked);
    shown(of);
    expect(await of.run(requestApproval, 'one')).toBe('again');
    expect(of.told()).toMatchObject([{ type: 'approval-waiting', data: { round: 1, token: 'one' } }]);
    expect(calls).toEqual([]);
  });
  test.each<[string, readonly Timed[], readonly Timed[], number]>([
    ['a vote completed the quorum before its token was there', asked, [yes], 100],
    ['the request was decided', [...asked, decision(1, 'declined', 80)], [], 100],
    ['the operation has ended', [...asked, OVER], [], 100],
    ['the request has expired', asked, [], 1_000],
  ])('request-approval resumes the execution if %s', async (_, events, votes, seconds) => {
    const calls = fakeAws({ SendTaskSuccess: {} });
    await setUpSteps(seconds, events, votes).run(requestApproval, 'one');
    expect(listInputs(calls, 'SendTaskSuccess')).toEqual([{ taskToken: 'one', output: '{}' }]);
  });
});

/** The channel has the message of the operation. */
function shown(of: ReturnType<typeof setUpSteps>): void {
  const data = { channel: buildTestConfig().slack.channel, ts: '1' };
  of.ledger.put(of.ledger.view(OPERATION_ID), { type: 'message-posted', by: 'muster', data });
}

describe('read-approval', () => {
  test.each<[string, readonly Timed[], readonly Timed[], readonly Timed[], StepResult['status'], readonly EventType[]]>(
    [
      ['`again` when there is no vote yet', asked, [], [], 'again', []],
      ['`done` when the quorum is reached', asked, [yes], [], 'done', ['approval-decided']],
      [
        '`stop` when one approver declined',
        asked,
        [castVote('chen', 'decline', 50, from.plan)],
        [],
        'stop',
        ['approval-decided'],
      ],
      ['`stop` when the operation was aborted', asked, [yes], [ABORT], 'stop', []],
      ['`stop` when the operation has ended', [...asked, OVER], [yes], [], 'stop', []],
      [
        '`again` when the voter is not an approver',
        asked,
        [castVote('dee', 'approve', 50, from.plan)],
        [],
        'again',
        [],
      ],
      [
        '`again` when the vote was refused',
        asked,
        [castVote('bo', 'approve', 50, from.plan, { accepted: false })],
        [],
        'again',
        [],
      ],
    ],
  )('read-approval returns %s', async (_, events, votes, aborts, status, types) => {
    const of = setUpSteps(100, events, votes, aborts);
    shown(of);
    expect([await of.run(readApproval), of.types()]).toEqual([status, types]);
  });

  test('requests approval a second time when the first request expires', async () => {
    fakeAws({});
    const of = setUpSteps(1_000, asked);
    expect(await of.run(readApproval)).toBe('ask');
    expect(of.told()).toMatchObject([
      { type: 'approval-decided', data: { round: 1, decision: 'expired', by: [], votes: { seq: 0, mac: '' } } },
      {
        type: 'approval-asked',
        data: {
          round: 2,
          deadline: timeAt(1_900),
          nonce: 'n0nce',
        },
      },
    ]);
  });
  test('stops the operation when the second approval request expires', async () => {
    const again = eventAt(
      {
        type: 'approval-asked',
        by: 'step:read-approval',
        data: {
          round: 2,
          planHash: hashPlan(from.plan, hashText),
          deadline: timeAt(1_900),
          why: 'x',
          nonce: NONCE,
        },
      },
      1_000,
    );
    const of = setUpSteps(2_000, [...asked, decision(1, 'expired', 1_000), again]);
    expect([await of.run(readApproval), of.types()]).toEqual(['stop', ['approval-decided']]);
  });
  test('two concurrent invocations repeat the approval request only once', async () => {
    fakeAws({});
    const of = setUpSteps(1_000, asked);
    await Promise.all([of.run(readApproval), of.run(readApproval)]);
    expect(of.types().filter((type) => type === 'approval-asked')).toHaveLength(1);
    expect(of.types().filter((type) => type === 'approval-decided')).toHaveLength(1);
  });
});

describe('close', () => {
  const ending = async (of: ReturnType<typeof setUpSteps>) => {
    await of.run(close);
    const last = of.told().at(-1);
    return last?.type === 'operation-ended' ? last.data : undefined;
  };
  test.each<[string, readonly Timed[], readonly Timed[], readonly Timed[], object]>([
    ['an abort', asked, [], [ABORT], { outcome: 'aborted', why: expect.stringMatching(/Chen Wei.*wrong app/) }],
    [
      'a no',
      [...asked, decision(1, 'declined', 80)],
      [castVote('chen', 'decline', 50, from.plan, { reason: 'not now' })],
      [],
      { outcome: 'declined', why: expect.stringMatching(/Chen Wei.*not now/) },
    ],
    ['no answer', [...asked, decision(1, 'expired', 80)], [], [], { outcome: 'expired' }],
    [
      'a step that failed',
      [...asked, decision(1, 'approved', 60), stepDone('scale-out', 90, 'failed', undefined, 'no decision')],
      [yes],
      [],
      { outcome: 'failed', why: expect.stringContaining('no decision') },
    ],
    ['an unknown reason', [...asked, decision(1, 'approved', 60)], [yes], [], { outcome: 'failed' }],
  ])('records why the operation ended: %s', async (_, events, votes, aborts, expected) => {
    expect(await ending(setUpSteps(100, events, votes, aborts))).toMatchObject(expected);
  });
  test('records the outcome `aborted` when an abort made a step fail', async () => {
    const of = setUpSteps(100, [...asked, stepDone('scale-out', 90, 'failed')], [], [ABORT]);
    expect(getCloseOutcome(await requireOperation(of.world, OPERATION_ID), of.world.config).outcome).toBe('aborted');
  });
  test('blocks further aborts, then writes the operation’s end once', async () => {
    const of = setUpSteps(100, [...asked, decision(1, 'declined', 80)]);
    await of.run(close);
    await of.run(close);
    expect(of.types()).toEqual(['operation-ended']);
    expect((of.ledger.streams.get(of.ledger.abort(OPERATION_ID)) ?? []).map(({ event }) => event.data)).toEqual([
      { step: 'close', act: END_OPERATION, how: 'ended' },
    ]);
  });
  test('rolls back a declined request’s changes and records any that remain', async () => {
    stubPlacement(AT_HOME);
    const calls = fakeAws({ RegisterScalableTarget: {}, UpdateService: {} });
    const of = setUpSteps(100, [...asked, prewarmed(10), decision(1, 'declined', 80)]);
    await of.run(close);
    expect(of.types()).toEqual(['operation-undone', 'operation-ended']);
    expect(listInputs(calls, 'UpdateService')).toEqual([{ cluster: 'shop', service: 'web', desiredCount: 1 }]);
    const failing = setUpSteps(100, [...asked, prewarmed(10), decision(1, 'declined', 80)]);
    fakeAws({ RegisterScalableTarget: timeoutError() });
    await failing.run(close);
    expect(failing.told()[0]).toMatchObject({
      data: { done: [], left: [{ resource: parseResource('ecs web'), why: { code: 'silent' } }] },
    });
  });
  test('keeps an expired request’s pre-warmed capacity for the configured time', async () => {
    const calls = fakeAws({});
    const of = setUpSteps(100, [...asked, prewarmed(10), decision(1, 'expired', 80)]);
    await of.run(close);
    expect(calls).toEqual([]);
    expect(of.told()[0]).toMatchObject({
      type: 'step-noted',
      data: { note: { kind: 'prewarm-kept', until: timeAt(3_700) } },
    });
  });
  test('rolls back nothing after the point of no return', async () => {
    const calls = fakeAws({});
    const gone = eventAt(
      {
        type: 'step-acting',
        by: 'step:promote-database',
        data: { step: 'promote-database', act: FAILOVER, noReturn: true },
      },
      85,
    );
    const open = eventAt(
      {
        type: 'no-return',
        by: 'step:promote-database',
        data: { step: 'promote-database', act: FAILOVER, how: 'called' },
      },
      86,
    );
    const of = setUpSteps(100, [...asked, prewarmed(10), decision(1, 'approved', 60), gone], [yes], [open]);
    await of.run(close);
    expect(calls).toEqual([]);
    expect(of.told()[0]).toMatchObject({ data: { note: { kind: 'capacity-kept' } } });
  });
});

describe('report', () => {
  const verified = (outcome: 'done' | 'skipped', detail = '') => [
    ...asked,
    decision(1, 'approved', 60),
    stepDone('verify', 90, outcome, undefined, detail),
  ];
  test('reports success only after a verification', async () => {
    const done = setUpSteps(100, verified('done'), [yes]);
    expect(await done.run(report)).toBe('done');
    expect(done.told().at(-1)).toMatchObject({
      type: 'operation-ended',
      data: { outcome: 'succeeded' },
    });
    const skipped = setUpSteps(100, verified('skipped', 'skipped by bo: it is fine'), [yes]);
    await skipped.run(report);
    expect(skipped.told().at(-1)).toMatchObject({
      data: {
        outcome: 'failed',
        why: expect.stringContaining('skipped by bo'),
      },
    });
  });
  test.each<[string, readonly Timed[], readonly Timed[]]>([
    ['was not verified', [...asked, decision(1, 'approved', 60)], []],
    ['was aborted', verified('done'), [ABORT]],
  ])('the report step stops if the operation %s', async (_, events, aborts) => {
    const of = setUpSteps(100, events, [yes], aborts);
    expect([await of.run(report), of.types()]).toEqual(['stop', []]);
  });
  test('the report step blocks later aborts and ends the operation only once', async () => {
    const of = setUpSteps(100, verified('done'), [yes]);
    await of.run(report);
    expect(await of.run(report)).toBe('done');
    expect(of.types()).toEqual(['step-started', 'step-done', 'operation-ended']);
    expect((of.ledger.streams.get(of.ledger.abort(OPERATION_ID)) ?? []).map(({ event }) => event.type)).toEqual([
      'no-return',
    ]);
  });
  test('the report warns about the home region only after a forced move', async () => {
    const notesOf = async (verdict: 'lost' | 'healthy') => {
      const { plan, facts } = buildPlanAndFacts(verdict);
      const events = [...listRequestEvents(plan, facts), decision(1, 'approved', 60), stepDone('verify', 90)];
      const of = setUpSteps(100, events, [castVote('bo', 'approve', 59, plan)]);
      await of.run(report);
      const last = of.told().at(-1);
      return last?.type === 'operation-ended' ? (last.data.report?.notes ?? []).join() : 'not ended';
    };
    expect(await notesOf('lost')).toContain(HOME);
    expect(await notesOf('healthy')).toBe('');
  });
  test('checks that home is still unreachable before reporting a data loss limit', async () => {
    const events = [
      ...asked,
      decision(1, 'approved', 60),
      stepDone('preflight', 65, 'done', { home: 'silent', silentSince: timeAt(3) }),
      stepDone('promote-database', 80, 'done', { by: 'failover', copiedUntil: timeAt(-5), why: '' }),
      stepDone('verify', 90, 'done', { writtenAt: timeAt(88), checks: 3, starting: [], unseen: [], silent: [] }),
    ];
    fakeAws({});
    const silent = setUpSteps(100, events, [yes]);
    await silent.run(report);
    expect(silent.told().at(-1)).toMatchObject({ data: { report: { rpo_s: 8, rto_s: 74 } } });
    fakeAws({
      DescribeServices: { services: [{ status: 'ACTIVE', desiredCount: 6, runningCount: 6 }] },
      DescribeScalableTargets: {},
      DescribeTargetHealth: {},
    });
    const back = setUpSteps(100, events, [yes]);
    await back.run(report);
    expect(back.told().at(-1)).toMatchObject({
      data: { report: { rpo_s: null, isUnbounded: true } },
    });
  });
});

describe('confirm, the self-test’s last step', () => {
  const approved = [...asked, decision(1, 'approved', 60)];
  test('the self-test succeeds once its Slack message is posted and edited', async () => {
    const of = setUpSteps(70, approved, [yes]);
    expect([await of.run(confirm), of.types()]).toEqual(['again', []]);
    shown(of);
    expect([await of.run(confirm), of.types()]).toEqual(['again', []]);
    of.ledger.put(of.ledger.view(OPERATION_ID), { type: 'thread-told', by: 'muster', data: { opSeq: 3, voteSeq: 0 } });
    expect(await of.run(confirm)).toBe('done');
    await of.run(confirm);
    expect(of.told()).toMatchObject([{ type: 'operation-ended', data: { outcome: 'succeeded' } }]);
  });
  test('the self-test fails when no Slack message is posted within six minutes', async () => {
    expect(await setUpSteps(60 + 359, approved, [yes]).run(confirm)).toBe('again');
    const of = setUpSteps(60 + 360, approved, [yes]);
    expect([await of.run(confirm), of.told()]).toMatchObject(['done', [{ data: { outcome: 'failed' } }]]);
  });
  test('the self-test fails when its Slack message is not edited within six minutes', async () => {
    const of = setUpSteps(60 + 360, approved, [yes]);
    shown(of);
    await of.run(confirm);
    expect(of.told()).toMatchObject([
      { data: { outcome: 'failed', why: expect.stringMatching(/^no edit.*Approve button/) } },
    ]);
  });
  test('the self-test stops when the ledger has no approving vote', async () => {
    const of = setUpSteps(70, approved);
    shown(of);
    expect([await of.run(confirm), of.types()]).toEqual(['stop', []]);
  });
});
