import type { Operation } from '../../operation/operation.ts';
import { findHomeSilentSince } from '../../plan/loss.ts';
import { getStepData } from '../../runner/step-data.ts';
import { preflight } from './definition.ts';

/**
 * Returns since when home has been unreachable, if two checks confirm it. Uses the result of `preflight`, or the newer
 * facts if the plan was replaced after that step.
 */
export function findConfirmedHomeSilentSince(operation: Operation): string | undefined {
  const { facts, steps } = operation;
  const wasPlanReplaced =
    operation.lostRegion !== undefined && facts.observedAt > (steps.get('preflight')?.endedAt ?? '');
  if (!wasPlanReplaced) return getStepData(operation, preflight)?.silentSince ?? undefined;
  return findHomeSilentSince(facts, { at: facts.observedAt, lag: facts.lag, home: 'silent' });
}

/** Returns whether `preflight` ended the promote because home returned while users could not leave it. */
export const hasEndedForReturnedHome = (operation: Operation): boolean =>
  operation.steps.get('preflight')?.outcome === 'failed' && getStepData(operation, preflight)?.home === 'answered';
