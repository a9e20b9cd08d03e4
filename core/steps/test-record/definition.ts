import type { DrillStepCheckData } from '../../base/check-results.ts';
import { hasZone } from '../../base/config/traffic-zone.ts';
import { STEP_RULES } from '../../base/step-rules.ts';
import {
  DRILL_CHECK_DEFAULTS,
  describeReadOnlyStep,
  describeReversibleStep,
  describeUnneededStep,
  type StepDefinition,
} from '../../runner/step-definition.ts';

export const testRecord: StepDefinition<'test-record', DrillStepCheckData> = {
  ...DRILL_CHECK_DEFAULTS,
  ...STEP_RULES['test-record'],
  id: 'test-record',
  comment: 'Makes a record of its own that points to the standby, and waits until resolvers answer it.',
  permissions: ['read-records', 'make-test-record'],
  describe: (plan, { drill, traffic }) =>
    !hasZone(traffic)
      ? describeUnneededStep(`the strategy ${traffic.strategy} changes no record`)
      : traffic.zoneRole !== undefined
        ? describeUnneededStep('a drill changes no record in another account')
        : drill?.record === undefined
          ? describeReadOnlyStep(plan.to, 'no name for it: write drill.record into muster.yaml')
          : describeReversibleStep(
              plan.to,
              ['route53:ChangeResourceRecordSets'],
              `${drill.record}, and no other name; ${traffic.record} stays as it is`,
            ),
};
