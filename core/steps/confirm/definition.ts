import { STEP_RULES } from '../../base/step-rules.ts';
import { INTERNAL_STEP_DEFAULTS, type StepDefinition } from '../../runner/step-definition.ts';

export const confirm: StepDefinition<'confirm'> = {
  ...INTERNAL_STEP_DEFAULTS,
  ...STEP_RULES.confirm,
  id: 'confirm',
  comment: 'Waits until people can see it in Slack, and ends it.',
  permissions: ['read-view'],
};
