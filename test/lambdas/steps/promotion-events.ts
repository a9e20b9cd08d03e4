import type { Act } from '../../../core/aws/acts.ts';
import type { Note } from '../../../core/engine/runner/notes.ts';
import { applyPlanToApp } from '../../../core/plan/targets.ts';
import type { StepContext } from '../../../lambdas/engine/runner/step.ts';
import { approvedOperation, config, later, shop, termsWith, timed } from '../../core/fixture.ts';
import { ENVIRONMENT, memoryLedger } from '../memory-ledger.ts';
import { acted } from './fixture.ts';
import type { Events, lost } from './promotion.ts';

export type Planned = typeof lost;
export type History = NonNullable<Events>;
const CONFIG = config();
export const SHOP = shop(CONFIG);
const [step, by] = ['promote-database', 'step:promote-database'] as const;

/** The whole context of `promote-database`, which began at second 100. */
export function createContext(from: Planned, events: History, seconds: number, app = SHOP): StepContext {
  const operation = approvedOperation(events, from, termsWith(app));
  return {
    config: CONFIG,
    app: applyPlanToApp(operation.plan, app),
    configuredApp: app,
    operation,
    state: operation.steps.get(step),
    now_ms: Date.parse(later(seconds)),
    elapsed_s: seconds - 100,
    environment: ENVIRONMENT,
    ledger: memoryLedger({ now: () => later(seconds) }),
  };
}

export const called = (act: Act, seconds: number) => acted(step, act, seconds, undefined, true);
export const noted = (note: Note, seconds: number) => timed({ type: 'step-noted', by, data: { step, note } }, seconds);
/** A refusal that may pass. */
export const refused = (act: Act, seconds: number) =>
  timed(
    { type: 'step-noted', by, data: { step, note: { kind: 'failover-waits-for-switchover' }, refused: act } },
    seconds,
  );
export const givenUp = (act: Act, seconds: number) =>
  timed({ type: 'step-cancelled', by, data: { step, act, why: 'AWS gave it up' } }, seconds);

export function asked(plan: Planned['plan'], seconds: number, more: { isRenewal?: true; lostRegion?: string } = {}) {
  const data = { round: 2, planHash: 'h2', deadline: later(seconds + 900), why: 'stuck', nonce: 'n', plan, ...more };
  return timed({ type: 'approval-asked', by, data }, seconds);
}
export const decided = (decision: 'approved' | 'declined' | 'not-needed', seconds: number) =>
  timed(
    { type: 'approval-decided', by: 'muster', data: { round: 2, decision, by: ['bo'], votes: { seq: 0, mac: '' } } },
    seconds,
  );
export const lifted = (seconds: number) =>
  timed({ type: 'fence-lifted', by: 'muster', data: { cause: 'home-writes', why: '', restores: true } }, seconds);
export const homeAnswered = (seconds: number) =>
  timed({ type: 'home-observed', by: 'muster:reconciler', data: { verdict: 'healthy', says: '' } }, seconds);
