import { expect, test, vi } from 'vitest';
import type { EventData } from '../../../../core/engine/ledger/ledger.ts';
import { getPauseOutlook } from '../../../../core/engine/runner/resume.ts';
import { requireOperation } from '../../../../lambdas/engine/runner/step-events.ts';
import { stopWithoutSecondApproval } from '../../../../lambdas/engine/runner/verify-votes.ts';
import { PUT_FLAG } from '../../../core/acts.ts';
import { ask, decide, type Timed } from '../../../core/engine/rounds-fixture.ts';
import { approvedOperation, HOME, ID, later, opening, STANDBY, TERMS, timed, vote } from '../../../core/fixture.ts';
import { ended } from '../../steps/fixture.ts';
import { healthy, observed } from '../../steps/promotion.ts';
import { ledgerWith } from './ledger-with.ts';
import { began, from, run, step } from './one-change.ts';

const by = 'muster';
const FINISHED_STEP = {
  ...step({ do: 'done', outcome: 'done', detail: '' }, undefined),
  pollsWhilePaused: true,
} as const;
const FAILBACK = { ...from, plan: { ...from.plan, kind: 'failback' } } as const;

const pause = (change: Partial<EventData['step-paused']> = {}): Timed =>
  timed(
    { type: 'step-paused', by, data: { step: 'scale-out', why: '', deadline: later(9_000), nonce: 'n', ...change } },
    200,
  );

test.each<[string, readonly Timed[], string, typeof TERMS?]>([
  ['ends', [pause()], 'done'],
  ['stays paused after an interruption', [pause({ isAfterInterruption: true })], 'paused'],
  ['stays paused at the gate', [pause({ isGate: true })], 'paused'],
  [
    'stays paused if the writer is back',
    [ended('promote-database', 150), pause(), observed(HOME, 'settled', 250)],
    'paused',
  ],
  [
    'stays paused if its terms are not the approved ones',
    [pause()],
    'paused',
    { ...TERMS, rule: { ...TERMS.rule, people: 1 } },
  ],
])('a paused step whose work is done %s', async (_, events, status, terms = TERMS) => {
  const { plan, facts } = healthy;
  const { world } = ledgerWith(
    [began, ...events],
    300,
    [vote('bo', 'approve', 59, plan)],
    opening(plan, facts, 'ana', terms),
  );

  await run(FINISHED_STEP, world);
  expect((await requireOperation(world, ID)).steps.get('scale-out')?.status).toBe(status);
});

test('a step that does not poll resumes before it ends, so that all its checks run', async () => {
  const check = timed({ type: 'reconciler-ran', by, data: { observedAt: later(300) } }, 300);
  const { world, outcome } = ledgerWith([began, pause({ endsWith: 'observation' }), check], 300);
  const { pollsWhilePaused: _, ...notPolling } = FINISHED_STEP;

  await run(notPolling, world);
  expect(outcome()).toMatchObject({ note: { kind: 'pause-ended' } });
});

test.each([
  [[], 1],
  [[timed({ type: 'application-locked', by: 'bo', data: { reason: 'by hand' } }, 250)], 0],
])('a person’s lock keeps a paused step from going on with its wave (%#)', async (locks, count) => {
  const group = {
    members: [
      { application: 'blog', wave: 1 },
      { application: 'shop', operation: ID, wave: 2 },
    ],
  };
  const request = opening(from.plan, from.facts);
  for (const { event } of request) if (event.type === 'operation-requested') Object.assign(event.data, { group });
  const { world } = ledgerWith([began, pause({ endsWith: 'function' }), ...locks], 300, undefined, request);
  const awaitEarlierWaves = vi.fn(async () => undefined);

  await run({ ...FINISHED_STEP, awaitEarlierWaves }, world);
  expect(awaitEarlierWaves).toHaveBeenCalledTimes(count);
});

test('a step closes Abort before it relies on a writer that another tool has moved', async () => {
  const { world, aborts } = ledgerWith([began, observed(STANDBY, 'settled', 250)], 300);
  await run(FINISHED_STEP, world);
  expect(aborts()).toEqual(['no-return']);
});

test('a step makes no second change if it was paused during the first', async () => {
  const { world } = ledgerWith([began], 300);
  const perform = vi.fn(async () => void (await world.ledger.append(world.ledger.op(ID), () => pause().event)));

  await run({ ...step({ do: 'change', changes: [{ action: 'x', act: PUT_FLAG }] }, undefined), perform }, world);
  expect(perform).toHaveBeenCalledOnce();
});

test('a failback that still rebuilds home resumes only with a person', () => {
  const failback = approvedOperation([pause({ endsWith: 'function' })], FAILBACK);
  const outlooks = [...failback.steps.values()].map((state) =>
    getPauseOutlook(failback, state, Date.parse(later(300))),
  );
  expect(outlooks).toEqual([{ objection: 'needs-person' }]);
});

test.each([
  ['approved', undefined],
  ['not-needed', 'stop'],
] as const)('a failback’s second round counts only if people have approved it: %s', async (outcome, status) => {
  const question = timed({ ...ask(2, 200).event, by: 'step:preflight' }, 200);
  const failback = approvedOperation([question, decide(2, outcome, 250)], FAILBACK);
  expect((await stopWithoutSecondApproval(ledgerWith([], 300).world, failback))?.status).toBe(status);
});
