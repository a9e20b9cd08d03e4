import { randomUUID } from 'node:crypto';
import { getOperationConfig } from '../../core/operation/self-test.ts';
import type { StepInput, StepResult } from '../../core/runner/protocol.ts';
import { config } from '../base/config.ts';
import { readEnvironment } from '../base/environment.ts';
import { createLedger } from '../ledger/ledger.ts';
import { handleCrash } from '../runner/after-crash.ts';

/** The state machine calls this function when a step's function failed more often than Step Functions retries it. */
export async function handler(input: StepInput): Promise<StepResult> {
  const env = readEnvironment();
  return handleCrash(input, {
    config: getOperationConfig(config, input.operation),
    environment: env,
    ledger: createLedger(env),
    getNow_ms: () => Date.now(),
    createNonce: randomUUID,
  });
}
