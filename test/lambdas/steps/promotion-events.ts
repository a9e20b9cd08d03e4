import type { Act } from '../../../core/aws/acts.ts';
import type { Note } from '../../../core/events/notes.ts';
import { applyPlanToApp } from '../../../core/plan/targets.ts';
import type { StepContext } from '../../../lambdas/runner/step.ts';
import { approvedOperation, buildTerms, buildTestConfig, eventAt, getShop, timeAt } from '../../core/fixture.ts';
import { createMemoryLedger, ENVIRONMENT } from '../memory-ledger.ts';
import { stepActing } from './fixture.ts';
import type { Events, FORCED_PROMOTE } from './promotion.ts';

export type Planned = typeof FORCED_PROMOTE;
/** The events that follow the operation's approval. */
export type History = NonNullable<Events>;
const CONFIG = buildTestConfig();
export const SHOP = getShop(CONFIG);
const [step, by] = ['promote-database', 'step:promote-database'] as const;

/** Builds the whole context of `promote-database`, with an empty ledger. `elapsed_s` counts from second 100. */
export function buildPromotionContext(from: Planned, events: History, seconds: number, app = SHOP): StepContext {
  const operation = approvedOperation(events, from, buildTerms(app));
  return {
    config: CONFIG,
    app: applyPlanToApp(operation.plan, app),
    configuredApp: app,
    operation,
    state: operation.steps.get(step),
    now_ms: Date.parse(timeAt(seconds)),
    elapsed_s: seconds - 100,
    environment: ENVIRONMENT,
    ledger: createMemoryLedger({ now: () => timeAt(seconds) }),
  };
}

/** Builds the event that precedes a call that moves the writer. */
export const databaseCalledAt = (act: Act, seconds: number) => stepActing(step, act, seconds, undefined, true);
export const noted = (note: Note, seconds: number) =>
  eventAt({ type: 'step-noted', by, data: { step, note } }, seconds);
/** Builds the note that AWS has refused a call because a switchover is running. The step will retry the call. */
export const refused = (act: Act, seconds: number) =>
  eventAt(
    { type: 'step-noted', by, data: { step, note: { kind: 'failover-waits-for-switchover' }, refused: act } },
    seconds,
  );
export const givenUp = (act: Act, seconds: number) =>
  eventAt({ type: 'step-cancelled', by, data: { step, act, why: 'AWS gave it up' } }, seconds);

export function asked(plan: Planned['plan'], seconds: number, more: { isRenewal?: true; lostRegion?: string } = {}) {
  const data = { round: 2, planHash: 'h2', deadline: timeAt(seconds + 900), why: 'stuck', nonce: 'n', plan, ...more };
  return eventAt({ type: 'approval-asked', by, data }, seconds);
}
export const decided = (decision: 'approved' | 'declined' | 'not-needed', seconds: number) =>
  eventAt(
    { type: 'approval-decided', by: 'muster', data: { round: 2, decision, by: ['bo'], votes: { seq: 0, mac: '' } } },
    seconds,
  );
export const lifted = (seconds: number) =>
  eventAt({ type: 'fence-lifted', by: 'muster', data: { cause: 'home-writes', why: '', restores: true } }, seconds);
export const homeAnswered = (seconds: number) =>
  eventAt({ type: 'home-observed', by: 'muster:reconciler', data: { verdict: 'healthy', says: '' } }, seconds);
