import { needsWritesStopped } from '../../../core/data/kinds.ts';
import type { Note } from '../../../core/events/notes.ts';
import { secondsSince } from '../../../core/operation/waiting.ts';
import {
  arePagesCold,
  findGateClosedAt,
  isBeforeGate,
  isTargetCold,
  listNoticedSteps,
} from '../../../core/steps/diagnosis/gate.ts';
import { isTargetComplete, shouldAwaitCapacity, toNoticedMove } from '../../../core/steps/preflight/gate-assessment.ts';
import { startStopwatch } from '../../base/stopwatch.ts';
import type { Decision, Step, StepContext } from '../../runner/step.ts';
import { decideAtGate, type MoveBlocker, mergeBlockers, PREFLIGHT_VALID_S } from '../blockers.ts';
import { observeDatabaseBlocker } from './database.ts';
import { findObjection, type GateScope } from './objection.ts';

type GatedObservation<Observation> =
  | { readonly gate: 'closed'; readonly objection: MoveBlocker }
  /** The check has just stopped blocking the move. The step continues on its next poll, with its time limits restarted. */
  | { readonly gate: 'opening' }
  | { readonly gate: 'open'; readonly observation: Observation };

/** If the assessment takes longer than this, the step observes again, so that it does not act on stale state. */
const MAX_OBSERVATION_AGE_MS = 4_000;

/** Wraps a step in the gate: a final check of whether the move will help, before the first change that users notice. */
export function withGate<Observation, Action, Data>(
  step: Step<Observation, Action, Data>,
  scope: GateScope,
): Step<GatedObservation<Observation>, Action, Data> {
  const { id } = step.definition;
  const findClosedAt = ({ operation }: StepContext): string | undefined => findGateClosedAt(operation, id);

  const isDue = ({ configuredApp, now_ms, operation, state }: StepContext): boolean => {
    const move = toNoticedMove(operation);
    if (!isBeforeGate(move) || !listNoticedSteps(move.plan).includes(id) || state?.status === 'paused') return false;
    const isNewlyVisible = isTargetComplete(move) && move.facts.assessment?.target.known === false;
    const isCold = isTargetCold(move, configuredApp) || arePagesCold(operation, configuredApp);
    const wasPreflightTooEarly = isCold || shouldAwaitCapacity(move) || isNewlyVisible;
    const preflightAt = wasPreflightTooEarly ? undefined : move.steps.get('preflight')?.endedAt;
    return [preflightAt, state?.waitEndedAt].every(
      (at) => at === undefined || secondsSince(at, now_ms) > PREFLIGHT_VALID_S,
    );
  };

  // The replica's status is read even right after `preflight`: that costs one call, and a needless stop costs minutes.
  const stopsUsersForReplica = ({ operation, state }: StepContext): boolean =>
    id === 'fence' && needsWritesStopped(operation.plan) && state?.status !== 'paused';

  const isNoticed = (decision: Decision<Action, Data>, { operation, state }: StepContext): boolean => {
    // Check before a forced `fence` ends, even if it stopped nothing, because the standby's workers start next.
    if (decision.do === 'done') return id === 'fence' && operation.plan.forced && state?.waitEndedAt === undefined;
    // Without services, `fence` asks people to stop the application's writes, which users notice too.
    if (decision.do === 'pause') return id === 'fence' && decision.options?.isQuestion === true;
    if (decision.do !== 'change' || decision.closesRound !== undefined) return false;
    // In `promote-database`, check only before moving the writer. Users do not notice a new instance in the standby.
    return id !== 'promote-database' || decision.changes.some(({ noReturn }) => noReturn);
  };

  const findBlocker = async (context: StepContext, wasClosed: boolean): Promise<MoveBlocker | undefined> =>
    mergeBlockers(
      await Promise.all([
        findObjection(context, scope, wasClosed),
        id === 'fence' || id === 'promote-database' ? observeDatabaseBlocker(context) : undefined,
      ]),
    );

  const toEvents = (note: Note) => [{ type: 'step-noted', by: `step:${id}`, data: { step: id, note } } as const];

  return {
    ...step,
    observe: async (context, previous) => {
      if (findClosedAt(context) !== undefined) {
        const objection = await findBlocker(context, true);
        return objection === undefined ? { gate: 'opening' } : { gate: 'closed', objection };
      }

      const observation = await step.observe(
        context,
        previous?.observation.gate === 'open'
          ? { ...previous, observation: previous.observation.observation }
          : undefined,
      );
      if (!(isDue(context) || stopsUsersForReplica(context)) || !isNoticed(step.decide(observation, context), context))
        return { gate: 'open', observation };

      if (!isDue(context)) {
        const objection = await observeDatabaseBlocker(context);
        return objection === undefined ? { gate: 'open', observation } : { gate: 'closed', objection };
      }

      const stopwatch = startStopwatch();
      const objection = await findBlocker(context, false);
      if (objection !== undefined) return { gate: 'closed', objection };
      return stopwatch.getWaitTime_ms() > MAX_OBSERVATION_AGE_MS ? { gate: 'opening' } : { gate: 'open', observation };
    },

    listEventsToRecord: (gated, context) => {
      if (gated.gate === 'open') return step.listEventsToRecord?.(gated.observation, context) ?? [];
      if (gated.gate === 'opening') return toEvents({ kind: 'gate-opened' });
      return findClosedAt(context) === undefined ? toEvents({ kind: 'gate-closed', says: gated.objection.why }) : [];
    },

    decide: (gated, context) => {
      if (gated.gate === 'open') return step.decide(gated.observation, context);
      if (gated.gate === 'opening') return { do: 'wait', why: 'the move goes on', every_s: 1, ignoresTimeLimit: true };
      return decideAtGate(
        gated.objection,
        Math.min(context.elapsed_s, secondsSince(findClosedAt(context), context.now_ms)),
      );
    },
  };
}
