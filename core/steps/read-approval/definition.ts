import { STEP_RULES } from '../../base/step-rules.ts';
import { INTERNAL_STEP_DEFAULTS, type StepDefinition } from '../../runner/step-definition.ts';
import { PLAN_PERMISSIONS } from '../preflight/definition.ts';

export const readApproval: StepDefinition<'read-approval'> = {
  ...INTERNAL_STEP_DEFAULTS,
  ...STEP_RULES['read-approval'],
  id: 'read-approval',
  comment: 'Reads the votes in the ledger; nothing else decides.',
  // The plan permissions let a repeated approval request show the current state.
  permissions: ['page-people', 'read-view', ...PLAN_PERMISSIONS],
};
