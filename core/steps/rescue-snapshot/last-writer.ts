import { isSuccessfulMove } from '../../operation/intent.ts';
import type { Operation } from '../../operation/operation.ts';

/**
 * Returns when the ledger last knew a region as the writer, or undefined if it never did. A rescue snapshot from before
 * that is of an earlier failover. Pure.
 */
export const findLastTimeKnownAsWriter = (newestFirst: readonly Operation[], region: string): string | undefined =>
  newestFirst.map((operation) => findTimeKnownAsWriter(operation, region)).find((at) => at !== undefined);

function findTimeKnownAsWriter(operation: Operation, region: string): string | undefined {
  const { plan, request, steps } = operation;
  const movedAt = steps.get('promote-database')?.endedAt;
  if (movedAt === undefined) return undefined;
  if (plan.to === region) return isSuccessfulMove(operation) ? movedAt : undefined;
  // Ignore a move with the method `adopt`. People began it by hand, so its rescue snapshot may be older than the
  // request.
  return request.choices[0]?.plan.database.method === 'adopt' ? undefined : request.draftedAt;
}
