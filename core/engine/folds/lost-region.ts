import type { HomeVerdict } from '../../plan/home.ts';
import type { PlanWithFacts } from '../../plan/plan.ts';
import type { LedgerEvent } from '../ledger.ts';
import type { HomeHistory } from './home.ts';
import type { ApprovalRound } from './rounds.ts';

export interface LostRegion {
  readonly region: string;
  /** When the reconciler recorded it. UTC, ISO 8601. */
  readonly since: string;
}

interface FoldState {
  lostRegion?: LostRegion | undefined;
  rounds: readonly ApprovalRound[];
}

/**
 * Keeps `lostRegion`, and ends the questions that its loss caused once it answers again. So no one approves a
 * forced move away from a region that is back. A step may write its question just after the recovery.
 */
export function foldLostRegion({ type, data, at }: LedgerEvent, state: FoldState): void {
  if (type === 'region-observed') state.lostRegion = data.isLost ? { region: data.region, since: at } : undefined;
  else if (type !== 'approval-asked') return;
  if (state.lostRegion !== undefined) return;
  state.rounds = state.rounds.map((round) =>
    round.lostRegion !== undefined && round.decision === undefined
      ? { ...round, decision: { outcome: 'not-needed', by: [], at } }
      : round,
  );
}

export interface HomeEvidence extends PlanWithFacts {
  readonly home: HomeHistory;
  readonly lostRegion?: LostRegion | undefined;
}

/** Returns what people were last told of home. The facts of a later round replace an earlier check. */
export const getLastHomeVerdict = ({ home: { lastObservation }, facts }: HomeEvidence): HomeVerdict =>
  lastObservation !== undefined && lastObservation.at > facts.observedAt ? lastObservation.verdict : facts.verdict;

/** Returns whether the move leaves a home that was silent when Muster last checked it. */
export const isHomeLost = (operation: HomeEvidence): boolean =>
  operation.lostRegion?.region === operation.plan.from || getLastHomeVerdict(operation) === 'lost';
