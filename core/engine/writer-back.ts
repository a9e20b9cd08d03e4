import type { Operation } from './operation.ts';

/** Returns whether the region that was left had the writer again after this operation had moved it. Only others move it there. */
export function isWriterBackInOldRegion({
  plan,
  database,
  steps,
}: Pick<Operation, 'plan' | 'database' | 'steps'>): boolean {
  const movedAt = steps.get('promote-database')?.endedAt;
  return movedAt !== undefined && database !== undefined && database.writer === plan.from && database.at > movedAt;
}
