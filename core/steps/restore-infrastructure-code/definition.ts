import { STEP_RULES } from '../../base/step-rules.ts';
import { formatCount } from '../../base/units.ts';
import { listChangingCodeVariables } from '../../plan/infrastructure-code.ts';
import {
  describeReadOnlyStep,
  describeReversibleStep,
  describeUnneededStep,
  STEP_DEFAULTS,
  type StepDefinition,
} from '../../runner/step-definition.ts';

export const restoreInfrastructureCode: StepDefinition<'restore-infrastructure-code'> = {
  ...STEP_DEFAULTS,
  ...STEP_RULES['restore-infrastructure-code'],
  id: 'restore-infrastructure-code',
  comment: 'Checks whether the infrastructure code matches the resources.',
  side: 'to',
  permissions: ['plan-infrastructure-code'],
  describe: ({ to }, app) => {
    const variableCount = listChangingCodeVariables(app, to).length;
    const planCount = app.infrastructureCode?.plans.length ?? 0;
    if (planCount > 0) {
      return describeReversibleStep(
        to,
        ['codebuild:StartBuild'],
        `plans of ${formatCount(planCount, 'stack')}, which change nothing: only "no changes" passes`,
      );
    }
    return variableCount === 0
      ? describeUnneededStep('no infrastructure code is configured (infrastructureCode)')
      : describeReadOnlyStep(to, `asks people to set ${variableCount} variables of the infrastructure code`);
  },
};
