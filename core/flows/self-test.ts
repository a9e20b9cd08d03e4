import { SELF_TEST } from '../base/kinds.ts';
import { close } from '../steps/close/definition.ts';
import { confirm } from '../steps/confirm/definition.ts';
import { readApproval } from '../steps/read-approval/definition.ts';
import { requestApproval } from '../steps/request-approval/definition.ts';
import { defineOperation, type OperationDefinition } from './definition.ts';
import { drillOperation } from './drill.ts';
import { failbackOperation } from './failback.ts';
import { approval, flattenSteps, step } from './flow.ts';
import { promoteOperation } from './promote.ts';
import { putBackOperation } from './put-back.ts';
import { takeOutOperation } from './take-out.ts';
import { unfenceOperation } from './unfence.ts';
import { NOT_CHANGED, NOT_MOVED } from './wording.ts';

const OTHER_OPERATIONS: readonly OperationDefinition[] = [
  promoteOperation,
  failbackOperation,
  unfenceOperation,
  drillOperation,
  takeOutOperation,
  putBackOperation,
];

/**
 * Invokes every step's function as a trial, because most would otherwise run only once a quarter. `maxAtOnce` stays
 * below a new account's Lambda concurrency limit of ten.
 */
const trySteps = {
  kind: 'warm',
  steps: [...new Set(OTHER_OPERATIONS.flatMap((operation) => [...flattenSteps(operation.flow), operation.close]))],
  maxAtOnce: 4,
  isTrial: true,
} as const;

/**
 * The daily self-test. It has the steps that all operations share, and none that changes anything. Its rules are in
 * core/status/self-test/self-test.ts.
 */
export const selfTestOperation = defineOperation({
  kind: SELF_TEST,
  comment: 'Takes the way of an operation every day and changes nothing. Compiled from core/flows/self-test.ts.',
  // Longer than the sum of the self-test's time limits (core/status/self-test/self-test.ts). A timeout releases its
  // lock.
  timeout_s: 30 * 60,
  flow: [approval(requestApproval, readApproval), trySteps, step(confirm)],
  close,
  wording: {
    question: () => 'Run the self-test?',
    afterDecline: () => 'Nothing changes',
    afterSuccess: null,
    report: {
      scope: () => ({ database: NOT_MOVED, services: [NOT_MOVED], traffic: NOT_MOVED }),
      expectedLoss: () => 'none: the self-test changes no application',
      result: () => ({ writer: NOT_MOVED, traffic: NOT_MOVED, fence: NOT_CHANGED, standby: NOT_CHANGED }),
    },
  },
});

/** The self-test of `deployment.observeOnly`, which has no other steps to try. */
export const shortSelfTestOperation: OperationDefinition = {
  ...selfTestOperation,
  flow: selfTestOperation.flow.filter((part) => part !== trySteps),
};
