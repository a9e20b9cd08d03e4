import { expect, test } from 'vitest';
import type { NewEvent } from '../../../core/events/events.ts';
import { hashPlan } from '../../../core/plan/plan.ts';
import { promoteDatabase } from '../../../core/steps/promote-database/definition.ts';
import { runStep } from '../../../lambdas/runner/run.ts';
import type { Step } from '../../../lambdas/runner/step.ts';
import { requireOperation } from '../../../lambdas/runner/step-events.ts';
import { hashText, OPERATION_ID, timeAt } from '../../core/fixture.ts';
import { CALL, from, STEP, world } from './races-world.ts';

const question: NewEvent = {
  type: 'approval-asked',
  by: `step:${STEP}`,
  data: { round: 2, planHash: hashPlan(from.plan, hashText), deadline: timeAt(900), why: '', nonce: 'n' },
};
const approval: NewEvent = {
  type: 'approval-decided',
  by: 'muster',
  data: { round: 2, decision: 'approved', by: ['ana', 'bo'], votes: { seq: 0, mac: '' } },
};

test.each([
  ['is closed before the call', false, 'not-needed', ['x']],
  ['prevents the call if people approve it first', true, 'approved', []],
])('an approval round that a step no longer needs %s', async (_, isApproved, outcome, expectedCalls) => {
  const { of } = world(undefined, [question]);
  const calls: string[] = [];
  const step: Step<null, string> = {
    definition: promoteDatabase,
    getTimeLimit_s: () => 3600,
    atLimit: 'pause',
    observe: async () => {
      if (isApproved) await of.ledger.append(of.ledger.op(OPERATION_ID), () => approval);
      return null;
    },
    decide: () =>
      calls.length > 0
        ? { do: 'wait', why: 'it moves' }
        : { do: 'change', changes: [{ action: 'x', act: CALL, noReturn: true }], closesRound: 2 },
    perform: async (action) => {
      calls.push(action);
    },
  };
  await runStep(step, { operation: OPERATION_ID, step: STEP }, of);
  expect((await requireOperation(of, OPERATION_ID)).rounds.at(-1)?.decision?.outcome).toBe(outcome);
  expect(calls).toEqual(expectedCalls);
});
