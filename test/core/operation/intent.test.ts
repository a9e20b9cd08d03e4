import { describe, expect, test } from 'vitest';
import { getApprovalRule } from '../../../core/approvals/rule.ts';
import type { GlobalClusterMembership } from '../../../core/aws/topology.ts';
import { known, unknown } from '../../../core/base/observed.ts';
import type { StepId } from '../../../core/base/step-rules.ts';
import { findFenceLiftByWriter, hasTrafficPropagated } from '../../../core/operation/fence/lift.ts';
import {
  findDecidingOperation,
  findFenceHolder,
  findIntentHolder,
  getIntent,
  isFenceLifted,
  isFencing,
  isHomeNeededToServe,
  isMoveUnderWay,
} from '../../../core/operation/intent.ts';
import { foldOperation, type Operation } from '../../../core/operation/operation.ts';
import { findApprovalInvalidation, getTypedConfirmation } from '../../../core/plan/approval.ts';
import type { PlanResult } from '../../../core/plan/plan.ts';
import { planUnfence } from '../../../core/plan/unfence.ts';
import { findDueHomeRestore } from '../../../core/reconciler/due.ts';
import { getLatestFenceVerdict } from '../../../core/steps/fence/verdict.ts';
import {
  APPROVING_VOTES,
  approvedAt,
  buildOperation,
  fenceLiftedAt,
  fenceStepDone,
  noReturnAt,
  operationEnded,
  promoted,
} from '../../lambdas/reconciler/operations.ts';
import { stepActing, stepDone } from '../../lambdas/steps/fixture.ts';
import { givenUp } from '../../lambdas/steps/promotion-events.ts';
import { FAILOVER, PUT_FLAG } from '../acts.ts';
import {
  approvedOperation,
  buildPlanAndFacts,
  buildTestConfig,
  buildTopology,
  chainEvents,
  eventAt,
  getShop,
  HOME,
  listMembers,
  listRequestEvents,
  OPERATION_ID,
  observedDatabase,
  buildPlanAndFacts as plannedFor,
  STANDBY,
  TERMS,
  timeAt,
} from '../fixture.ts';

const moved = promoted('draining', [stepDone('promote-database', 300)]);
/** Its end was not seen: the execution was stopped while Aurora was at work. */
const cut = buildOperation([...approvedAt(60), noReturnAt(80), operationEnded('failed', 400)], APPROVING_VOTES);
const running = buildOperation([...approvedAt(60), noReturnAt(80)], APPROVING_VOTES);

describe('the intended state of a move', () => {
  test('derives the intended state from the plan if the approval recorded none', () => {
    expect(getIntent(moved)).toEqual({
      writer: STANDBY,
      users: STANDBY,
      workers: STANDBY,
      capacity: { region: STANDBY, services: moved.plan.capacity },
      fenced: { region: HOME, parts: 'everything' },
    });
    expect(getIntent(approvedOperation([], plannedFor('healthy'))).fenced.parts).toBe('workers');
    expect(getIntent({ ...moved, plan: { ...moved.plan, database: { method: 'none' } } }).writer).toBeNull();
  });
  test('uses the intended state that the approval recorded', () => {
    const intent = { ...getIntent(moved), fenced: { region: HOME, parts: 'workers' } } as const;
    const data = { round: 1, decision: 'approved', by: [], votes: { seq: 0, mac: '' }, intent } as const;
    const recorded = buildOperation([eventAt({ type: 'approval-decided', by: 'muster', data }, 60), noReturnAt(80)]);
    expect([getIntent(recorded), isFencing(recorded)]).toEqual([intent, false]);
  });
  test('the newest move past its point of no return defines the intended state', () => {
    const approved = buildOperation(approvedAt(60), APPROVING_VOTES);
    expect([running, cut, approved].map((one) => findIntentHolder([one]))).toEqual([running, cut, undefined]);
    expect(findIntentHolder([approved, buildOperation([operationEnded('declined', 500)]), moved, cut])).toBe(moved);
  });
  test('a move that found traffic already switched defines the intended state, unless it was aborted', () => {
    const adopted = buildOperation([...approvedAt(60), stepDone('switch-traffic', 90, 'adopted')], APPROVING_VOTES);
    expect([findIntentHolder([adopted]), findFenceHolder([adopted])]).toEqual([adopted, adopted]);
    const aborted = { ...adopted, abort: { identity: 'bo' } as Operation['abort'] };
    expect([findIntentHolder([aborted]), findFenceHolder([aborted])]).toEqual([undefined, undefined]);
  });
  test('a move is under way from the end of preflight until the operation ends', () => {
    const checked = [...approvedAt(60), stepDone('preflight', 62)];
    const phases = [approvedAt(60), checked, [...checked, operationEnded('failed', 90)]];
    expect(phases.map((events) => isMoveUnderWay(buildOperation(events, APPROVING_VOTES)))).toEqual([
      false,
      true,
      false,
    ]);
  });
});

describe('the fence of an application with a database', () => {
  const cluster = (writer: string, synchronization?: string, status = 'available'): GlobalClusterMembership => ({
    status,
    members: [HOME, STANDBY].map((region) => ({
      clusterArn: region,
      region,
      isWriter: region === writer,
      synchronization: region === writer ? undefined : synchronization,
    })),
  });
  const lift = (writer: string, own: GlobalClusterMembership | undefined, isQuiet = true) =>
    findFenceLiftByWriter(moved.plan, writer, own, isQuiet);

  test('the fence ends when home is stopped and replicates from the new writer', () => {
    expect(lift(STANDBY, cluster(STANDBY, 'connected'))).toMatchObject({ cause: 'rejoined', restores: false });
    expect(lift(STANDBY, cluster(STANDBY, 'connected'), false)).toBeUndefined();
    expect(lift(STANDBY, cluster(STANDBY, 'pending-resync'))).toBeUndefined();
  });
  test('the fence stays after a detach while the old global cluster still names home as writer', () => {
    expect(lift(STANDBY, cluster(HOME, 'connected'))).toBeUndefined();
  });
  test('a fenced home is restored only if it confirms that it is the writer', () => {
    expect(lift(HOME, cluster(HOME))).toMatchObject({ cause: 'home-writes', restores: true });
    for (const own of [undefined, cluster(STANDBY), cluster(HOME, undefined, 'failing-over')]) {
      expect(lift(HOME, own)).toBeUndefined();
    }
  });
});

describe('traffic propagation', () => {
  const switched = buildOperation([stepActing('switch-traffic', PUT_FLAG, 100)]);
  const at = (operation: Operation, seconds: number) =>
    hasTrafficPropagated(operation, getShop(), Date.parse(timeAt(seconds)));
  test('a traffic change counts as complete only after its propagation time', () => {
    expect([at(switched, 200), at(switched, 500)]).toEqual([false, true]);
    expect(at(cut, 10)).toBe(true);
  });
});

describe('the home region during a paused database move', () => {
  const settled = (writer: string) =>
    eventAt(
      {
        type: 'database-observed',
        by: 'step:promote-database',
        data: { step: 'promote-database', writer, movement: 'settled', says: '' },
      },
      200,
    );
  const paused = (step: StepId) =>
    eventAt(
      {
        type: 'step-paused',
        by: `step:${step}`,
        data: { step, why: 'AWS gave it up', deadline: timeAt(9_000), nonce: 'n' },
      },
      210,
    );
  const withdrawn = eventAt(
    {
      type: 'step-cancelled',
      by: 'step:promote-database',
      data: { step: 'promote-database', act: FAILOVER, why: 'given up' },
    },
    205,
  );
  const cancelled = [...approvedAt(60), noReturnAt(80), settled(HOME), withdrawn];
  const of = (...events: Parameters<typeof buildOperation>[0] & object) => buildOperation(events, APPROVING_VOTES);

  test('home must serve users while a failed database move is paused', () => {
    expect(isHomeNeededToServe(of(...cancelled))).toBe(false);
    expect(isHomeNeededToServe(of(...cancelled, paused('promote-database')))).toBe(true);
    const resumed = eventAt(
      { type: 'step-resumed', by: 'ana', data: { step: 'promote-database', choice: 'retry', by: 'ana' } },
      300,
    );
    expect(isHomeNeededToServe(of(...cancelled, paused('promote-database'), resumed))).toBe(false);
    expect(isHomeNeededToServe(of(...cancelled, paused('promote-database'), operationEnded('aborted', 300)))).toBe(
      false,
    );
  });
  test('home stays fenced during a pause if the writer has moved or may still move', () => {
    expect(isHomeNeededToServe(of(...approvedAt(60), noReturnAt(80), settled(HOME), paused('promote-database')))).toBe(
      false,
    );
    expect(isHomeNeededToServe(of(...approvedAt(60), settled(STANDBY), paused('promote-database')))).toBe(false);
    expect(isHomeNeededToServe(of(...approvedAt(60), paused('promote-database')))).toBe(false);
  });
  test('a paused, failed database move does not count as under way', () => {
    const begun = [fenceStepDone('fenced', 70), ...cancelled];
    expect([isMoveUnderWay(of(...begun)), isMoveUnderWay(of(...begun, paused('promote-database')))]).toEqual([
      true,
      false,
    ]);
  });
  test('retrying the database move reinstates the fence', () => {
    const again = of(...cancelled, paused('promote-database'), fenceLiftedAt(220), noReturnAt(400));
    expect(again.home.fenceLifted).toBeUndefined();
    expect(findFenceHolder([again])).toBe(again);
    // Checks from before home was opened prove nothing.
    expect(
      getLatestFenceVerdict(of(...cancelled, fenceStepDone('fenced', 70), fenceLiftedAt(220), noReturnAt(400)))?.fence,
    ).toBe('unknown');
  });
});

describe('an unfence', () => {
  const planned = (writer: 'home' | 'standby', change = {}) =>
    planUnfence(
      'shop',
      getShop(),
      buildTopology('healthy', { database: known(observedDatabase({ members: listMembers(writer), ...change })) }),
    );
  const none = planUnfence('shop', getShop(), buildTopology('healthy', { database: undefined }));
  const parts = (result: PlanResult) => {
    if (!result.ok) throw new Error('it is never refused');
    return result.value;
  };
  const rule = { ...buildTestConfig().approvals.promote, people: 2, requesterCounts: false };
  const people = (result: PlanResult) =>
    getApprovalRule({ plan: parts(result).plan, request: { terms: { ...TERMS, rule } } });

  test('an unfence needs one approver if home has the only writer or there is no database', () => {
    for (const one of [planned('home'), none]) {
      expect(people(one)).toMatchObject({ people: 1, requesterCounts: true });
      expect(getTypedConfirmation(parts(one).plan)).toBeUndefined();
    }
  });
  test('an unfence without a database does not call home the only writer', () => {
    expect(parts(none).facts.why).toContain('Both regions can write');
  });
  test.each([
    ['the writer is in the standby', planned('standby'), `the writer is in ${STANDBY}`],
    [
      'the standby was detached',
      planned('home', { members: listMembers('home').slice(0, 1) }),
      'a database of its own',
    ],
    ['the database moves', planned('home', { status: 'failing-over' }), 'failing-over'],
    [
      'it is not known who writes',
      planUnfence('shop', getShop(), buildTopology('healthy', { database: unknown('RDS is silent') })),
      'RDS is silent',
    ],
  ])('an unfence needs the full quorum and a typed confirmation if %s', (_, result, why) => {
    const { plan, facts } = parts(result);
    expect(people(result)).toEqual(rule);
    expect(facts.why).toContain(why);
    expect(getTypedConfirmation(plan)?.expectedText).toBe(HOME);
  });
  test('an unfence needs a new approval if home is no longer the only writer', () => {
    const { plan, facts } = parts(planned('home'));
    const look = (writer: 'home' | 'standby') =>
      findApprovalInvalidation(plan, facts, {
        database: known(observedDatabase({ members: listMembers(writer) })),
        at: timeAt(10),
        homeResponse: 'not-asked',
      });
    expect(look('home')).toBeUndefined();
    expect(look('standby')).toContain(STANDBY);
    // People who accepted two writers have accepted them.
    expect(
      findApprovalInvalidation(parts(planned('standby')).plan, facts, {
        database: undefined,
        at: timeAt(10),
        homeResponse: 'silent',
      }),
    ).toBe(undefined);
  });
  test('an unfence operation leaves the earlier move’s fence in force until the lift is recorded', () => {
    const { plan } = parts(planned('standby'));
    const asked = { ...buildOperation([...approvedAt(60), noReturnAt(80)], APPROVING_VOTES), plan };
    const over = {
      ...buildOperation([...approvedAt(60), noReturnAt(80), operationEnded('succeeded', 90)], APPROVING_VOTES),
      plan,
    };
    expect(findFenceHolder([asked, moved])).toBe(moved);
    expect(findFenceHolder([over, moved])).toBe(moved);
    expect(findDecidingOperation([over, moved])).toBe(moved);
    const free = promoted('draining', [stepDone('promote-database', 300), fenceLiftedAt(500)]);
    expect(findFenceHolder([over, free])).toBeUndefined();
    expect(findDueHomeRestore([over, free], Date.parse(timeAt(520)))).toBe(free);
    expect(findDueHomeRestore([asked, free], Date.parse(timeAt(520)))).toBe(free);
  });
});

test('a reinstated fence can be lifted a second time', () => {
  const events = [...approvedAt(60), fenceLiftedAt(220), noReturnAt(400), fenceLiftedAt(600)];
  expect(buildOperation(events, APPROVING_VOTES).home.fenceLifted?.at).toBe(timeAt(600));
  const fencedAgain = buildOperation(events.slice(0, -1), APPROVING_VOTES);
  const op = [220, 600].map((seconds) => ({ type: 'fence-lifted', at: timeAt(seconds) }) as const);
  expect(isFenceLifted(op, fencedAgain)).toBe(true);
  expect(isFenceLifted(op.slice(0, -1), fencedAgain)).toBe(false);
});

test.each([
  [4, undefined],
  [3, timeAt(220)],
])('in ledger version %i, an irreversible call after a lifted fence leaves the lift time at %s', (v, liftedAt) => {
  const { plan, facts } = buildPlanAndFacts();
  const records = chainEvents(`op#${STANDBY}#${OPERATION_ID}`, [
    ...listRequestEvents(plan, facts),
    ...approvedAt(60),
    fenceLiftedAt(220),
    noReturnAt(400),
  ]);
  const events = records.map(({ event }) => ({ ...event, v }));
  expect(foldOperation(OPERATION_ID, events, [], [])?.home.fenceLifted?.at).toBe(liftedAt);
});

test('a call after a lifted fence renews the fence, even if AWS gives that call up', () => {
  const first = [...approvedAt(60), noReturnAt(80), givenUp(FAILOVER, 200), fenceLiftedAt(220)];
  expect(buildOperation(first, APPROVING_VOTES).home.fenceLifted?.at).toBe(timeAt(220));
  const { home, noReturn: standing } = buildOperation(
    [...first, noReturnAt(400), givenUp(FAILOVER, 500)],
    APPROVING_VOTES,
  );
  expect([standing, home.fenceLifted, home.fencedSince]).toEqual([undefined, undefined, timeAt(400)]);
  expect(isFenceLifted([{ type: 'fence-lifted', at: timeAt(220) }], { home })).toBe(false);
});
