import type { Operation } from '../../operation/operation.ts';
import { formatFailedPages } from '../../plan/health/smoke-tests.ts';
import { getStepData } from '../../runner/step-data.ts';
import { verify } from './definition.ts';

/** Returns the smoke tests that failed in the new region when `verify` ended. */
export const listFailedPages = (operation: Operation): readonly string[] =>
  getStepData(operation, verify)?.failedPages ?? [];

/** Returns a clause such as `the smoke test checkout failed`, or undefined if none did. */
export function describeFailedPages(operation: Operation): string | undefined {
  const names = listFailedPages(operation);
  return names.length === 0 ? undefined : formatFailedPages(names, 'failed');
}
