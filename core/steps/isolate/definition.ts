import * as v from 'valibot';
import type { ApplicationConfig } from '../../base/config/schema.ts';
import { STEP_RULES } from '../../base/step-rules.ts';
import { formatCount } from '../../base/units.ts';
import { getRunMode } from '../../plan/live-drill.ts';
import { isMoveFromHome, type Plan } from '../../plan/plan.ts';
import {
  describeReversibleStep,
  describeUnneededStep,
  STEP_DEFAULTS,
  type StepDefinition,
} from '../../runner/step-definition.ts';

/** Recorded only when FIS has reported the end of the experiment, and users are served. */
const IsolateData = v.object({ result: v.picklist(['passed', 'stopped', 'not-measured']) });
export type IsolateData = v.InferOutput<typeof IsolateData>;

/** Describes the network isolation for the approvers. Returns undefined if the plan isolates nothing. */
export function formatIsolationPlan(plan: Plan, app: ApplicationConfig | undefined): string | undefined {
  const minutes = app?.drill?.isolate?.for_minutes;
  if (minutes === undefined || getRunMode(plan) !== 'live drill' || !isMoveFromHome(plan)) return undefined;
  return `${plan.to} is cut off from ${plan.from} for ${formatCount(minutes, 'minute')}`;
}

export const isolate: StepDefinition<'isolate', IsolateData> = {
  ...STEP_DEFAULTS,
  ...STEP_RULES.isolate,
  id: 'isolate',
  comment: 'In a live drill, checks that the standby serves users while it cannot reach home.',
  side: 'to',
  permissions: ['run-experiment'],
  dataSchema: IsolateData,
  describe: (plan, app) => {
    const effect = formatIsolationPlan(plan, app);
    return effect === undefined
      ? describeUnneededStep(
          app.drill?.isolate ? 'only a live drill cuts the standby off' : 'muster.yaml has no drill.isolate',
        )
      : describeReversibleStep(
          plan.to,
          ['fis:StartExperiment', 'fis:StopExperiment'],
          `${effect}, or until users fail`,
        );
  },
};
