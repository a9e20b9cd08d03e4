import { getSwitchKind } from '../../drivers/switches.ts';
import {
  describeReversibleStep,
  describeUnneededStep,
  STEP_DEFAULTS,
  type StepDefinition,
} from '../../engine/step-definition.ts';
import { STEP_RULES } from '../../engine/steps.ts';

/** Follows `promote-database` in its branch, because `scale-out` may wait for tasks that are healthy only with their database. */
export const setSwitches: StepDefinition<'set-switches'> = {
  ...STEP_DEFAULTS,
  ...STEP_RULES['set-switches'],
  id: 'set-switches',
  comment: 'Leads what follows the writer, such as its name, to the region that takes over.',
  side: 'to',
  permissions: ['set-switches'],
  describe: (plan, { switches = [] }) =>
    switches.length === 0
      ? describeUnneededStep('no switch is configured')
      : describeReversibleStep(
          plan.to,
          [...new Set(switches.map((config) => getSwitchKind(config).call))],
          `${switches.map(({ name }) => name).join(', ')} to ${plan.to}; then it waits until no old answer lives`,
        ),
};
