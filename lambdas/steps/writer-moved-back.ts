import { findWriterRegion, getWriterMovement } from '../../core/data/database-state.ts';
import type { NewEvent } from '../../core/engine/ledger.ts';
import { formatWriterBackPauseReason, WRITER_BACK_CERTAIN_AFTER_S } from '../../core/engine/writer-back.ts';
import type { Decision, StepContext } from '../engine/runner/step.ts';
import type { GoalObservation } from './goal-state.ts';
import { listDatabaseEvents } from './promote-database/step.ts';
import { getAge_s } from './promote-database/stuck.ts';

type Context = Pick<StepContext, 'operation' | 'now_ms'>;
type GoalDatabaseObservation = Pick<GoalObservation, 'database'>;

function isWriterObservedInOldRegion(
  { database }: GoalDatabaseObservation,
  { operation: { plan } }: Pick<Context, 'operation'>,
): boolean {
  return database?.known === true && findWriterRegion(database.value, plan.to) === plan.from;
}

/**
 * Returns the event that tells where the writer is now, if a person or another tool moved it since. Headlines, the report and aborts
 * go by it.
 */
export function listWriterMovedEvents(observation: GoalDatabaseObservation, context: Context): readonly NewEvent[] {
  const wasWriterRecordedBack = context.operation.database?.writer === context.operation.plan.from;
  return wasWriterRecordedBack || isWriterObservedInOldRegion(observation, context)
    ? listDatabaseEvents(observation.database, context, 'verify')
    : [];
}

/**
 * Asks people at once if the region that was left has the writer again. Waiting does not bring it back, and Muster does not move it
 * without an approval. An abort is possible from then on.
 */
export function decideIfWriterMovedBack(
  observation: GoalDatabaseObservation,
  context: Context,
): Extract<Decision<never>, { do: 'pause' }> | undefined {
  const { standingNoReturns, database, plan } = context.operation;
  if (
    !isWriterObservedInOldRegion(observation, context) ||
    observation.database?.known !== true ||
    getWriterMovement(observation.database.value) !== 'settled'
  )
    return;
  if (database?.writer !== plan.from || getAge_s(database.at, context) < WRITER_BACK_CERTAIN_AFTER_S) return undefined;
  const noReturnAct = standingNoReturns.find(({ how }) => how === 'called')?.act;
  return {
    do: 'pause',
    why: formatWriterBackPauseReason(context.operation),
    ...(noReturnAct === undefined ? {} : { cancelled: noReturnAct }),
  };
}
