import type { Operation } from '../operation.ts';
import { getStepRules } from '../steps.ts';

/** Returns what Muster rolls back if the operation ends before its point of no return, or undefined if there is nothing. */
export function formatRollbackPromise({ steps }: Operation): string | undefined {
  const changedSteps = [...steps.values()].filter(
    ({ step, acts }) => getStepRules(step).isRolledBack && acts.length > 0,
  );
  if (changedSteps.length === 0) return undefined;
  return changedSteps.every(({ step }) => step === 'prewarm' || step === 'scale-out')
    ? 'Muster restores the capacity that it changed'
    : 'Muster restores the settings that it changed';
}
