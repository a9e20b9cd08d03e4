import type { WriterMovement } from '../data/database-state.ts';
import type { MovePlan, Plan, PlanFacts } from '../plan/plan.ts';
import type { UsersObserved } from '../plan/users.ts';
import { type AcceptedAbort, foldAbort, type NoReturn } from './abort.ts';
import { EMPTY_HOME_HISTORY, foldHome, type HomeHistory, withFenceRenewed } from './folds/home.ts';
import { foldActivity, type OperationActivity } from './folds/interruption.ts';
import { foldLostRegion, type LostRegion } from './folds/lost-region.ts';
import { foldRequest, type OperationRequest, readDraftedRequest } from './folds/request.ts';
import { type ApprovalRound, foldRounds, foldVote } from './folds/rounds.ts';
import { endResolvedPauses, foldStep, type StepState } from './folds/steps.ts';
import type { EventData, LedgerEvent, OperationOutcome } from './ledger.ts';
import { findObservedNoReturn } from './no-return.ts';
import type { Report } from './report.ts';
import type { StepId } from './steps.ts';

/** Where the writer was according to AWS, since when, and the movement before that. */
type WriterObservation = EventData['database-observed'] & {
  readonly at: string;
  readonly previousMovement: WriterMovement | undefined;
};

/** The plan in force: the one of the request, or of a later approval. */
interface CurrentPlan {
  readonly plan: Plan;
  readonly planHash: string;
  readonly facts: PlanFacts;
}

/** An operation: the fold of its streams. */
export interface Operation extends CurrentPlan {
  readonly id: string;
  readonly application: string;
  readonly request: OperationRequest;
  readonly rounds: readonly ApprovalRound[];
  readonly steps: ReadonlyMap<StepId, StepState>;
  readonly notes: readonly (EventData['step-noted'] & { readonly at: string })[];
  /** Where the writer was according to AWS's last answer. Undefined if no step has checked it since the plan. */
  readonly database: WriterObservation | undefined;
  readonly noReturn: NoReturn | undefined;
  /** The entries in the stream `abort#`. While there are any, Muster accepts no abort. */
  readonly standingNoReturns: readonly NoReturn[];
  /** An abort that came before the point of no return. */
  readonly abort: AcceptedAbort | undefined;
  readonly home: HomeHistory;
  /** The reconciler's observations of the users, oldest first (users.ts). */
  readonly users: readonly UsersObserved[];
  /** A region that did not answer in the last observation while the move was planned. */
  readonly lostRegion?: LostRegion | undefined;
  /** Undefined while it is only a draft. */
  readonly activity?: OperationActivity;
  /** Undefined if nothing was rolled back yet. */
  readonly rollback: (EventData['operation-undone'] & { readonly at: string }) | undefined;
  /** The reconciler's last count of the operations that run at the same time, including this one. */
  readonly inFlight: number;
  /** How many events its streams had. A higher number means news. */
  readonly eventCount: number;
  readonly ended:
    | {
        readonly outcome: OperationOutcome;
        readonly why: string;
        readonly at: string;
        readonly report: Report | undefined;
        readonly hint?: string;
        readonly replacedBy?: string;
      }
    | undefined;
}

type Mutable<T> = { -readonly [K in keyof T]: T[K] };

/** The operation while it is folded. Steps and notes grow in place. */
type FoldState = Mutable<Omit<Operation, 'steps' | 'notes'>> & {
  readonly steps: Map<StepId, StepState>;
  readonly notes: Operation['notes'][number][];
};

/**
 * Folds the events of an operation's streams, each in its own order. Undefined if there is no draft. `onEvent` sees the
 * steps and rounds after each of `events`, without the votes.
 */
export function foldOperation(
  id: string,
  events: readonly LedgerEvent[],
  votes: readonly LedgerEvent[],
  aborts: readonly LedgerEvent[],
  onEvent?: (event: LedgerEvent, state: Pick<Operation, 'steps' | 'rounds'>) => void,
): Operation | undefined {
  const [firstEvent] = events;
  const request = readDraftedRequest(events);
  if (firstEvent?.type !== 'operation-drafted' || request === undefined) return undefined;
  const { plan, planHash, facts } = request.choices[0];
  const { standingNoReturns, lastCalledAt, abort } = foldAbort(aborts);
  const state: FoldState = {
    id,
    application: firstEvent.data.application,
    request,
    plan,
    planHash,
    facts,
    rounds: [],
    steps: new Map(),
    notes: [],
    database: undefined,
    noReturn: undefined,
    standingNoReturns,
    abort,
    home: EMPTY_HOME_HISTORY,
    users: [],
    rollback: undefined,
    inFlight: 1,
    eventCount: events.length + votes.length + aborts.length,
    ended: undefined,
  };
  for (const event of events.slice(1)) {
    applyEvent(state, event);
    onEvent?.(event, state);
  }
  for (const event of votes) state.rounds = foldVote(event, state.rounds);
  state.noReturn = standingNoReturns[0] ?? findObservedNoReturn(state);
  // `promote-database` stops home again before it repeats its call.
  const lastActAt = state.steps.get('promote-database')?.acts.at(-1)?.at;
  // The reports of older ledgers keep their hash.
  const moveAttemptTimes = firstEvent.v >= 4 ? [lastCalledAt, lastActAt] : [];
  state.home = withFenceRenewed(state.home, [state.noReturn?.at, ...moveAttemptTimes]);
  return state;
}

function applyEvent(state: FoldState, event: LedgerEvent): void {
  state.activity = foldActivity(event, state);
  state.request = foldRequest(event, state.request);
  state.rounds = foldRounds(event, state.rounds, state);
  state.home = foldHome(event, state.home);
  foldStep(event, state.steps, state.plan.to);
  foldLostRegion(event, state);
  endResolvedPauses(event.at, state);
  switch (event.type) {
    case 'operation-requested':
      setCurrentPlan(
        state,
        state.request.choices.find((candidate) => candidate.choice === event.data.choice),
      );
      return;
    case 'approval-decided':
      setCurrentPlan(
        state,
        state.rounds.find((round) => round.round === event.data.round && round.decision?.outcome === 'approved'),
      );
      return;
    case 'step-noted':
      state.notes.push({ ...event.data, at: event.at });
      return;
    case 'database-observed':
      state.database = { ...event.data, at: event.at, previousMovement: state.database?.movement };
      return;
    case 'users-observed':
      state.users = [...state.users, event.data];
      return;
    case 'operations-counted':
      state.inFlight = event.data.inFlight;
      return;
    case 'operation-undone':
      state.rollback = { ...event.data, at: event.at };
      return;
    case 'operation-ended':
      state.ended = {
        outcome: event.data.outcome,
        why: event.data.why,
        at: event.at,
        report: event.data.report,
        ...(event.data.hint === undefined ? {} : { hint: event.data.hint }),
        ...(event.data.replacedBy === undefined ? {} : { replacedBy: event.data.replacedBy }),
      };
      return;
    default:
      return;
  }
}

function setCurrentPlan(state: FoldState, newPlan: CurrentPlan | undefined): void {
  if (newPlan === undefined) return;
  state.plan = newPlan.plan;
  state.planHash = newPlan.planHash;
  state.facts = newPlan.facts;
}

export const findApprovedRound = (operation: Operation): ApprovalRound | undefined =>
  operation.rounds.findLast((round) => round.decision?.outcome === 'approved');

/** The round that people are asked in now, or were asked in last. */
export const getCurrentRound = (operation: Operation): ApprovalRound | undefined => operation.rounds.at(-1);

export type MoveOperation = Operation & { readonly plan: MovePlan };
