import type { DrillStepCheckData } from '../../base/check-results.ts';
import { STEP_RULES } from '../../base/step-rules.ts';
import { DRILL_CHECK_DEFAULTS, describeDatabaseTask, type StepDefinition } from '../../runner/step-definition.ts';

export const checkDatabase: StepDefinition<'check-database', DrillStepCheckData> = {
  ...DRILL_CHECK_DEFAULTS,
  ...STEP_RULES['check-database'],
  id: 'check-database',
  comment: 'Looks whether the standby’s database could take over: its state, and how far it is behind.',
  permissions: ['read-database:to'],
  describe: (plan, app) => describeDatabaseTask('check', plan, app),
};
