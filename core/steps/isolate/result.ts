import type { Operation } from '../../operation/operation.ts';
import { getApprovedApp } from '../../plan/terms.ts';
import { getStepData } from '../../runner/step-data.ts';
import { formatIsolationPlan, type IsolateData, isolate } from './definition.ts';

export const findExperimentId = ({ notes }: Operation): string | undefined =>
  notes.flatMap(({ note }) => (note.kind === 'experiment-started' ? [note.experiment] : []))[0];

/** Returns how users failed during the experiment, or undefined if Muster saw no failure. */
export const findIsolationFailure = ({ notes }: Operation): string | undefined =>
  notes.flatMap(({ note }) => (note.kind === 'isolation-failed' ? [note.says] : []))[0];

/**
 * Returns whether the standby kept working while it was isolated from home, or undefined if the plan has no isolation.
 * Pure.
 */
export function findIsolationResult(operation: Operation): (IsolateData & { readonly detail: string }) | undefined {
  if (formatIsolationPlan(operation.plan, getApprovedApp(operation)) === undefined) return undefined;
  const result = findIsolationFailure(operation) === undefined ? getStepData(operation, isolate)?.result : 'stopped';
  return { result: result ?? 'not-measured', detail: operation.steps.get('isolate')?.detail || 'it did not run' };
}

export const wasIsolationStopped = (operation: Operation): boolean =>
  findIsolationResult(operation)?.result === 'stopped';
