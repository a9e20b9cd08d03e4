import { afterEach, describe, expect, test, vi } from 'vitest';
import { known } from '../../../../core/base/observed.ts';
import type { Topology } from '../../../../core/plan/placement/topology.ts';
import { hashPlan } from '../../../../core/plan/plan.ts';
import { PAGE_FORMATTERS } from '../../../../core/slack/messages/page.ts';
import { getPlanner } from '../../../../lambdas/plan/planners.ts';
import { requireOperation } from '../../../../lambdas/runner/step-events.ts';
import { readApproval } from '../../../../lambdas/steps/read-approval/step.ts';
import {
  abortsOf,
  buildTestConfig,
  buildTopology,
  castVote,
  eventAt,
  hashText,
  listRequestEvents,
  OPERATION_ID,
  observedDatabase,
  timeAt,
} from '../../../core/fixture.ts';
import { ask, decide, FACTS, PLAN, PLAN_HASH, page, type Timed } from '../../../core/operation/rounds-fixture.ts';
import { fakeAws, timeoutError } from '../../aws.ts';
import { createMemoryLedger, ENVIRONMENT } from '../../memory-ledger.ts';

afterEach(() => vi.restoreAllMocks());

const CONFIG = buildTestConfig();
const BO = castVote('bo', 'approve', 9, PLAN);
const APPROVED = decide(1, 'approved', 10, ['ana', 'bo']);

interface Setting {
  readonly events?: readonly Timed[];
  readonly votes?: readonly Timed[];
  /** What an observation of the application finds. */
  readonly found?: Topology | Error;
  readonly invocations?: number;
}

/** Reads the approval of a request that is open until second 900. */
async function read(
  seconds: number,
  { events = [], votes = [], found = timeoutError(), invocations = 1 }: Setting = {},
) {
  let now = '';
  const ledger = createMemoryLedger({ now: () => now });
  const streams = { op: [...listRequestEvents(PLAN, FACTS), ...events], vote: votes, abort: abortsOf(events, votes) };
  for (const name of ['op', 'vote', 'abort'] as const) {
    for (const { event, at } of streams[name]) {
      now = at;
      ledger.put(ledger[name](OPERATION_ID), event);
    }
  }
  now = timeAt(seconds);
  const calls = fakeAws({ Publish: {} });
  vi.spyOn(getPlanner('promote'), 'observe').mockImplementation(async () => {
    if (found instanceof Error) throw found;
    return found;
  });
  const deps = {
    config: CONFIG,
    environment: ENVIRONMENT,
    ledger,
    getNow_ms: () => Date.parse(now),
    createNonce: () => 'new',
    pageFormatter: PAGE_FORMATTERS,
  };
  const [result] = await Promise.all(
    Array.from({ length: invocations }, () => readApproval({ operation: OPERATION_ID, step: 'read-approval' }, deps)),
  );
  const { rounds } = await requireOperation(deps, OPERATION_ID);
  const pages = calls.map(({ input }) => JSON.parse(JSON.parse(String(input['Message'])).https).NewStateValue);
  return { status: result?.status, rounds, pages };
}

const ENDED = eventAt({ type: 'operation-ended', by: 'muster', data: { outcome: 'failed', why: '' } }, 11);

test.each<[string, Setting, string, string | undefined]>([
  ['no answer yet', {}, 'again', undefined],
  ['the quorum', { votes: [BO] }, 'done', 'approved'],
  ['a decline', { votes: [castVote('bo', 'decline', 9, PLAN)] }, 'stop', 'declined'],
  ['a needless question', { events: [decide(1, 'not-needed', 10)] }, 'done', 'not-needed'],
  [
    'an approval and an abort',
    { events: [APPROVED], votes: [BO, castVote('bo', 'abort', 11, PLAN)] },
    'stop',
    'approved',
  ],
  ['an approval and the end', { events: [APPROVED, ENDED], votes: [BO] }, 'stop', 'approved'],
  ['an approval and a new question', { events: [APPROVED, ask(2, 11)], votes: [BO] }, 'again', undefined],
])('an operation continues only if its newest approval round allows it: %s', async (_, setting, status, outcome) => {
  const result = await read(12, setting);
  expect([result.status, result.rounds.at(-1)?.decision?.outcome]).toEqual([status, outcome]);
});

test.each([
  ['stays open while the request is pending', 210, [], []],
  ['stays open when the request is repeated', 901, [], []],
  ['is cleared by an approval', 210, [BO], ['OK']],
  ['is cleared by a decline', 210, [castVote('bo', 'decline', 9, PLAN)], ['OK']],
])('the approvers’ pager alert %s', async (_, seconds, votes, pages) => {
  expect((await read(seconds, { events: [page(1, 1, 200)], votes })).pages).toEqual(pages);
});

describe('an expired approval request', () => {
  test('repeats an expired request with a full deadline and a new nonce', async () => {
    const { status, rounds } = await read(901, { found: buildTopology('lost'), invocations: 2 });
    expect(status).toBe('ask');
    expect(rounds).toMatchObject([
      { decision: { outcome: 'expired' } },
      { round: 2, planHash: PLAN_HASH, deadline: timeAt(901 + 900), nonce: 'new', isRenewal: false, votes: [] },
    ]);
    expect(rounds[1]?.why).toMatch(/final try.*the plan is still valid/);
  });
  test('stops the operation after two consecutive requests expire', async () => {
    const { status, rounds } = await read(1802, { events: [decide(1, 'expired', 901), ask(2, 901)] });
    expect([status, rounds.length]).toEqual(['stop', 2]);
  });
  test('repeats an expired renewal with the same plan when AWS cannot be read', async () => {
    const facts = { ...FACTS, observedAt: timeAt(20) };
    const renewal = { isRenewal: true, plan: { ...PLAN, maxLoss_s: 900 }, planHash: 'other', facts } as const;
    const { status, rounds } = await read(921, { events: [APPROVED, ask(2, 20, renewal)], votes: [BO] });
    expect(status).toBe('ask');
    expect(rounds[2]).toMatchObject({ ...renewal, round: 3, why: expect.stringContaining('could not be observed') });
  });
  test('a repeated request has a new plan when the expected data loss has grown', async () => {
    const lagging = known(observedDatabase({ lag: known({ lag_ms: 600_000, age_s: 10 }) }));
    const [, round] = (await read(901, { found: buildTopology('lost', { at: timeAt(901), database: lagging }) }))
      .rounds;
    if (round === undefined) throw new Error('people are asked again');
    expect(round.plan.maxLoss_s).toBeGreaterThanOrEqual(600);
    expect([round.planHash, round.facts.observedAt]).toEqual([hashPlan(round.plan, hashText), timeAt(901)]);
  });
});
