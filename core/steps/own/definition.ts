import type { OwnPoint } from '../../base/config/own-steps.ts';
import { mutating, notApplicable, readOnly, STEP_DEFAULTS, type StepDefinition } from '../../engine/step-definition.ts';
import { STEP_RULES } from '../../engine/steps.ts';
import { findOwnStep } from '../../plan/own-steps.ts';

export type OwnStepDefinition<Point extends OwnPoint = OwnPoint> = StepDefinition<`own-${Point}`> & {
  readonly point: Point;
};

/** A health check acts by itself, so no step can hold its users back. */
const USERS_WAIT_NOTE =
  'users come after it, unless homeCheckId or a health check on the records lets Route 53 move them earlier';

const defineOwnStep = <Point extends OwnPoint>(
  point: Point,
  comment: string,
  effect?: string,
): OwnStepDefinition<Point> => ({
  ...STEP_DEFAULTS,
  ...STEP_RULES[`own-${point}`],
  id: `own-${point}`,
  point,
  comment,
  side: 'to',
  permissions: [`run-own-${point}`],
  // Above the largest `within_minutes`.
  overdueAfter_minutes: 65,
  describe: (plan, app) => {
    const step = findOwnStep(point, app, plan);
    if (step === undefined) return notApplicable(`muster.yaml has no steps.${point} for a ${plan.kind}`);
    const noteSuffix = `${step.undo ? '; undone if nothing moves' : ''}${effect === undefined ? '' : `; ${effect}`}`;
    return step.function === undefined
      ? readOnly(plan.to, `asks people "${step.ask}"${noteSuffix}`)
      : mutating(
          plan.to,
          ['lambda:Invoke'],
          `your function ${step.function}, for up to ${step.within_minutes} min${noteSuffix}`,
        );
  },
});

export const ownCapacity = defineOwnStep('capacity', 'Runs the team’s own step beside the scale-out.');
export const ownReady = defineOwnStep('ready', 'Runs the team’s own step before users come.', USERS_WAIT_NOTE);
export const ownServed = defineOwnStep('served', 'Runs the team’s own step after the verification.');
