import { KIND_TRAITS, type OperationKind } from '../base/kinds.ts';
import type { DatabaseDecision } from '../data/database-plan.ts';

interface Evidence {
  readonly earlier?: { readonly uncopiedDatabase?: string | undefined } | undefined;
}

/** Returns why replication says nothing about a promote's loss, or undefined unless home uses another database. */
export const findUncopiedReason = ({ earlier }: Evidence): string | undefined =>
  earlier?.uncopiedDatabase && `the standby does not copy the database ${earlier.uncopiedDatabase}`;

/**
 * Returns why a move's loss is unknown, or undefined unless home uses another database. A failback copies all of the
 * standby's writes, but into a database that home's services do not read.
 */
export function findUncopiedLoss(move: {
  readonly plan: { readonly kind: OperationKind };
  readonly facts: Evidence;
}): string | undefined {
  const { movesTo } = KIND_TRAITS[move.plan.kind];
  const database = move.facts.earlier?.uncopiedDatabase;
  if (movesTo === 'home') return database && `home uses the database ${database}, which lacks the standby’s writes`;
  return movesTo === 'standby' ? findUncopiedReason(move.facts) : undefined;
}

/** Returns why a promote uses its method. A planned move's usual reason says that nothing is lost. */
export const explainMethod = ({ loss, why }: DatabaseDecision, { earlier }: Evidence): string =>
  loss === 'none' && earlier?.uncopiedDatabase !== undefined
    ? `A planned move takes only the database in muster.yaml, and leaves the writes to ${earlier.uncopiedDatabase} behind.`
    : why;
