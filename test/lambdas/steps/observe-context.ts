import type { StepId } from '../../../core/base/step-rules.ts';
import type { NewEvent } from '../../../core/events/events.ts';
import type { StepContext } from '../../../lambdas/runner/step.ts';
import { OPERATION_ID, timeAt } from '../../core/fixture.ts';
import { createMemoryLedger, ENVIRONMENT } from '../memory-ledger.ts';
import { buildStepContext } from './fixture.ts';

/**
 * Builds the context of a step's `observe` and `perform`. Its ledger begins empty, and `written` lists the events that
 * the step adds to the operation's stream.
 */
export function buildObserveContext(
  step: StepId,
  seconds: number,
  options: Parameters<typeof buildStepContext>[2] = {},
) {
  const ledger = createMemoryLedger({ now: () => timeAt(seconds) });
  const known = buildStepContext(step, seconds, options);
  const context: StepContext = {
    ...known,
    configuredApp: known.app,
    environment: ENVIRONMENT,
    ledger,
  };
  const written = (): NewEvent[] =>
    (ledger.streams.get(ledger.op(OPERATION_ID)) ?? []).map(({ event }) => event as NewEvent);
  return { context, ledger, written };
}
