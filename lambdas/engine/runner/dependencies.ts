import type { Operation } from '../../../core/engine/operation.ts';
import type { StepResult } from '../../../core/engine/protocol.ts';
import type { Dependencies } from '../dependencies.ts';
import type { ResponseCache } from './response-cache.ts';

export interface StepDependencies extends Dependencies {
  readonly getNow_ms: () => number;
  /** Returns a UUID that is impossible to guess. */
  readonly createNonce: () => string;
  /** Left out: every poll asks everything again. */
  readonly responseCache?: ResponseCache;
  /** An observation that is not over by then has failed. Left out: it has no limit but the function's. */
  readonly observeUntil_ms?: number;
  /** A change that is decided later is left to the next invocation. */
  readonly changeUntil_ms?: number;
  /** Called after each attempt, with the operation from before it. */
  readonly updateStallPage?: (operation: Operation, result: StepResult) => Promise<void>;
}

/** For functions that check more than once. */
export interface PollDependencies extends StepDependencies {
  readonly sleep: (delay_ms: number) => Promise<void>;
  /** From 0 to 1. */
  readonly getRandom: () => number;
}
