import { sleep } from '../base/wait-budget.ts';
import { observePlacement } from '../plan/observe-placement.ts';
import type { Observer } from './dependencies.ts';

/** The default observer, which queries AWS and uses the real clock. */
export const AWS_OBSERVER: Observer = {
  // Omit the switches. No guard reads them, so the caller's role needs no permission to invoke a team's function.
  observePlacement: (app) => observePlacement({ ...app, switches: [] }),
  sleep,
  getNow_ms: () => Date.now(),
};
