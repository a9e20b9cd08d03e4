import { expect, test, vi } from 'vitest';
import type { EventData } from '../../../core/events/events.ts';
import { getPauseOutlook } from '../../../core/runner/resume.ts';
import { requireOperation } from '../../../lambdas/runner/step-events.ts';
import { stopWithoutSecondApproval } from '../../../lambdas/runner/verify-votes.ts';
import { PUT_FLAG } from '../../core/acts.ts';
import {
  approvedOperation,
  castVote,
  eventAt,
  HOME,
  listRequestEvents,
  OPERATION_ID,
  STANDBY,
  TERMS,
  timeAt,
} from '../../core/fixture.ts';
import { ask, decide, type Timed } from '../../core/operation/rounds-fixture.ts';
import { stepDone } from '../steps/fixture.ts';
import { databaseObservedAt, PLANNED_PROMOTE } from '../steps/promotion.ts';
import { began, from, run, step } from './one-change.ts';
import { setUpLedger } from './set-up-ledger.ts';

const by = 'muster';
const FINISHED_STEP = {
  ...step({ do: 'done', outcome: 'done', detail: '' }, undefined),
  pollsWhilePaused: true,
} as const;
const FAILBACK = { ...from, plan: { ...from.plan, kind: 'failback' } } as const;

const pause = (change: Partial<EventData['step-paused']> = {}): Timed =>
  eventAt(
    { type: 'step-paused', by, data: { step: 'scale-out', why: '', deadline: timeAt(9_000), nonce: 'n', ...change } },
    200,
  );

test.each<[string, readonly Timed[], string, typeof TERMS?]>([
  ['ends', [pause()], 'done'],
  ['stays paused after an interruption', [pause({ isAfterInterruption: true })], 'paused'],
  ['stays paused at the gate', [pause({ isGate: true })], 'paused'],
  [
    'stays paused if the writer is back',
    [stepDone('promote-database', 150), pause(), databaseObservedAt(HOME, 'settled', 250)],
    'paused',
  ],
  [
    'stays paused if its terms are not the approved ones',
    [pause()],
    'paused',
    { ...TERMS, rule: { ...TERMS.rule, people: 1 } },
  ],
])('a paused step whose work is done %s', async (_, events, status, terms = TERMS) => {
  const { plan, facts } = PLANNED_PROMOTE;
  const { world } = setUpLedger(
    [began, ...events],
    300,
    [castVote('bo', 'approve', 59, plan)],
    listRequestEvents(plan, facts, 'ana', terms),
  );

  await run(FINISHED_STEP, world);
  expect((await requireOperation(world, OPERATION_ID)).steps.get('scale-out')?.status).toBe(status);
});

test('a step that does not poll resumes before it ends, so that all its checks run', async () => {
  const check = eventAt({ type: 'reconciler-ran', by, data: { observedAt: timeAt(300) } }, 300);
  const { world, outcome } = setUpLedger([began, pause({ endsWith: 'observation' }), check], 300);
  const { pollsWhilePaused: _, ...notPolling } = FINISHED_STEP;

  await run(notPolling, world);
  expect(outcome()).toMatchObject({ note: { kind: 'pause-ended' } });
});

test.each([
  [[], 1],
  [[eventAt({ type: 'application-locked', by: 'bo', data: { reason: 'by hand' } }, 250)], 0],
])('a person’s lock keeps a paused step from going on with its wave (%#)', async (locks, count) => {
  const group = {
    members: [
      { application: 'blog', wave: 1 },
      { application: 'shop', operation: OPERATION_ID, wave: 2 },
    ],
  };
  const request = listRequestEvents(from.plan, from.facts);
  for (const { event } of request) if (event.type === 'operation-requested') Object.assign(event.data, { group });
  const { world } = setUpLedger([began, pause({ endsWith: 'function' }), ...locks], 300, undefined, request);
  const awaitEarlierWaves = vi.fn(async () => undefined);

  await run({ ...FINISHED_STEP, awaitEarlierWaves }, world);
  expect(awaitEarlierWaves).toHaveBeenCalledTimes(count);
});

test('a step closes Abort before it relies on a writer that another tool has moved', async () => {
  const { world, aborts } = setUpLedger([began, databaseObservedAt(STANDBY, 'settled', 250)], 300);
  await run(FINISHED_STEP, world);
  expect(aborts()).toEqual(['no-return']);
});

test('a step makes no second change if it was paused during the first', async () => {
  const { world } = setUpLedger([began], 300);
  const perform = vi.fn(
    async () => void (await world.ledger.append(world.ledger.op(OPERATION_ID), () => pause().event)),
  );

  await run({ ...step({ do: 'change', changes: [{ action: 'x', act: PUT_FLAG }] }, undefined), perform }, world);
  expect(perform).toHaveBeenCalledOnce();
});

test('a failback that still rebuilds home resumes only with a person', () => {
  const failback = approvedOperation([pause({ endsWith: 'function' })], FAILBACK);
  const outlooks = [...failback.steps.values()].map((state) =>
    getPauseOutlook(failback, state, Date.parse(timeAt(300))),
  );
  expect(outlooks).toEqual([{ objection: 'needs-person' }]);
});

test.each([
  ['approved', undefined],
  ['not-needed', 'stop'],
] as const)('a failback’s second round counts only if people have approved it: %s', async (outcome, status) => {
  const question = eventAt({ ...ask(2, 200).event, by: 'step:preflight' }, 200);
  const failback = approvedOperation([question, decide(2, outcome, 250)], FAILBACK);
  expect((await stopWithoutSecondApproval(setUpLedger([], 300).world, failback))?.status).toBe(status);
});
