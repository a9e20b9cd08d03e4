import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import type { JobsNote } from '../../core/events/notes.ts';
import type { Operation } from '../../core/operation/operation.ts';
import type { PlanFacts } from '../../core/plan/plan.ts';
import { fenceStepDone, noReturnAt, operationEnded } from '../lambdas/reconciler/operations.ts';
import { approvedOperation, buildPlanAndFacts, buildTerms, eventAt, getShop, HOME } from './fixture.ts';

type Timed = ReturnType<typeof eventAt>;

/** The example application with the pair of queues `orders`. */
export const SHOP_WITH_QUEUE: ApplicationConfig = { ...getShop(), queues: [{ home: 'orders', standby: 'orders' }] };

/** Builds a planned promote that has passed its fence at second 70, followed by the events in `more`. */
export function buildFencedPromote(more: readonly Timed[], app = SHOP_WITH_QUEUE): Operation {
  const terms = buildTerms(app);
  return approvedOperation([fenceStepDone('fenced', 70), ...more], buildPlanAndFacts('healthy', { terms }), terms);
}

/** Builds a planned promote that has succeeded at second 400. */
export const buildPromote = (more: readonly Timed[] = [], app = SHOP_WITH_QUEUE): Operation =>
  buildFencedPromote([noReturnAt(80), operationEnded('succeeded', 400), ...more], app);

/** Builds the reconciler's note about `orders` at home. By default, 12 jobs have followed and none waits. */
export function jobsNoted(seconds: number, change: Partial<JobsNote> = {}): Timed {
  const counts = { state: 'followed', sent: 12, waiting: 0, cause: undefined, mayLackJobs: false } as const;
  const note = { kind: 'jobs', queue: 'orders', region: HOME, ...counts, isNews: true, words: 'Its words.' } as const;
  return eventAt(
    { type: 'step-noted', by: 'muster:reconciler', data: { step: 'close', note: { ...note, ...change } } },
    seconds,
  );
}

/** Returns the move as if its request had recorded these facts too. */
export function withFacts(move: Operation, facts: Partial<PlanFacts>): Operation {
  const choices = move.request.choices.map((choice) => ({ ...choice, facts: { ...choice.facts, ...facts } }));
  return { ...move, request: { ...move.request, choices } } as Operation;
}
