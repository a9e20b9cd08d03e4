import { STEP_RULES } from '../../base/step-rules.ts';
import { INTERNAL_STEP_DEFAULTS, type StepDefinition } from '../../runner/step-definition.ts';

/** The last step of every drill, whatever its result. */
export const cleanUp: StepDefinition<'clean-up'> = {
  ...INTERNAL_STEP_DEFAULTS,
  ...STEP_RULES['clean-up'],
  id: 'clean-up',
  comment: 'Takes away what the rehearsal made, looks whether it is gone, and ends it.',
  permissions: [
    'read-records',
    'remove-test-record',
    'undo-capacity:to',
    'suspend-scaling:to',
    'read-lock',
    'observe-placement',
    'count-jobs',
  ],
};
