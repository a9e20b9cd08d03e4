import { sleep } from '../base/wait-budget.ts';
import type { Observer } from '../ledger/dependencies.ts';
import { observePlacement } from '../plan/observe-placement.ts';

/** The default observer, which queries AWS and uses the real clock. */
export const AWS_OBSERVER: Observer = {
  // Omit `switches`. lambdas/steps/guard.ts does not use them, so the caller's role needs no permission to invoke the
  // team's functions.
  observePlacement: (app, checkCount) => observePlacement({ ...app, switches: [] }, undefined, checkCount),
  sleep,
  getNow_ms: () => Date.now(),
};
