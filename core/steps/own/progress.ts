import { getStepRules, type StepId } from '../../base/step-rules.ts';
import type { Operation } from '../../operation/operation.ts';
import { findOwnStep } from '../../plan/own-steps.ts';
import { getApprovedApp } from '../../plan/terms.ts';

/** Returns a reason to wait while `own-capacity` is not done. Steps that wait for `scale-out` also wait for it. */
export function findOwnCapacityBlocker(operation: Operation): string | undefined {
  const step = findOwnStep('capacity', getApprovedApp(operation), operation.plan);
  return step === undefined || operation.steps.get('own-capacity')?.status === 'done'
    ? undefined
    : `"${step.title}" is not done yet`;
}

export function isOwnQuestion(operation: Operation, id: StepId): boolean {
  const { ownStepPoint } = getStepRules(id);
  return (
    ownStepPoint !== undefined &&
    findOwnStep(ownStepPoint, getApprovedApp(operation), operation.plan)?.ask !== undefined
  );
}
