import type { DrillStepCheckData } from '../../base/check-results.ts';
import { STEP_RULES } from '../../base/step-rules.ts';
import { DRILL_CHECK_DEFAULTS, describeReadOnlyStep, type StepDefinition } from '../../runner/step-definition.ts';

export const smokeTests: StepDefinition<'smoke-tests', DrillStepCheckData> = {
  ...DRILL_CHECK_DEFAULTS,
  ...STEP_RULES['smoke-tests'],
  id: 'smoke-tests',
  comment: 'Runs the configured smoke tests against the standby.',
  permissions: ['run-smoke-tests'],
  describe: (plan, { drill }) =>
    describeReadOnlyStep(
      plan.to,
      (drill?.smokeTests ?? []).map(({ kind, name }) => `${name} (${kind})`).join(', ') ||
        'none is configured: write drill.smokeTests into muster.yaml',
    ),
};
