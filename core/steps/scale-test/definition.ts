import type { DrillStepCheckData } from '../../base/check-results.ts';
import {
  DRILL_CHECK_DEFAULTS,
  describeReversibleStep,
  describeUnneededStep,
  type StepDefinition,
} from '../../engine/step-definition.ts';
import { STEP_RULES } from '../../engine/steps.ts';
import { isWorkerService, listCapacityCalls } from '../../plan/capacity-calls.ts';

export const scaleTest: StepDefinition<'scale-test', DrillStepCheckData> = {
  ...DRILL_CHECK_DEFAULTS,
  ...STEP_RULES['scale-test'],
  id: 'scale-test',
  comment: 'Starts a share of the active capacity in the standby, and waits until it is healthy.',
  permissions: ['read-capacity:to', 'set-capacity:to', 'suspend-scaling:to'],
  describe: (plan, { drill, services }) => {
    if (drill?.scaleOut_percent === undefined)
      return describeUnneededStep('drill.scaleOut_percent is not set in muster.yaml');
    // The guard lowers no capacity under users, so the share would stay.
    if (plan.isStandbyShared)
      return describeUnneededStep(`DNS sends users to ${plan.to}, so Muster could not remove it again`);
    const calls = listCapacityCalls(services.filter((service) => !isWorkerService(service)));
    return calls.length === 0
      ? describeUnneededStep('the application has no service that may run in both regions')
      : describeReversibleStep(plan.to, calls, `${drill.scaleOut_percent} % of the active capacity, and back again`);
  },
};
