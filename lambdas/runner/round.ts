import { createVotingContext, evaluateQuorum } from '../../core/approvals/quorum.ts';
import { hasRoundLeft } from '../../core/approvals/rounds.ts';
import { getApprovalRule } from '../../core/approvals/rule.ts';
import type { StepId } from '../../core/base/step-rules.ts';
import type { EventData, NewEvent } from '../../core/events/events.ts';
import { getStreamHead } from '../../core/ledger/chain.ts';
import { getCurrentRound, type Operation } from '../../core/operation/operation.ts';
import { explainRenewal } from '../../core/plan/assessment/renewal.ts';
import { deriveIntent } from '../../core/plan/intent.ts';
import { hashPlan, isMove } from '../../core/plan/plan.ts';
import { getApprovedApp } from '../../core/plan/terms.ts';
import type { StepResult } from '../../core/runner/protocol.ts';
import { hashText } from '../base/digest.ts';
import type { StepDependencies } from './dependencies.ts';
import type { Step, StepContext } from './step.ts';
import { ASK_RESULT, finishStep, pauseStep, repeatIn, requireOperation, toIsoTime } from './step-events.ts';

/** Asks people about this plan, because the present approval no longer covers what has to be done. */
export async function requestNewApproval(
  deps: StepDependencies,
  operation: Operation,
  stepId: StepId,
  question: {
    readonly why: string;
    readonly plan: Operation['plan'];
    readonly facts: Operation['facts'];
    readonly isRenewal?: true;
    readonly lostRegion?: string;
  },
): Promise<StepResult> {
  const nextRound = (getCurrentRound(operation)?.round ?? 0) + 1;
  if (question.isRenewal !== true && !hasRoundLeft(operation)) {
    return finishStep(
      deps,
      operation,
      stepId,
      'failed',
      `the plan changed a third time (${question.why}): start again with a new plan`,
    );
  }

  const hash = hashPlan(question.plan, hashText);
  const deadline = toIsoTime(deps.getNow_ms() + getApprovalRule(operation, question).expires_minutes * 60_000);
  const askedEvent: NewEvent = {
    type: 'approval-asked',
    by: `step:${stepId}`,
    data: {
      round: nextRound,
      planHash: hash,
      deadline,
      why: explainRenewal(operation.plan, question, question.why, getApprovedApp(operation)),
      nonce: deps.createNonce(),
      ...(question.isRenewal === true ? { isRenewal: true } : {}),
      ...(question.lostRegion === undefined ? {} : { lostRegion: question.lostRegion }),
      plan: question.plan,
      facts: question.facts,
    },
  };

  // The step may run twice at the same time, but people are asked once.
  await deps.ledger.append(deps.ledger.op(operation.id), (records) =>
    records.some(({ event }) => event.type === 'approval-asked' && event.data.round >= nextRound)
      ? undefined
      : askedEvent,
  );
  return stepId === 'preflight' ? ASK_RESULT : repeatIn(2);
}

/**
 * Replans and requests approval, unless people have declined such a request or let it expire. With `lostRegion`, it
 * proposes only a forced plan, and returns undefined if that region's APIs respond after all.
 */
export async function replanAndAsk(
  step: Step,
  deps: StepDependencies,
  context: StepContext,
  why: string,
  lostRegion?: string,
): Promise<StepResult | undefined> {
  const { operation, state, now_ms } = context;
  const { id } = step.definition;
  const regionField = lostRegion === undefined ? {} : { lostRegion };

  const lastRound = getCurrentRound(operation);
  const { outcome: lastOutcome, at: decidedAt = '' } =
    (lastRound?.isRenewal === true && lastRound.lostRegion === lostRegion ? lastRound.decision : undefined) ?? {};
  if ((lastOutcome === 'declined' || lastOutcome === 'expired') && !((state?.resumedAt ?? '') > decidedAt)) {
    const outcomeText = lastOutcome === 'declined' ? 'declined' : 'not answered in time';
    const requestText = lostRegion === undefined ? 'to approve it again' : 'to force it';
    return pauseStep(
      deps,
      operation,
      id,
      `${why}; the request ${requestText} was ${outcomeText}. Retry asks again`,
      now_ms,
      regionField,
    );
  }

  if (step.replan === undefined) throw new Error(`${id} calls what cannot be undone, and cannot renew its approval`);
  const renewal = await step.replan(context);
  if (!renewal.ok)
    return pauseStep(deps, operation, id, `${renewal.failure} Muster had to plan again: ${why}`, now_ms, regionField);

  const { plan, facts } = renewal.value;
  const question = { why, plan, facts, isRenewal: true, ...regionField } as const;
  if (lostRegion === undefined) return requestNewApproval(deps, operation, id, question);
  if (!plan.forced) return undefined;
  if (facts.verdict === 'lost') return requestNewApproval(deps, operation, id, question);

  // The ledger's state of the region is up to a minute old. If its APIs answer now, let the step try the switchover.
  if (!facts.home?.parts.some(({ part, verdict }) => part === 'controlPlane' && verdict === 'lost')) return undefined;
  const apiFailureReason = `the AWS APIs in ${lostRegion} still fail, and the planned move needs them`;
  return requestNewApproval(deps, operation, id, { ...question, why: apiFailureReason });
}

/** Records the decision of the open approval round once the votes or the deadline settle it. Idempotent. */
export async function recordRoundIfDecided(deps: StepDependencies, operation: Operation): Promise<Operation> {
  const openRound = getCurrentRound(operation);
  if (openRound === undefined || openRound.decision !== undefined || operation.ended !== undefined) return operation;
  const quorum = evaluateQuorum(createVotingContext(deps.config, operation), openRound, toIsoTime(deps.getNow_ms()));
  if (quorum.state === 'pending' || quorum.state === 'aborted') return operation;
  const by = quorum.state === 'expired' ? [] : quorum.by;
  const intentField =
    quorum.state === 'approved' && isMove(openRound.plan) ? { intent: deriveIntent(openRound.plan) } : {};
  return appendRoundDecision(deps, operation, { round: openRound.round, decision: quorum.state, by, ...intentField });
}

/** Closes a round as not needed, and returns the operation. Returns undefined if the round was decided first. */
export async function tryCloseRound(
  deps: StepDependencies,
  operation: Operation,
  round: number,
  why?: string,
): Promise<Operation | undefined> {
  const reloaded = await appendRoundDecision(deps, operation, {
    round,
    decision: 'not-needed',
    by: [],
    ...(why && { why }),
  });
  const lastRound = getCurrentRound(reloaded);
  return lastRound?.round === round && lastRound.decision?.outcome === 'not-needed' ? reloaded : undefined;
}

/** Appends an approval round's decision to the ledger, unless the round already has one. */
async function appendRoundDecision(
  deps: StepDependencies,
  operation: Operation,
  decision: Omit<EventData['approval-decided'], 'votes'>,
): Promise<Operation> {
  // Read the vote stream's head after counting the votes, so that it covers at least all counted votes.
  const voteStreamHead = getStreamHead(await deps.ledger.readNewest(deps.ledger.vote(operation.id), 1));
  await deps.ledger.append(deps.ledger.op(operation.id), (records) =>
    records.some(({ event: { type, data } }) =>
      type === 'approval-decided' ? data.round === decision.round : type === 'operation-ended',
    )
      ? undefined
      : { type: 'approval-decided', by: 'muster', data: { ...decision, votes: voteStreamHead } },
  );
  return requireOperation(deps, operation.id);
}
