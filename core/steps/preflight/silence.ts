import type { Operation } from '../../engine/operation.ts';
import { getStepData } from '../../engine/step-data.ts';
import type { HomeVerdict } from '../../plan/home.ts';
import { findHomeSilentSince } from '../../plan/loss.ts';
import { preflight } from './definition.ts';

/** Returns since when home was silent in two checks: around the approval, or for a plan that replaced the first one. */
export function findConfirmedHomeSilentSince(operation: Operation): string | undefined {
  const { facts, steps } = operation;
  const wasPlanReplaced =
    operation.lostRegion !== undefined && facts.observedAt > (steps.get('preflight')?.endedAt ?? '');
  if (!wasPlanReplaced) return getStepData(operation, preflight)?.silentSince ?? undefined;
  return findHomeSilentSince(facts, { at: facts.observedAt, lag: facts.lag, home: 'silent' });
}

/** Returns what people were last told of home. The facts of a later round replace an earlier check. */
export const getLastHomeVerdict = ({ home: { lastObservation }, facts }: Operation): HomeVerdict =>
  lastObservation !== undefined && lastObservation.at > facts.observedAt ? lastObservation.verdict : facts.verdict;

/** Returns whether the move leaves a home that was silent when Muster last checked it. */
export const isHomeLost = (operation: Operation): boolean =>
  operation.lostRegion?.region === operation.plan.from || getLastHomeVerdict(operation) === 'lost';
