import { hasReachedGoal } from '../operation/goal-state.ts';
import type { Operation } from '../operation/operation.ts';
import { close } from '../steps/close/definition.ts';
import { preflight } from '../steps/preflight/definition.ts';
import { readApproval } from '../steps/read-approval/definition.ts';
import { requestApproval } from '../steps/request-approval/definition.ts';
import { unfence as end } from '../steps/unfence/definition.ts';
import { defineOperation } from './definition.ts';
import { approval, step } from './flow.ts';
import { NOT_CHANGED, NOT_MOVED } from './wording.ts';

/**
 * Ends the fence that an earlier operation left, because people want to use home again. Its rules are in
 * core/plan/unfence.ts.
 */
export const unfenceOperation = defineOperation({
  kind: 'unfence',
  comment: 'Ends the fence of a home region. Compiled from core/flows/unfence.ts.',
  timeout_s: 24 * 60 * 60,
  flow: [approval(requestApproval, readApproval), step(preflight), step(end)],
  close,
  wording: {
    question: ({ application, to }) => `End the fence of ${application} in ${to}? This is REAL.`,
    afterDecline: ({ to }) => `${to} stays fenced`,
    afterSuccess: null,
    report: {
      scope: () => ({ database: NOT_MOVED, services: [NOT_MOVED], traffic: NOT_MOVED }),
      expectedLoss: ({ facts: { expectedLoss_s } }) =>
        expectedLoss_s.known ? 'none: the end of a fence moves no data' : `unknown: ${expectedLoss_s.why}`,
      result: (operation) => ({
        writer: NOT_MOVED,
        traffic: NOT_MOVED,
        fence: formatFence(operation),
        standby: NOT_CHANGED,
      }),
    },
  },
});

function formatFence(operation: Operation): string {
  const { plan, noReturn } = operation;
  if (hasReachedGoal(operation, 'unfence')) return `no: Muster has ended the fence of ${plan.to}`;
  return noReturn === undefined
    ? `${NOT_CHANGED}: this operation did not end the fence of ${plan.to}`
    : `not known: Muster had begun to end the fence of ${plan.to}`;
}
