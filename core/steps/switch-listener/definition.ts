import { STEP_RULES } from '../../base/step-rules.ts';
import {
  describeReversibleStep,
  describeUnneededStep,
  STEP_DEFAULTS,
  type StepDefinition,
} from '../../runner/step-definition.ts';

export const switchListener: StepDefinition<'switch-listener'> = {
  ...STEP_DEFAULTS,
  ...STEP_RULES['switch-listener'],
  id: 'switch-listener',
  comment: 'Lets the standby load balancer serve the application.',
  side: 'to',
  permissions: ['switch-listener'],
  sharedResources: {
    kinds: ['load balancer'],
    effect: 'nothing changes if a listener rule of its own routes its users',
  },
  describe: (plan, app) =>
    app.listener === undefined
      ? describeUnneededStep('no listener is configured')
      : describeReversibleStep(plan.to, ['elasticloadbalancing:ModifyListener'], 'forwards to the active target group'),
};
