import type { NewEvent } from '../../../core/engine/ledger/ledger.ts';
import type { StepId } from '../../../core/engine/runner/steps.ts';
import type { StepContext } from '../../../lambdas/engine/runner/step.ts';
import { ID, later } from '../../core/fixture.ts';
import { ENVIRONMENT, memoryLedger } from '../memory-ledger.ts';
import { contextOf } from './fixture.ts';

/** A step's whole context: with a ledger that holds nothing, and keeps what is written. */
export function looking(step: StepId, seconds: number, options: Parameters<typeof contextOf>[2] = {}) {
  const ledger = memoryLedger({ now: () => later(seconds) });
  const known = contextOf(step, seconds, options);
  const context: StepContext = {
    ...known,
    configuredApp: known.app,
    environment: ENVIRONMENT,
    ledger,
  };
  const written = (): NewEvent[] => (ledger.streams.get(ledger.op(ID)) ?? []).map(({ event }) => event as NewEvent);
  return { context, ledger, written };
}
