import { sleep } from '../base/wait-budget.ts';
import { observePlacement } from '../plan/observe-placement.ts';
import type { Observer } from './dependencies.ts';

/** Asks AWS, in real time. */
export const AWS_OBSERVER: Observer = { observePlacement, sleep, getNow_ms: () => Date.now() };
