import { close } from '../steps/close/definition.ts';
import { readApproval } from '../steps/read-approval/definition.ts';
import { requestApproval } from '../steps/request-approval/definition.ts';
import { setRotation } from '../steps/set-rotation/definition.ts';
import { describeRotationResult } from '../steps/set-rotation/result.ts';
import { defineOperation } from './definition.ts';
import { approval, step } from './flow.ts';
import { NOT_CHANGED, NOT_MOVED } from './wording.ts';

/** Puts the standby back into rotation after a take-out. Its rules are in core/plan/rotation.ts. */
export const putBackOperation = defineOperation({
  kind: 'put-back',
  comment: 'Puts the standby back into rotation. Compiled from core/flows/put-back.ts.',
  timeout_s: 24 * 60 * 60,
  flow: [approval(requestApproval, readApproval), step(setRotation)],
  close,
  wording: {
    question: ({ application, to }) => `Put ${to} back? Users of ${application} go to both regions again.`,
    afterDecline: ({ to }) => `${to} stays out`,
    afterSuccess: null,
    report: {
      scope: () => ({ database: NOT_MOVED, services: [NOT_MOVED], traffic: 'users to both regions' }),
      expectedLoss: () => 'none: a put-back moves no data',
      result: (operation) => ({
        writer: NOT_MOVED,
        fence: NOT_CHANGED,
        ...describeRotationResult(operation, 'in rotation'),
      }),
    },
  },
});
