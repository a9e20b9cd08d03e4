import { stopsBothRegions } from '../../../core/plan/switches.ts';
import { wasStopRequested } from '../../../core/steps/fence/verdict.ts';
import type { Decision, StepContext } from '../../runner/step.ts';

/**
 * Asks a person to stop the writes that Muster cannot stop. Their confirmation ends the step. The question is first
 * recorded as a change, because it may start the downtime, and the final check before the move (../gate/with-gate.ts) must
 * precede it.
 */
export function askToStopWrites({
  app,
  operation,
}: Pick<StepContext, 'app' | 'operation'>): Decision<undefined, never> {
  const region = operation.plan.from;
  if (!wasStopRequested(operation))
    return { do: 'change', changes: [{ action: undefined, act: { kind: 'ask-to-stop-writes', region } }] };
  const where = stopsBothRegions(app, operation.plan) ? `, also the application in ${operation.plan.to}` : '';
  const why = `Stop all that writes to the database in ${region} now${where}. Later writes would be lost. Have all writes stopped?`;
  return { do: 'pause', why, options: { isQuestion: true } };
}
