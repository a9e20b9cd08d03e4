import type { Operation } from '../../operation/operation.ts';

/** Returns whether a deleting call is recorded. Up to 0.12.0, the step could also take a snapshot. */
export const hasDeletionBegun = ({ steps }: Operation): boolean =>
  steps.get('delete-stale')?.acts.some(({ act }) => act.kind !== 'take-snapshot') === true;

/** Returns whether people were asked about a deletion that then did not happen. */
export const isDeletionAvoided = (operation: Operation): boolean =>
  operation.rounds.some(({ askedBy }) => askedBy === 'step:delete-stale') &&
  operation.steps.get('delete-stale')?.outcome !== 'done' &&
  !hasDeletionBegun(operation);
