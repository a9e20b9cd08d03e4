import type { LedgerEvent } from '../../events/events.ts';
import type { HomeVerdict } from '../../plan/placement/home.ts';
import type { PlanWithFacts } from '../../plan/plan.ts';
import type { HomeHistory } from './home.ts';
import type { ApprovalRound } from './rounds.ts';

export interface LostRegion {
  readonly region: string;
  /** When the reconciler recorded the region's loss. UTC, ISO 8601. */
  readonly since: string;
}

interface FoldState {
  lostRegion?: LostRegion | undefined;
  rounds: readonly ApprovalRound[];
}

/**
 * Updates `lostRegion`. When the region recovers, closes the approval rounds that its loss opened, so that no one
 * approves a forced move away from a working region. Also handles a round that a step opens just after the recovery.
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

/** Returns the latest verdict on home: from the last observation or from the plan's facts, whichever is newer. */
export const getLastHomeVerdict = ({ home: { lastObservation }, facts }: HomeEvidence): HomeVerdict =>
  lastObservation !== undefined && lastObservation.at > facts.observedAt ? lastObservation.verdict : facts.verdict;

/** Returns whether the move leaves a home that was unreachable when Muster last checked it. */
export const isHomeLost = (operation: HomeEvidence): boolean =>
  operation.lostRegion?.region === operation.plan.from || getLastHomeVerdict(operation) === 'lost';
