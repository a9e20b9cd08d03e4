import { compareByTime } from '../base/order.ts';
import type { StepOutcome } from '../events/events.ts';
import type { Operation } from '../operation/operation.ts';
import { formatAct } from '../wording/acts.ts';
import { getStepTitle } from '../wording/text.ts';

/** Something that took time, or happened at one instant (`until` equals `at`). Times are UTC, ISO 8601. */
export interface TimelineSpan {
  readonly at: string;
  /** Null if it did not end. */
  readonly until: string | null;
  readonly what: string;
  readonly region: string | null;
  readonly outcome: StepOutcome | 'approved' | 'declined' | 'expired' | 'instant' | 'not finished';
  readonly detail: string;
}

/** Returns the result in words for people. Empty for an instant. */
export const formatSpanOutcome = ({ outcome }: TimelineSpan): string =>
  outcome === 'instant' ? '' : outcome.replaceAll('-', ' ');

/** Returns people's decisions, the steps and the point of no return, in the order in which they began. */
export function buildTimeline(operation: Operation): readonly TimelineSpan[] {
  const { noReturn, rounds, steps, ended } = operation;
  const { draftedAt } = operation.request;
  const toInstantSpan = (at: string, what: string, detail = ''): TimelineSpan => ({
    at,
    until: at,
    what,
    region: null,
    outcome: 'instant',
    detail,
  });

  const approvalSpans = rounds.map(
    ({ round, askedAt, decision, why }): TimelineSpan => ({
      at: askedAt,
      until: decision?.at ?? null,
      what: rounds.length > 1 ? `Approval, round ${round}` : 'Approval',
      region: null,
      outcome: decision?.outcome ?? 'not finished',
      detail: why ?? '',
    }),
  );

  const stepSpans = [...steps.values()]
    .filter(({ step }) => step !== 'report' && step !== 'request-approval' && step !== 'read-approval')
    .map(
      ({ step, startedAt, endedAt, outcome, region, detail }): TimelineSpan => ({
        at: startedAt,
        until: endedAt ?? null,
        what: getStepTitle(step, operation),
        region,
        outcome: outcome ?? 'not finished',
        detail,
      }),
    );

  return [
    toInstantSpan(draftedAt, 'Planned'),
    ...approvalSpans,
    ...stepSpans,
    ...(noReturn === undefined ? [] : [toInstantSpan(noReturn.at, 'Point of no return', formatAct(noReturn.act))]),
    ...(ended === undefined ? [] : [toInstantSpan(ended.at, 'Ended', ended.outcome)]),
  ].toSorted(compareByTime);
}
