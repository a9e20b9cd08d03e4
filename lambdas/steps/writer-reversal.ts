import { findWriterRegion, getWriterMovement } from '../../core/data/database-state.ts';
import type { NewEvent } from '../../core/events/events.ts';
import { formatWriterBackPauseReason, WRITER_BACK_CERTAIN_AFTER_S } from '../../core/operation/writer-reversal.ts';
import type { Decision, StepContext } from '../runner/step.ts';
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
 * Returns an event with the writer's current region, if a person or another tool has moved it since the promotion.
 * Slack headlines, the report and abort handling rely on this event.
 */
export function listWriterMovedEvents(observation: GoalDatabaseObservation, context: Context): readonly NewEvent[] {
  const wasWriterRecordedBack = context.operation.database?.writer === context.operation.plan.from;
  return wasWriterRecordedBack || isWriterObservedInOldRegion(observation, context)
    ? listDatabaseEvents(observation.database, context, 'verify')
    : [];
}

/**
 * Pauses at once if the writer is back in the source region. Waiting cannot fix that, and Muster does not move the
 * writer without an approval. An abort is possible from then on.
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
    neverResumes: true,
    why: formatWriterBackPauseReason(context.operation),
    ...(noReturnAct === undefined ? {} : { cancelled: noReturnAct }),
  };
}
