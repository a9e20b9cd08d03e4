import type { Config } from '../base/config/schema.ts';
import { KIND_TRAITS } from '../base/kinds.ts';
import type { Identity } from '../base/people.ts';
import { getStepRules } from '../base/step-rules.ts';
import type { ApprovalRound } from '../operation/folds/rounds.ts';
import type { StepState } from '../operation/folds/steps.ts';
import { getCurrentRound, listPausedSteps, type Operation } from '../operation/operation.ts';
import { findCallStallEnd, findPendingAbort } from '../operation/stall.ts';
import { createVotingContext, evaluateQuorum, listRemainingApprovers, type QuorumState } from './quorum.ts';
import { getDeclineEffect, isFinalTry } from './rounds.ts';

interface ApprovalPhase {
  readonly phase: 'asking';
  readonly round: ApprovalRound;
  readonly voterIds: readonly string[];
  readonly missingCount: number;
}

/** The state of an operation, as people need to read it. */
export type Phase =
  | { readonly phase: 'starting' }
  | ApprovalPhase
  | {
      readonly phase: 'decided';
      readonly outcome: 'approved' | 'declined' | 'expired';
      readonly by: readonly string[];
      readonly at: string;
      /** The round has expired, and Muster is about to repeat it. */
      readonly willAskAgain?: true;
    }
  | { readonly phase: 'aborting'; readonly by: string; readonly reason: string }
  /** `isExpected` means that every pause should still end by itself, so that no one has to decide yet. */
  | { readonly phase: 'paused'; readonly steps: readonly StepState[]; readonly isExpected?: true }
  | { readonly phase: 'running'; readonly steps: readonly StepState[] }
  | { readonly phase: 'ended'; readonly ended: NonNullable<Operation['ended']> };

/** The steps whose rounds `read-approval` follows. It repeats one that expires. */
const REPEATED_ASKERS = ['step:request-approval', 'step:preflight'];

/**
 * Returns the phase to display. A vote that completes the quorum counts at once, before the state machine has read it.
 * Pure.
 */
export function getPhase(operation: Operation, config: Config, now: string): Phase {
  if (operation.ended !== undefined) return { phase: 'ended', ended: operation.ended };
  const { abort } = operation;
  if (abort !== undefined) return { phase: 'aborting', by: abort.identity, reason: abort.reason ?? '' };

  const steps = [...operation.steps.values()];
  // The step needs a moment to close the question about its failing call.
  const isCallDecided = (findPendingAbort(operation) ?? findCallStallEnd(operation)) !== undefined;
  const pausedSteps = listPausedSteps(operation).filter(({ step }) => !(isCallDecided && step === 'promote-database'));

  const round = getCurrentRound(operation);
  const decision = round?.decision;
  const quorumPhase =
    round === undefined || decision !== undefined
      ? undefined
      : quorumToPhase(evaluateQuorum(createVotingContext(config, operation), round, now), round);
  // People decide one thing at a time. An approval expires, so it comes before a pause in a parallel branch.
  if (quorumPhase?.phase === 'asking') return quorumPhase;
  // The approved plan may end that pause. If it does not, the pause notifies people once the decision is recorded.
  if (quorumPhase?.phase === 'decided' && quorumPhase.outcome === 'approved') return quorumPhase;

  const answer = decision ?? (quorumPhase?.phase === 'decided' ? quorumPhase : undefined);
  const isEndingByDecline = answer?.outcome === 'declined' && getDeclineEffect(operation) === 'ends';
  const isExpected = pausedSteps.every(({ pause }) => (pause?.quietUntil ?? '') > now);
  if (pausedSteps.length > 0 && !isEndingByDecline)
    return { phase: 'paused', steps: pausedSteps, ...(isExpected && { isExpected }) };
  if (round === undefined && steps.length > 0 && !KIND_TRAITS[operation.plan.kind].needsApproval) {
    return { phase: 'running', steps: steps.filter(({ status }) => status === 'running') };
  }
  const isRepeatable = REPEATED_ASKERS.includes(round?.askedBy ?? '');
  if (answer?.outcome === 'expired' && isRepeatable && !isFinalTry(operation))
    return { phase: 'decided', outcome: 'expired', by: [], at: answer.at, willAskAgain: true };
  if (decision === undefined) return quorumPhase ?? { phase: 'starting' };

  // Once approved work has begun, the operation keeps running whatever a later round decides, unless a decline ends it.
  const hasApprovedWorkBegun = !isEndingByDecline && steps.some(({ step }) => !getStepRules(step).runsWithoutApproval);
  if (decision.outcome === 'approved' || decision.outcome === 'not-needed' || hasApprovedWorkBegun) {
    const runningSteps = steps.filter(
      (step) => step.status !== 'done' && !pausedSteps.includes(step) && step.step !== 'request-approval',
    );
    // A step that ends after the decision also counts as progress, because preflight starts before the round that it
    // waits for.
    const hasProgressed =
      hasApprovedWorkBegun ||
      steps.some(({ startedAt, endedAt = '' }) => startedAt > decision.at || endedAt > decision.at);
    return decision.outcome === 'approved' && runningSteps.length === 0 && !hasProgressed
      ? { phase: 'decided', outcome: 'approved', by: decision.by, at: decision.at }
      : { phase: 'running', steps: runningSteps };
  }

  return { phase: 'decided', outcome: decision.outcome, by: decision.by, at: decision.at };
}

export const isAwaitingDecision = (phase: Phase): boolean =>
  phase.phase === 'asking' || (phase.phase === 'paused' && !phase.isExpected);

export const findOpenApproval = (phase: Phase): ApprovalPhase | undefined =>
  phase.phase === 'asking' ? phase : undefined;

function quorumToPhase(state: QuorumState, round: ApprovalRound): Phase {
  switch (state.state) {
    case 'pending':
      return { phase: 'asking', round, voterIds: state.approverIds, missingCount: state.missingCount };
    case 'approved':
      return { phase: 'decided', outcome: 'approved', by: state.by, at: state.at };
    case 'declined':
      return { phase: 'decided', outcome: 'declined', by: state.by, at: round.votes.at(-1)?.at ?? round.askedAt };
    case 'aborted':
      return { phase: 'aborting', by: state.by[0] ?? '', reason: state.reason };
    case 'expired':
      return { phase: 'decided', outcome: 'expired', by: [], at: round.deadline };
  }
}

export const listPendingApprovers = (operation: Operation, config: Config, round: ApprovalRound): readonly Identity[] =>
  listRemainingApprovers(createVotingContext(config, operation), round);
