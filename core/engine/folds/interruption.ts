import type { Plan } from '../../plan/plan.ts';
import type { LedgerEvent } from '../ledger.ts';
import { getStepRules, type StepId } from '../steps.ts';
import type { OperationRequest } from './request.ts';
import type { ApprovalRound } from './rounds.ts';
import type { StepState } from './steps.ts';

/** What an operation knows about times in which it should have run, and did not. */
export interface Activity {
  readonly lastEventAt: string;
  /** The length of an interruption after which no person has chosen to go on yet. */
  readonly interrupted_s?: number | undefined;
}

/** A step that waits records what it sees far more often (`progressInterval_s`, `minInvocationInterval_s`). */
export const MIN_INTERRUPTION_S = 30 * 60;
/** Both of those intervals grow with the age of the operation, and together stay below this share of it. */
const SHARE_OF_AGE = 1 / 12;

/** The parts of an operation that show whether it should be running. */
interface State {
  readonly activity?: Activity;
  readonly ended: object | undefined;
  readonly plan: Plan;
  readonly request: OperationRequest;
  readonly rounds: readonly ApprovalRound[];
  readonly steps: ReadonlyMap<StepId, StepState>;
}

/**
 * Returns for how many seconds a promote stood still although it waited for no person, or undefined if it never did.
 * Muster's region may have been lost then, and people may have brought the application home. A failback needs no such
 * care, because it has the same goal as they. Before its end, `preflight` observes everything again. Pure.
 */
export function findInterruption_s(state: State, now: string): number | undefined {
  const { activity, ended, plan, request, steps } = state;
  if (activity === undefined || ended !== undefined || plan.kind !== 'promote') return undefined;
  if (activity.interrupted_s !== undefined) return activity.interrupted_s;
  if (steps.get('preflight')?.status !== 'done') return undefined;
  const silence_s = (Date.parse(now) - Date.parse(activity.lastEventAt)) / 1000;
  if (silence_s < MIN_INTERRUPTION_S || isAwaitingPeople(state)) return undefined;
  const age_s = (Date.parse(now) - Date.parse(request.draftedAt)) / 1000;
  return silence_s >= age_s * SHARE_OF_AGE ? silence_s : undefined;
}

function isAwaitingPeople({ rounds, steps }: State): boolean {
  if (rounds.at(-1)?.decision === undefined) return true;
  const statuses = [...steps.values()].flatMap(({ step, status }) =>
    getStepRules(step).runsWithoutApproval ? [] : [status],
  );
  return statuses.includes('paused') && !statuses.includes('running');
}

/** `state` is the operation before the event. Only Retry on the pause that names the interruption ends it. */
export function foldActivity(event: LedgerEvent, state: State): Activity {
  const pause = event.type === 'step-resumed' ? state.steps.get(event.data.step)?.pause : undefined;
  return {
    lastEventAt: event.at,
    interrupted_s: pause?.isAfterInterruption ? undefined : findInterruption_s(state, event.at),
  };
}
