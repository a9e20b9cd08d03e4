import { close } from '../steps/close/definition.ts';
import { readApproval } from '../steps/read-approval/definition.ts';
import { requestApproval } from '../steps/request-approval/definition.ts';
import { setRotation } from '../steps/set-rotation/definition.ts';
import { defineOperation } from './definition.ts';
import { approval, step } from './flow.ts';

/** Undoes a take-out of the standby. Its rules are in core/plan/rotation.ts. */
export const putBackOperation = defineOperation({
  kind: 'put-back',
  comment: 'Puts the standby back into rotation. Compiled from core/operations/put-back.ts.',
  timeout_s: 24 * 60 * 60,
  flow: [approval(requestApproval, readApproval), step(setRotation)],
  close,
});
