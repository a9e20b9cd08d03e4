import { close } from '../steps/close/definition.ts';
import { readApproval } from '../steps/read-approval/definition.ts';
import { requestApproval } from '../steps/request-approval/definition.ts';
import { scaleOut } from '../steps/scale-out/definition.ts';
import { setRotation } from '../steps/set-rotation/definition.ts';
import { defineOperation } from './definition.ts';
import { approval, step } from './flow.ts';

/** Sends all users of an application whose regions both serve to its home. Its rules are in core/plan/rotation.ts. */
export const takeOutOperation = defineOperation({
  kind: 'take-out',
  comment: 'Takes the standby out of rotation. Compiled from core/operations/take-out.ts.',
  timeout_s: 24 * 60 * 60,
  flow: [approval(requestApproval, readApproval), step(scaleOut), step(setRotation)],
  close,
});
