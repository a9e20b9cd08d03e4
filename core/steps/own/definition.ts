import type { OwnStepPoint } from '../../base/config/own-steps.ts';
import type { TrafficConfig } from '../../base/config/schema.ts';
import { hasZone, isRoutedByHand } from '../../base/config/traffic-zone.ts';
import { STEP_RULES } from '../../base/step-rules.ts';
import { findOwnStep } from '../../plan/own-steps.ts';
import {
  describeReadOnlyStep,
  describeReversibleStep,
  describeUnneededStep,
  STEP_DEFAULTS,
  type StepDefinition,
} from '../../runner/step-definition.ts';

export type OwnStepDefinition<Point extends OwnStepPoint = OwnStepPoint> = StepDefinition<`own-${Point}`> & {
  readonly ownStepPoint: Point;
};

/** Returns the plan's note that users wait for this step, unless a health check fails them over automatically. */
const formatUsersWaitNote = (traffic: TrafficConfig): string =>
  isRoutedByHand(traffic)
    ? 'users come after it'
    : `users come after it, unless ${hasZone(traffic) ? 'homeCheckId or a health check on the records lets Route 53 move them earlier' : 'the traffic switch fails over by itself'}`;

const defineOwnStep = <Point extends OwnStepPoint>(
  ownStepPoint: Point,
  comment: string,
  formatEffectNote?: (traffic: TrafficConfig) => string,
): OwnStepDefinition<Point> => ({
  ...STEP_DEFAULTS,
  ...STEP_RULES[`own-${ownStepPoint}`],
  id: `own-${ownStepPoint}`,
  ownStepPoint,
  comment,
  side: 'to',
  permissions: [`run-own-${ownStepPoint}`],
  // Longer than the largest `within_minutes` that muster.yaml allows.
  overdueAfter_minutes: 65,
  describe: (plan, app) => {
    const step = findOwnStep(ownStepPoint, app, plan);
    if (step === undefined) return describeUnneededStep(`muster.yaml has no steps.${ownStepPoint} for a ${plan.kind}`);
    const noteSuffix = `${step.undo ? '; undone if nothing moves' : ''}${formatEffectNote === undefined ? '' : `; ${formatEffectNote(app.traffic)}`}`;
    return step.function === undefined
      ? describeReadOnlyStep(plan.to, `asks people "${step.ask}"${noteSuffix}`)
      : describeReversibleStep(
          plan.to,
          ['lambda:Invoke'],
          `your function ${step.function}, for up to ${step.within_minutes} min${noteSuffix}`,
        );
  },
});

export const ownCapacity = defineOwnStep('capacity', 'Runs the team’s own step beside the scale-out.');
export const ownReady = defineOwnStep('ready', 'Runs the team’s own step before users come.', formatUsersWaitNote);
export const ownServed = defineOwnStep('served', 'Runs the team’s own step after the verification.');
