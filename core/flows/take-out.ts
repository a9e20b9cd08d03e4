import { getSubjectRegion } from '../plan/plan.ts';
import { close } from '../steps/close/definition.ts';
import { readApproval } from '../steps/read-approval/definition.ts';
import { requestApproval } from '../steps/request-approval/definition.ts';
import { scaleOut } from '../steps/scale-out/definition.ts';
import { setRotation } from '../steps/set-rotation/definition.ts';
import { describeRotationResult } from '../steps/set-rotation/result.ts';
import { defineOperation } from './definition.ts';
import { approval, step } from './flow.ts';
import { NOT_CHANGED, NOT_MOVED } from './wording.ts';

/**
 * With `serves: both`, takes the standby out of rotation so that home serves all users. Its rules are in
 * core/plan/rotation.ts.
 */
export const takeOutOperation = defineOperation({
  kind: 'take-out',
  comment: 'Takes the standby out of rotation. Compiled from core/flows/take-out.ts.',
  timeout_s: 24 * 60 * 60,
  flow: [approval(requestApproval, readApproval), step(scaleOut), step(setRotation)],
  close,
  wording: {
    question: (plan) => `Take ${getSubjectRegion(plan)} out? All users of ${plan.application} go to the other region.`,
    afterDecline: (plan) => `${getSubjectRegion(plan)} keeps its users`,
    afterSuccess: (plan) => `When ${getSubjectRegion(plan)} is healthy, run \`/dr put-back ${plan.application}\`.`,
    report: {
      scope: (plan) => ({
        database: NOT_MOVED,
        services: plan.capacity.map(({ service }) => service),
        traffic: `all users to ${plan.to}`,
      }),
      expectedLoss: () => 'none: a take-out moves no data',
      result: (operation) => ({
        writer: NOT_MOVED,
        fence: NOT_CHANGED,
        ...describeRotationResult(operation, 'out of rotation'),
      }),
    },
  },
});
