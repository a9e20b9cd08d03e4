import type { StepId } from '../base/step-rules.ts';
import type { SwitchTrial } from '../traffic/switch-trial.ts';

/** The state machine's input for a step function. Everything else is in the ledger. */
export interface StepInput {
  readonly operation: string;
  readonly step: StepId;
  /** The Step Functions task token. Set only in a `waitForTaskToken` state. */
  readonly token?: string;
  /** Marks a warm-up invocation, which returns at once and only avoids a later cold start. */
  readonly warm?: true;
  /** Marks an invocation of `fence` that nothing waits for, and that stops the old region if it returns. */
  readonly poll?: true;
  /**
   * Marks a trial invocation, which only tests the function's access: to the ledger in the self-test, or to a flag's
   * bucket or to a zone in another account if there is no operation.
   */
  readonly trial?: SwitchTrial;
  /** Only for the function `crashed`: the error that Step Functions caught after its retries. */
  readonly error?: { readonly Error: string; readonly Cause?: string };
}

/**
 * The answer of a step function.
 * `done`: the goal is reached, go on. `again`: call the step again after `wait_s` seconds.
 * `ask`: the approval no longer covers the plan, so ask people again. `stop`: the operation ends without this step.
 */
export interface StepResult {
  readonly status: 'done' | 'again' | 'ask' | 'stop';
  /** Whole seconds, at least 1; used with `again`. */
  readonly wait_s: number;
}
