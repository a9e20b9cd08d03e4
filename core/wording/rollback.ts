import { getStepRules } from '../base/step-rules.ts';
import type { OperationOutcome } from '../events/events.ts';
import { withKeepRules } from '../operation/kept-capacity.ts';
import type { Operation } from '../operation/operation.ts';
import { planRollback } from '../operation/undo.ts';
import { getApprovedApp } from '../plan/terms.ts';

/** Returns what Muster rolls back if the operation ends before its point of no return, or undefined if there is nothing. */
export function formatRollbackPromise(operation: Operation, outcome: OperationOutcome): string | undefined {
  const changedSteps = [...operation.steps.values()].filter(
    ({ step, acts }) => getStepRules(step).isRolledBack && acts.length > 0,
  );
  if (changedSteps.length === 0) return undefined;
  const app = getApprovedApp(operation);
  const settings = app === undefined ? [] : planRollback(operation, app);
  if (settings.length > 0 && settings.every(({ role }) => role === 'shared'))
    return 'Muster restores the minimum that it raised, so that scaling can lower the count';

  const promise = changedSteps.every(({ step }) => step === 'prewarm' || step === 'scale-out')
    ? 'Muster restores the capacity that it changed'
    : 'Muster restores the settings that it changed';
  const mayKeep = withKeepRules(settings, operation, outcome).some(({ keep }) => keep?.isKeptInOutage);
  return mayKeep ? `${promise}. Serving capacity stays if users are down or someone has raised it` : promise;
}
