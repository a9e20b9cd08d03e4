import * as v from 'valibot';
import { STEP_RULES } from '../../base/step-rules.ts';
import { getMoveRules } from '../../data/kinds.ts';
import {
  describeReversibleStep,
  describeUnneededStep,
  STEP_DEFAULTS,
  type StepDefinition,
} from '../../runner/step-definition.ts';
import { getTrafficMove } from '../../traffic/kinds.ts';

export interface TrafficData {
  readonly pinned: boolean;
  /** True if record sets still point to home because Route 53's API did not respond. The reconciler updates them later. */
  readonly recordsLeft?: true | undefined;
  /** The further entrances whose record sets the step could not change. The reconciler moves them later. */
  readonly entrancesLeft?: readonly string[] | undefined;
  /** True if a failback has routed users to both regions again, by record sets or traffic dials. */
  readonly isShared?: true | undefined;
}

export const switchTraffic: StepDefinition<'switch-traffic', TrafficData> = {
  ...STEP_DEFAULTS,
  ...STEP_RULES['switch-traffic'],
  id: 'switch-traffic',
  comment: 'Leads users to the region that takes over.',
  side: 'to',
  permissions: ['switch-traffic', 'read-global-cluster', 'read-lock', 'poll-fence'],
  getTypicalDuration_s: () => [30, 120],
  dataSchema: v.object({
    pinned: v.boolean(),
    recordsLeft: v.optional(v.literal(true)),
    entrancesLeft: v.optional(v.array(v.string())),
    isShared: v.optional(v.literal(true)),
  }),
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
