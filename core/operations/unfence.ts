import { close } from '../steps/close/definition.ts';
import { preflight } from '../steps/preflight/definition.ts';
import { readApproval } from '../steps/read-approval/definition.ts';
import { requestApproval } from '../steps/request-approval/definition.ts';
import { unfence as end } from '../steps/unfence/definition.ts';
import { defineOperation } from './definition.ts';
import { approval, step } from './flow.ts';

/**
 * Ends the fence that an earlier operation left, because people want to use home again. Its rules are in
 * core/plan/unfence.ts.
 */
export const unfenceOperation = defineOperation({
  kind: 'unfence',
  comment: 'Ends the fence of a home region. Compiled from core/operations/unfence.ts.',
  timeout_s: 24 * 60 * 60,
  flow: [approval(requestApproval, readApproval), step(preflight), step(end)],
  close,
});
