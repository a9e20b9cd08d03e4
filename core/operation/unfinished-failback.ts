import { KIND_TRAITS } from '../base/kinds.ts';
import { findIntentHolder } from './intent.ts';
import type { Operation } from './operation.ts';

/** Returns the last move if it is a failback that ended without success after its point of no return. Pure. */
export function findUnfinishedFailback(newestFirst: readonly Operation[]): Operation | undefined {
  const move = findIntentHolder(newestFirst);
  const hasFailed = move?.ended !== undefined && move.ended.outcome !== 'succeeded';
  return hasFailed && KIND_TRAITS[move.plan.kind].movesTo === 'home' ? move : undefined;
}
