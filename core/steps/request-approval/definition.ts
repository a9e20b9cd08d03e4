import { STEP_RULES } from '../../base/step-rules.ts';
import { INTERNAL_STEP_DEFAULTS, type StepDefinition } from '../../runner/step-definition.ts';

export const requestApproval: StepDefinition<'request-approval'> = {
  ...INTERNAL_STEP_DEFAULTS,
  ...STEP_RULES['request-approval'],
  id: 'request-approval',
  comment: 'Puts the request before people and sleeps until they have decided.',
  permissions: ['wake-execution', 'page-people', 'ask-approve', 'read-view'],
};
