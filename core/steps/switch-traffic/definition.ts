import { STEP_RULES } from '../../base/step-rules.ts';
import { getMoveRules } from '../../data/kinds.ts';
import { type TrafficData, TrafficDataSchema } from '../../operation/moved-traffic.ts';
import {
  describeReversibleStep,
  describeUnneededStep,
  STEP_DEFAULTS,
  type StepDefinition,
} from '../../runner/step-definition.ts';
import { getTrafficMove } from '../../traffic/kinds.ts';

export const switchTraffic: StepDefinition<'switch-traffic', TrafficData> = {
  ...STEP_DEFAULTS,
  ...STEP_RULES['switch-traffic'],
  id: 'switch-traffic',
  comment: 'Sends users to the region that takes over.',
  side: 'to',
  permissions: ['switch-traffic', 'read-global-cluster', 'read-lock', 'poll-fence'],
  getTypicalDuration_s: () => [30, 120],
  dataSchema: TrafficDataSchema,
  describe: (plan) => {
    const trafficMove = getTrafficMove(plan);
    const description =
      trafficMove === undefined
        ? describeUnneededStep('no traffic is moved')
        : describeReversibleStep(trafficMove.region, trafficMove.calls, trafficMove.changeText);
    // Without a database, the traffic switch decides which region serves, so it is the point of no return.
    return description.applies
      ? { ...description, isIrreversible: getMoveRules(plan).decidingStep === 'switch-traffic' }
      : description;
  },
};
