import { getMoveRules } from '../../data/kinds.ts';
import { NO_DATABASE_REASON } from '../../data/none/rules.ts';
import {
  describeReversibleStep,
  describeUnneededStep,
  STEP_DEFAULTS,
  type StepDefinition,
} from '../../engine/step-definition.ts';
import { STEP_RULES } from '../../engine/steps.ts';
import { listComputeCalls } from '../../plan/capacity-calls.ts';

export const restartTasks: StepDefinition<'restart-tasks'> = {
  ...STEP_DEFAULTS,
  ...STEP_RULES['restart-tasks'],
  id: 'restart-tasks',
  comment: 'Replaces tasks that may hold connections to a writer that is gone.',
  side: 'to',
  permissions: ['replace-tasks:to'],
  describe: (plan, app) => {
    if (!app.restartTasks) return describeUnneededStep('switched off in muster.yaml (restartTasks)');
    if (getMoveRules(plan).oldDatabaseAfterMove === 'unchanged') return describeUnneededStep(NO_DATABASE_REASON);
    const calls = listComputeCalls(app.services, 'restart');
    if (calls.length === 0) return describeUnneededStep('the application has no ECS services');
    return describeReversibleStep(plan.to, calls, 'only tasks older than the promotion');
  },
};
