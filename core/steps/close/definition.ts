import { STEP_RULES } from '../../base/step-rules.ts';
import { INTERNAL_STEP_DEFAULTS, type StepDefinition } from '../../runner/step-definition.ts';

export const close: StepDefinition<'close'> = {
  ...INTERNAL_STEP_DEFAULTS,
  ...STEP_RULES.close,
  id: 'close',
  comment: 'Ends the operation that stopped early and undoes what was pre-warmed.',
  permissions: [
    'read-lock',
    'observe-placement',
    'undo-capacity:from',
    'undo-capacity:to',
    'undo-own-capacity',
    'suspend-scaling:from',
    'suspend-scaling:to',
    'read-block:from',
    'lift-block:from',
    'stop-workers:from',
    'restore-workers',
    'route-home',
    'undo-switches',
  ],
};
