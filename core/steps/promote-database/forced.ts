import type { Operation } from '../../operation/operation.ts';

/** Returns when AWS last showed a failover in place of the planned switchover. Undefined if it never did. */
export const findFailoverObservedAt = ({ notes }: Pick<Operation, 'notes'>): string | undefined =>
  notes.findLast(({ note }) => note.kind === 'failover-observed')?.at;

/** Returns whether a move was forced: by its plan, or by people who made a failover by hand meanwhile. */
export const isForcedMove = (operation: Pick<Operation, 'plan' | 'notes'>): boolean =>
  operation.plan.forced || findFailoverObservedAt(operation) !== undefined;

/** Returns why a failover by hand may have replaced the switchover without Muster seeing it. */
export const findHiddenFailoverReason = ({ notes }: Pick<Operation, 'notes'>): string | undefined =>
  notes.map(({ note }) => note).find((note) => note.kind === 'switchover-unobserved')?.words;
