import { vi } from 'vitest';
import type { Observer } from '../../lambdas/ledger/dependencies.ts';
import { buildWorkloadPlacement, type WorkloadScene } from '../core/placed.ts';

/** The observer that tests pass to Muster. It rejects until `stubPlacement` is called, and it never sleeps. */
export const observer: Observer = {
  observePlacement: () => Promise.reject(new Error('the test has not said where the application is')),
  getNow_ms: () => Date.now(),
  sleep: async () => undefined,
};

/**
 * Makes `observer` report these scenes one after the other, and then repeat the last, until the test's mocks are
 * restored.
 */
export function stubPlacement(...turns: readonly WorkloadScene[]) {
  let nth = 0;
  return vi
    .spyOn(observer, 'observePlacement')
    .mockImplementation(async () => buildWorkloadPlacement(turns[Math.min(nth++, turns.length - 1)] as WorkloadScene));
}
