import type { EventData } from '../../../core/events/events.ts';
import { hashPlan } from '../../../core/plan/plan.ts';
import { buildPlanAndFacts, eventAt, hashText, NONCE, timeAt } from '../fixture.ts';

export type Timed = ReturnType<typeof eventAt>;
export const { plan: PLAN, facts: FACTS } = buildPlanAndFacts();
export const PLAN_HASH = hashPlan(PLAN, hashText);

/** A later question, open for 15 minutes, by default about the first plan. */
export const ask = (round: number, seconds: number, more: Partial<EventData['approval-asked']> = {}): Timed =>
  eventAt(
    {
      type: 'approval-asked',
      by: 'step:promote-database',
      data: { round, planHash: PLAN_HASH, deadline: timeAt(seconds + 900), why: 'again', nonce: NONCE, ...more },
    },
    seconds,
  );

export const decide = (
  round: number,
  decision: EventData['approval-decided']['decision'],
  seconds: number,
  by: readonly string[] = [],
): Timed =>
  eventAt(
    { type: 'approval-decided', by: 'muster', data: { round, decision, by, votes: { seq: 0, mac: '' } } },
    seconds,
  );

export const page = (round: number, stage: number, seconds: number): Timed =>
  eventAt({ type: 'approval-paged', by: 'muster', data: { round, stage, stages: 2, why: 'no answer' } }, seconds);

export const failPage = (round: number, stage: number, seconds: number): Timed =>
  eventAt({ type: 'approval-page-failed', by: 'muster', data: { round, stage, error: 'no' } }, seconds);
