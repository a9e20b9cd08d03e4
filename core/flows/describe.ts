import type { ApplicationConfig } from '../base/config/schema.ts';
import type { OperationKind } from '../base/kinds.ts';
import type { StepId } from '../base/step-rules.ts';
import type { Operation } from '../operation/operation.ts';
import { findOwnStep } from '../plan/own-steps.ts';
import type { Plan, PlanFacts } from '../plan/plan.ts';
import { describeUnneededStep, type StepDefinition, type StepDescription } from '../runner/step-definition.ts';
import { getStepTitleForApp } from '../wording/text.ts';
import { listSteps } from './registry.ts';

export interface DescribedStep {
  readonly step: StepDefinition<StepId>;
  readonly description: StepDescription;
}

/** Returns the steps of an operation kind that messages show, in order. */
export const listVisibleSteps = (kind: OperationKind): readonly StepDefinition<StepId>[] =>
  listSteps(kind).filter(({ isShown }) => isShown);

/** Returns the facts of every plan of an operation, so that a step stays listed if any of those plans needed it. */
export const listPlanFacts = ({ facts, rounds }: Operation): readonly PlanFacts[] => [
  facts,
  ...rounds.map((round) => round.facts),
];

/**
 * Returns what each shown step does for a plan, in the order in which the steps act. The steps themselves use the same
 * descriptions, so people approve what runs. A step is left out if all of `facts` rule it out.
 */
export function describeSteps(
  plan: Plan,
  app: ApplicationConfig,
  facts: readonly PlanFacts[] = [],
): readonly DescribedStep[] {
  return sortByExecutionOrder(listVisibleSteps(plan.kind), plan).map((definition) => {
    const step = withAppTitle(definition, plan, app);
    const description = step.describe(plan, app);
    const obstacles = description.applies ? facts.map((planFacts) => step.findObstacle?.(plan, app, planFacts)) : [];
    const [firstObstacle] = obstacles;
    return {
      step,
      description:
        firstObstacle === undefined || obstacles.includes(undefined)
          ? description
          : describeUnneededStep(firstObstacle),
    };
  });
}

function withAppTitle(step: StepDefinition<StepId>, plan: Plan, app: ApplicationConfig): StepDefinition<StepId> {
  const ownStep = step.ownStepPoint && findOwnStep(step.ownStepPoint, app, plan);
  return { ...step, title: ownStep?.title ?? getStepTitleForApp(step.id, app) };
}

const CAPACITY_STEPS: readonly StepId[] = ['scale-out', 'own-capacity'];

/**
 * In a planned move, lists the capacity steps before `fence`. They start in parallel, but `fence` and
 * `promote-database` wait for them.
 */
function sortByExecutionOrder(
  steps: readonly StepDefinition<StepId>[],
  { forced }: Plan,
): readonly StepDefinition<StepId>[] {
  const [fenceIndex = -1, scaleOutIndex = -1] = ['fence', 'scale-out'].map((id) =>
    steps.findIndex((step) => step.id === id),
  );
  if (forced || fenceIndex < 0 || scaleOutIndex < fenceIndex) return steps;
  const capacitySteps = CAPACITY_STEPS.flatMap((id) => steps.filter((step) => step.id === id));
  return steps.filter((step) => !capacitySteps.includes(step)).toSpliced(fenceIndex, 0, ...capacitySteps);
}
