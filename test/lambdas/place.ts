import { vi } from 'vitest';
import type { Observer } from '../../lambdas/engine/dependencies.ts';
import { placed, type Where } from '../core/placed.ts';

/** The observer of a test's world. No time passes between two observations. */
export const observer: Observer = {
  observePlacement: () => Promise.reject(new Error('the test has not said where the application is')),
  getNow_ms: () => Date.now(),
  sleep: async () => undefined,
};

/** Answers each observation in turn, and the last for ever, until the test's mocks are restored. */
export function place(...turns: readonly Where[]) {
  let nth = 0;
  return vi
    .spyOn(observer, 'observePlacement')
    .mockImplementation(async () => placed(turns[Math.min(nth++, turns.length - 1)] as Where));
}
