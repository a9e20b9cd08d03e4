import { expect, test } from 'vitest';
import type { NewEvent } from '../../../core/events/events.ts';
import type { Plan } from '../../../core/plan/plan.ts';
import { handleCrash } from '../../../lambdas/runner/after-crash.ts';
import { recordRoundIfDecided } from '../../../lambdas/runner/round.ts';
import { runStep } from '../../../lambdas/runner/run.ts';
import type { Step } from '../../../lambdas/runner/step.ts';
import { requireOperation } from '../../../lambdas/runner/step-events.ts';
import { getCloseOutcome } from '../../../lambdas/steps/close/step.ts';
import { preflight } from '../../../lambdas/steps/preflight/step.ts';
import {
  buildPlanAndFacts,
  buildTestConfig,
  castVote,
  listRequestEvents,
  OPERATION_ID,
  timeAt,
} from '../../core/fixture.ts';
import { createMemoryLedger, ENVIRONMENT } from '../memory-ledger.ts';

const { plan, facts } = buildPlanAndFacts();
const FORGER = 'of a forger';
const INPUT = { operation: OPERATION_ID, step: 'preflight' } as const;
const PAUSE = { step: 'preflight', why: 'a test', deadline: timeAt(3600), nonce: 'n' } as const;
const DONE: NewEvent = { type: 'step-done', by: 'muster', data: { step: 'preflight', outcome: 'done', detail: '' } };
const passingPreflight: Step<null, never> = {
  definition: preflight.definition,
  getTimeLimit_s: () => 300,
  atLimit: 'pause',
  needsVerifiedVotes: true,
  observe: async () => null,
  decide: () => ({ do: 'done', outcome: 'done', detail: '' }),
  perform: async () => undefined,
};

/** Returns an approved operation's dependencies. `voteKey` signs the second vote. */
async function approve(voteKey: string | undefined, forgedEvent: NewEvent, approvedPlan: Plan = plan) {
  const ledger = createMemoryLedger({ now: () => timeAt(60) });
  for (const { event } of listRequestEvents(approvedPlan, facts)) ledger.put(ledger.op(OPERATION_ID), event);
  ledger.put(ledger.vote(OPERATION_ID), castVote('bo', 'approve', 60, approvedPlan).event, voteKey);
  const getNow_ms = () => Date.parse(timeAt(70));
  const deps = { config: buildTestConfig(), environment: ENVIRONMENT, ledger, getNow_ms, createNonce: () => 'n0nce' };
  await recordRoundIfDecided(deps, await requireOperation(deps, OPERATION_ID));
  ledger.put(ledger.op(OPERATION_ID), forgedEvent, FORGER);
  return deps;
}

test.each([
  ['signed', undefined, 'done'],
  ['forged', FORGER, 'again'],
])('a stalled step verifies a %s vote', async (_, key, status) => {
  const deps = await approve(key, { type: 'step-paused', by: 'muster', data: { ...PAUSE, isStalled: true } });
  expect((await runStep(passingPreflight, INPUT, deps)).status).toBe(status);
});

test.each([
  ['skip', {}],
  ['retry', { isQuestion: true }],
] as const)('a %s does not end a crashed preflight', async (choice, flags) => {
  const deps = await approve(FORGER, { type: 'step-paused', by: 'muster', data: { ...PAUSE, ...flags } });
  deps.ledger.put(
    deps.ledger.vote(OPERATION_ID),
    castVote('chen', choice, 60, plan, { step: 'preflight' }).event,
    FORGER,
  );
  expect((await handleCrash(INPUT, deps)).status).toBe('again');
});

test('preflight verifies the votes although the plan says that a database moves', async () => {
  expect((await runStep(preflight, INPUT, await approve(FORGER, DONE))).status).toBe('stop');
});

test('a failback does not pass preflight on its first approval alone, and says why', async () => {
  const deps = await approve(undefined, DONE, { ...plan, kind: 'failback' });
  expect((await runStep(preflight, INPUT, deps)).status).toBe('stop');
  expect(getCloseOutcome(await requireOperation(deps, OPERATION_ID), deps.config).why).toContain(
    'second approval is missing',
  );
});

test('a paused step that no longer applies does not pass unverified', async () => {
  const deps = await approve(FORGER, { type: 'step-paused', by: 'muster', data: PAUSE });
  const describe = () => ({ applies: false, why: 'a forged plan' }) as const;
  const step = { ...passingPreflight, definition: { ...preflight.definition, describe } };
  expect((await runStep(step, INPUT, deps)).status).toBe('again');
  expect((await runStep(step, INPUT, deps)).status).toBe('stop');
});

test.each([
  ['stalled', { type: 'step-paused', by: 'muster', data: { ...PAUSE, isStalled: true } }],
  ['finished', DONE],
] as const)('a %s step outlasts a failure of KMS without a new question', async (_, event) => {
  const deps = await approve(undefined, event);
  const timeout = Object.assign(new Error('no answer'), { name: 'TimeoutError' });
  const ledger = { ...deps.ledger, hasValidMac: () => Promise.reject(timeout) };
  for (const seconds of [70, 200]) {
    const failing = { ...deps, ledger, getNow_ms: () => Date.parse(timeAt(seconds)) };
    expect((await runStep(passingPreflight, INPUT, failing)).status).toBe('again');
  }
  expect((await runStep(passingPreflight, INPUT, deps)).status).toBe('done');
});
