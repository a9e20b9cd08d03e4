import type { LedgerEvent } from '../ledger.ts';
import type { StepId } from '../steps.ts';
import type { ApprovalRound } from './rounds.ts';
import type { StepState } from './steps.ts';

export interface LostRegion {
  readonly region: string;
  /** When the reconciler recorded it. UTC, ISO 8601. */
  readonly since: string;
}

interface FoldState {
  lostRegion?: LostRegion | undefined;
  rounds: readonly ApprovalRound[];
  readonly steps: Map<StepId, StepState>;
}

/**
 * Keeps `lostRegion`, and ends the questions and pauses that its loss caused once it answers again. So no one approves a
 * forced move away from a region that is back. A step may write its question just after the recovery.
 */
export function foldLostRegion({ type, data, at }: LedgerEvent, state: FoldState): void {
  if (type === 'region-observed') state.lostRegion = data.isLost ? { region: data.region, since: at } : undefined;
  else if (type !== 'step-paused' && type !== 'approval-asked') return;
  if (state.lostRegion !== undefined) return;
  state.rounds = state.rounds.map((round) =>
    round.lostRegion !== undefined && round.decision === undefined
      ? { ...round, decision: { outcome: 'not-needed', by: [], at } }
      : round,
  );
  for (const step of state.steps.values()) {
    if (step.pause?.lostRegion === undefined) continue;
    state.steps.set(step.step, { ...step, status: 'running', pause: undefined, resumedAt: at });
  }
}
