import type { Operation } from '../../../core/engine/operation.ts';
import { wasStopRequested } from '../../../core/steps/fence/verdict.ts';
import type { Decision } from '../../engine/runner/step.ts';

/**
 * Asks a person to stop what Muster cannot. The question is an act, because users notice what follows: the gate assesses
 * the move before it, and the downtime may begin with it. Confirm ends the step.
 */
export function askToStopWrites(operation: Operation): Decision<undefined, never> {
  const region = operation.plan.from;
  if (!wasStopRequested(operation))
    return { do: 'change', changes: [{ action: undefined, act: { kind: 'ask-to-stop-writes', region } }] };
  const why = `Stop all that writes to the database in ${region} now. Later writes would be lost. Have all writes stopped?`;
  return { do: 'pause', why, options: { isQuestion: true } };
}
