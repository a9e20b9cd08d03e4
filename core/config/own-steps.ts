import { OWN_STEP_POINTS, type OwnStepConfig } from '../base/config/own-steps.ts';
import type { ApplicationConfig, KeyProblem } from '../base/config/schema.ts';

export function checkOwnSteps(steps: ApplicationConfig['steps']): KeyProblem[] {
  return OWN_STEP_POINTS.flatMap((point) => {
    const step = steps?.[point];
    if (step === undefined) return [];
    const toProblems = (key: keyof OwnStepConfig, fix: string) => [
      { path: ['steps', point, key], value: step[key], fix },
    ];
    if (step.function === undefined && step.ask === undefined)
      return toProblems('function', "add 'function' with the name of a Lambda function, or 'ask' with a question");
    if (step.function !== undefined && step.ask !== undefined)
      return toProblems('ask', "remove 'ask' or 'function': a step has one of them");
    const canUndo = point === 'capacity' && step.function !== undefined;
    return step.undo === undefined || canUndo
      ? []
      : toProblems('undo', "remove it: only a function at 'capacity' is undone");
  });
}
