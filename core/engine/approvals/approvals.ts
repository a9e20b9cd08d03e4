import type { ApprovalConfig, Config } from '../../base/config/schema.ts';
import { describeNameMismatch, normalizeTypedName } from '../../base/name-matching.ts';
import {
  checkRole,
  findIdentity,
  formatNamesById,
  formatPeopleNames,
  type Identity,
  listApprovers,
  listIdentities,
  listPersonAccounts,
} from '../../base/people.ts';
import { type Refusal, refuse } from '../../base/refusals.ts';
import { err, ok, type Result } from '../../base/result.ts';
import { getDatabaseDeletion } from '../../data/rebuild.ts';
import type { TypedConfirmation } from '../../plan/approval.ts';
import { getRepeatCommandParts } from '../../plan/live-drill.ts';
import { isSafeUnfence } from '../../plan/two-writers.ts';
import { type ApprovalRound, isApproval, type Vote } from '../folds/rounds.ts';
import { findNoSkipReason, getRetryLabel, type StepState } from '../folds/steps.ts';
import { formatNoReturnCause } from '../format/acts.ts';
import { getStepTitle } from '../format/text.ts';
import type { VoteChoice } from '../ledger/ledger.ts';
import { findApprovedRound, getCurrentRound, type Operation } from '../operation.ts';
import { doesDeclineStopTries, hasOnlyFailedCalls, isAbortOpen } from '../runner/stall.ts';
import { getStepRules, type StepId } from '../runner/steps.ts';
import { findArmedVote } from './armed.ts';
import { countExtensions, EXTENSION_MINUTES, MAX_EXTENSIONS } from './extension.ts';
import { formatAbortOffer, formatWayForward } from './open-choices.ts';
import { getDeclineEffect } from './rounds.ts';
import { findSoloVote, getSoloApprovalAllowedAt, haveAllPagesFailed } from './solo-approval.ts';
import { getApprovedApp, type HasTerms } from './terms.ts';

/**
 * Returns the approval rule of a round, by default the newest round. Normally this is the rule stored when the
 * operation was drafted. Other rules apply to a plan that deletes a database, chooses between two databases, or
 * unfences a home that is the only writer.
 */
export function getApprovalRule(
  { plan, request: { terms }, rounds = [] }: Pick<Operation, 'plan'> & HasTerms & Partial<Pick<Operation, 'rounds'>>,
  round: Pick<ApprovalRound, 'plan'> | undefined = rounds.at(-1),
): ApprovalConfig {
  const roundPlan = round?.plan ?? plan;
  const { rule } = terms;
  // If the terms have no deletion rule, require at least two approvers besides the requester.
  const { deletion: deletionRule = { ...rule, people: Math.max(rule.people, 2), requesterCounts: false } } = terms;
  if (getDatabaseDeletion(roundPlan) !== undefined) return deletionRule;

  if (roundPlan.database.choice !== undefined) {
    // Choosing which database to keep needs two people, unless the application has only one approver.
    const { alone_after_minutes: _, ...ruleWithoutSolo } = rule;
    const needsSecond = rule.people < 2 && terms.approvers.length > 1;
    return needsSecond ? { ...ruleWithoutSolo, people: 2, requesterCounts: true } : ruleWithoutSolo;
  }

  return isSafeUnfence(roundPlan) ? { ...rule, people: 1, requesterCounts: true } : rule;
}

/** An operation, with the approval rule and configuration that are used to count its votes. */
export interface VotingContext {
  readonly config: Config;
  readonly rule: ApprovalConfig;
  readonly operation: Operation;
}

/** Builds the voting context with the approval rule of the given round, by default the newest round. */
export const createVotingContext = (config: Config, operation: Operation, round?: ApprovalRound): VotingContext => ({
  config,
  rule: getApprovalRule(operation, round),
  operation,
});

/** Returns a warning if one person alone can move the application, or undefined if at least two are needed. */
export const formatSingleApproverWarning = (rule: ApprovalConfig): string | undefined =>
  rule.people > 1
    ? undefined
    : `ONE PERSON DECIDES ALONE: approvals in muster.yaml require only 1 person${rule.requesterCounts ? ', and the requester counts' : ''}. No second person would notice a mistake or a stolen account.`;

/**
 * Returns whether this account's vote can advance the operation. The voter must have been an approver when the
 * operation was drafted. The voter must also still be one, unless the round is approved or the point of no return has
 * passed. A deploy therefore cannot complete an approval, revoke a completed approval, or block an irreversible move.
 * Pure.
 */
function isEligibleVoter(
  config: Config,
  { request: { terms }, noReturn }: Pick<Operation, 'request' | 'noReturn'>,
  { identity, slackUser }: { readonly identity: string; readonly slackUser: string },
  isRoundApproved = false,
): boolean {
  const person = config.people[identity];
  const isApproverNow = person?.approver === true && listPersonAccounts(person).includes(slackUser);
  const wasApprover = terms.approvers.some(
    (approver) => approver.id === identity && listPersonAccounts(approver).includes(slackUser),
  );
  return wasApprover && (isApproverNow || isRoundApproved || noReturn !== undefined);
}

/** Returns the people who are currently eligible to approve this operation. */
export const listEligibleApprovers = (
  config: Config,
  operation: Pick<Operation, 'request' | 'noReturn'>,
): readonly Identity[] =>
  listIdentities(config).filter((person) =>
    listPersonAccounts(person).some((slackUser) =>
      isEligibleVoter(config, operation, { identity: person.id, slackUser }),
    ),
  );

/**
 * Returns whether the requester is an eligible approver, regardless of the rule's `requesterCounts`. If not, Muster
 * starts no work before the approval.
 */
export const canRequestCount = (config: Config, operation: Operation): boolean =>
  operation.request.notCountedReason === undefined &&
  isEligibleVoter(config, operation, getRequesterAsVoter(operation));

const getRequesterAsVoter = ({ request: { requester, requesterSlack } }: Operation) => ({
  identity: requester,
  slackUser: requesterSlack,
});

export type QuorumState =
  | { readonly state: 'pending'; readonly approverIds: readonly string[]; readonly missingCount: number }
  | { readonly state: 'approved'; readonly by: readonly string[]; readonly at: string }
  | { readonly state: 'declined'; readonly by: readonly string[]; readonly reason: string }
  | { readonly state: 'aborted'; readonly by: readonly string[]; readonly reason: string }
  | { readonly state: 'expired' };

/**
 * Returns the quorum state of a round. Counts only eligible voters, and each person once. The request counts as an
 * approval only for the plan that was requested. Pure.
 */
export function evaluateQuorum(ballot: VotingContext, round: ApprovalRound, now: string): QuorumState {
  const { config, rule, operation } = ballot;
  const isRoundApproved = round.decision?.outcome === 'approved';
  const isEligible = (voter: { readonly identity: string; readonly slackUser: string }): boolean =>
    isEligibleVoter(config, operation, voter, isRoundApproved);

  if (operation.abort !== undefined) {
    return { state: 'aborted', by: [operation.abort.identity], reason: operation.abort.reason ?? '' };
  }
  // A decline is accepted only before the quorum is reached, so it is final. A later deploy that adds approvers does
  // not undo it.
  const declineVote = round.votes.find((vote) => vote.choice === 'decline');
  if (declineVote !== undefined && round.decision?.outcome !== 'approved')
    return { state: 'declined', by: [declineVote.identity], reason: declineVote.reason ?? '' };

  const armedVote = findArmedVote(operation, round);
  if (armedVote !== undefined) return { state: 'approved', by: [armedVote.identity], at: armedVote.at };

  const approverIds = new Set<string>();
  if (isRequestCountedAsVote(ballot, round) && isEligible(getRequesterAsVoter(operation)))
    approverIds.add(operation.request.requester);
  if (approverIds.size >= rule.people) return { state: 'approved', by: [...approverIds], at: round.askedAt };
  for (const vote of round.votes) {
    if (!isApproval(vote.choice) || !isEligible(vote)) continue;
    if (vote.choice === 'approve-alone') {
      if (vote.at < (getSoloApprovalAllowedAt(rule, operation, round) ?? '~')) continue;
      return { state: 'approved', by: [vote.identity], at: vote.at };
    }
    if (!rule.requesterCounts && vote.identity === operation.request.requester) continue;
    approverIds.add(vote.identity);
    if (approverIds.size >= rule.people) return { state: 'approved', by: [...approverIds], at: vote.at };
  }

  if (now > round.deadline) return { state: 'expired' };
  return { state: 'pending', approverIds: [...approverIds], missingCount: rule.people - approverIds.size };
}

/**
 * Returns whether the request counts as the requester's approval in this round. It counts only for the plan that the
 * requester saw in the dialog, and only until a round is approved. After that, the requester must vote again.
 */
export function isRequestCountedAsVote(
  { rule, operation }: Pick<VotingContext, 'rule' | 'operation'>,
  round: ApprovalRound,
): boolean {
  const hasEarlierApproval = operation.rounds.some(
    (other) => other.round < round.round && other.decision?.outcome === 'approved',
  );
  if (operation.request.notCountedReason !== undefined || hasEarlierApproval) return false;
  return rule.requesterCounts && round.planHash === operation.rounds[0]?.planHash;
}

/** A vote from a button or a command, before `evaluateVote` accepts or rejects it. */
export interface VoteRequest {
  /** The voter's account: a Slack user, or an AWS principal on the command line. */
  readonly slackUser: string;
  readonly choice: VoteChoice;
  /** The round that the button belongs to. */
  readonly round: number;
  /** The nonce of Muster's confirmation dialog. Undefined if the vote did not come from that dialog. */
  readonly nonce: string | undefined;
  readonly step: StepId | undefined;
  readonly reason: string | undefined;
}

export type VoteEvaluation =
  | { readonly accepted: true; readonly identity: Identity }
  | { readonly accepted: false; readonly identity: Identity | undefined; readonly refusal: Refusal };

/** Accepts the vote, or rejects it with one of the predefined refusals. Pure. */
export function evaluateVote(ballot: VotingContext, request: VoteRequest, now: string): VoteEvaluation {
  const { config, operation } = ballot;
  const identity = findIdentity(config, request.slackUser);
  const rejectVote = (refusal: Refusal): VoteEvaluation => ({ accepted: false, identity, refusal });

  const voterResult = isStopChoice(request.choice)
    ? // The requester may always withdraw the request.
      checkRole(config, identity?.id === operation.request.requester ? 'listed' : 'approver', identity)
    : requireEligibleApprover(config, operation, identity, request.slackUser);
  if (!voterResult.ok) return rejectVote(voterResult.failure);

  const endedRefusal = checkNotEnded(operation);
  if (endedRefusal !== undefined) return rejectVote(endedRefusal);

  const refusal =
    request.choice === 'abort'
      ? (checkAbort(operation) ?? checkLateAborter(ballot, voterResult.value))
      : request.choice === 'retry' || request.choice === 'skip'
        ? checkPauseDecision(ballot, voterResult.value, request)
        : (checkRoundVote(ballot, voterResult.value, request, now) ??
          checkDecliner(ballot, voterResult.value, request));
  return refusal === undefined ? { accepted: true, identity: voterResult.value } : rejectVote(refusal);
}

function requireEligibleApprover(
  config: Config,
  operation: Operation,
  identity: Identity | undefined,
  slackUser: string,
): Result<Identity, Refusal> {
  if (identity && isEligibleVoter(config, operation, { identity: identity.id, slackUser })) return ok(identity);

  const approvers = formatPeopleNames(listEligibleApprovers(config, operation));
  if (identity === undefined) return err(refuse('not-listed', { approvers }));
  if (!identity.approver) return err(refuse('not-an-approver', { approvers }));
  const isOfOtherTeam = getApprovedApp(operation)?.approvers?.includes(identity.id) === false;
  const values = { application: operation.application, approvers, stop: formatAbortOffer(operation) };
  return err(refuse(isOfOtherTeam ? 'other-team' : 'approver-since', values));
}

/**
 * Returns whether the choice stops an operation. If Slack cannot confirm a user, Muster still accepts these choices,
 * but no approval. No Slack group restricts them.
 */
export const isStopChoice = (choice: VoteChoice): boolean => choice === 'decline' || choice === 'abort';

const checkNotEnded = ({ application, ended, id }: Operation): Refusal | undefined =>
  ended && refuse('operation-over', { operation: id, outcome: ended.outcome, application });

/** Returns why the operation can no longer be declined or aborted, or undefined if a person may still try. */
export const checkCanStop = (operation: Operation, choice: 'decline' | 'abort'): Refusal | undefined =>
  checkNotEnded(operation) ?? (choice === 'abort' ? checkAbort(operation) : undefined);

function checkAbort(operation: Operation): Refusal | undefined {
  if (operation.noReturn === undefined || isAbortOpen(operation)) return undefined;
  if (hasOnlyFailedCalls(operation))
    return refuse('call-unanswered', { operation: operation.id, advice: formatWayForward(operation) });

  const what = formatNoReturnCause(operation.noReturn);
  return refuse('past-no-return', { operation: operation.id, what, advice: formatWayForward(operation) });
}

/** Past the point of no return, only a current approver of the application may end a move. */
const checkLateAborter = ({ config, operation }: VotingContext, person: Identity): Refusal | undefined =>
  operation.noReturn && checkCanEndMove(config, operation, person.id);

/** A decline that stops Muster's tries ends the rescue, as an abort does. */
const checkDecliner = (ballot: VotingContext, person: Identity, { choice }: VoteRequest): Refusal | undefined =>
  choice === 'decline' && doesDeclineStopTries(ballot.operation) ? checkLateAborter(ballot, person) : undefined;

/** Returns a refusal unless the person is a current approver of the move's application. */
export function checkCanEndMove(config: Config, move: Operation, personId: string): Refusal | undefined {
  const approvers = listApprovers(config, move.application);
  if (approvers.some(({ id }) => id === personId)) return undefined;

  return refuse('would-end-move', { operation: move.id, approvers: formatPeopleNames(approvers) });
}

/** Returns the vote that ends a step's pause, or undefined if there is none yet. The first one counts. Pure. */
export function findPauseDecision(config: Config, operation: Operation, { step, pause }: StepState): Vote | undefined {
  if (pause === undefined) return undefined;
  return operation.rounds
    .flatMap((round) => round.votes)
    .find((vote) => {
      const { choice, at, pausedAt = at } = vote;
      const isForThisPause = vote.step === step && at >= pause.at && pausedAt >= pause.at;
      return isForThisPause && (choice === 'retry' || choice === 'skip') && isEligibleVoter(config, operation, vote);
    });
}

function checkPauseDecision(
  { config, rule, operation }: VotingContext,
  person: Identity,
  request: VoteRequest,
): Refusal | undefined {
  const stepState = request.step === undefined ? undefined : operation.steps.get(request.step);
  if (stepState?.status !== 'paused') return refuse('nothing-to-decide', { application: operation.application });

  const { skipNeedsSecondPerson } = getStepRules(stepState.step);
  const noSkipReason = findNoSkipReason(stepState);
  const [retry, stop] = [getRetryLabel(stepState), formatAbortOffer(operation)];
  if (request.choice === 'skip' && noSkipReason !== undefined)
    return refuse('skip-not-allowed', {
      step: getStepTitle(stepState.step, operation),
      why: noSkipReason,
      retry,
      stop,
    });

  // An approver who approved the promote alone may also retry alone, because Retry only repeats the approved call.
  const wasApprovedAlone = findSoloVote(findApprovedRound(operation)) !== undefined;
  const needsSecondPerson = request.choice === 'retry' ? !wasApprovedAlone : skipNeedsSecondPerson;
  if (needsSecondPerson && rule.people >= 2 && person.id === operation.request.requester) {
    return refuse('requester-not-alone', {
      choice: request.choice === 'retry' ? retry : 'Skip',
      stop,
      others: formatPeopleNames(
        listEligibleApprovers(config, operation).filter((identity) => identity.id !== person.id),
      ),
    });
  }

  // The nonce proves that the decision answers Muster's prompt for the current pause.
  if (stepState.pause === undefined || request.nonce !== stepState.pause.nonce)
    return refuse('decision-outdated', { step: getStepTitle(stepState.step, operation) });

  // Reject a second decision, which would have no effect. The step may stay paused for a minute after the first.
  const firstDecision = findPauseDecision(config, operation, stepState);
  if (firstDecision === undefined) return undefined;
  const decision = firstDecision.choice === 'skip' ? 'skipped' : 'retried';
  return refuse('already-decided', {
    decision,
    by: formatNamesById(config, [firstDecision.identity]),
    at: firstDecision.at,
  });
}

function checkRoundVote(
  ballot: VotingContext,
  identity: Identity,
  request: VoteRequest,
  now: string,
): Refusal | undefined {
  const { config, rule, operation } = ballot;
  const round = getCurrentRound(operation);
  if (round === undefined || request.round !== round.round) {
    const votedRound = operation.rounds.find((other) => other.round === request.round);
    return votedRound?.decision?.outcome === 'expired'
      ? refuse('request-renewed', { at: votedRound.deadline })
      : refuse('request-outdated');
  }

  // Each operation kind is started by the command of the same name (core/slack/commands.ts).
  const repeatCommand = getRepeatCommandParts(operation.plan);
  const quorum = evaluateQuorum(ballot, round, now);
  const decision = round.decision;
  if (decision?.outcome === 'not-needed') return refuse('request-not-needed', { application: operation.application });
  if (quorum.state === 'approved' || decision?.outcome === 'approved') {
    const by = quorum.state === 'approved' ? quorum.by : (decision?.by ?? []);
    const at = quorum.state === 'approved' ? quorum.at : (decision?.at ?? now);
    if (request.choice === 'decline') {
      const { application } = operation;
      return checkAbort(operation) ?? refuse('declined-too-late', { by: formatNamesById(config, by), at, application });
    }
    return refuse('already-decided', { decision: 'approved', by: formatNamesById(config, by), at });
  }
  if (quorum.state === 'declined' || quorum.state === 'aborted') {
    return refuse('already-decided', { decision: quorum.state, by: formatNamesById(config, quorum.by), at: now });
  }
  if (quorum.state === 'expired' || decision?.outcome === 'expired') {
    return refuse('request-expired', { at: round.deadline, ...repeatCommand });
  }

  if (request.choice === 'extend' && countExtensions(round) >= MAX_EXTENSIONS) {
    const minutes = String(MAX_EXTENSIONS * EXTENSION_MINUTES);
    return refuse('extended-enough', { minutes, at: round.deadline, ...repeatCommand });
  }
  if (!isApproval(request.choice)) return undefined;

  const others = formatRemainingApprovers(ballot, round);
  // The nonce proves that the approval answers Muster's prompt for the current round.
  const isNonceOutdated = request.nonce !== round.nonce;
  if (request.choice === 'approve-alone') {
    const soloAllowedAt = getSoloApprovalAllowedAt(rule, operation, round);
    // Solo approval is not allowed after preflight, because Muster no longer pages the approvers who could decline.
    if (soloAllowedAt === undefined || getDeclineEffect(operation) !== 'ends') return refuse('never-alone', { others });
    if (now < soloAllowedAt)
      return refuse('alone-too-early', {
        at: soloAllowedAt,
        others,
        application: operation.application,
      });
    if (haveAllPagesFailed([operation]))
      return refuse('alone-not-paged', { others, application: operation.application });
    return isNonceOutdated ? refuse('request-outdated') : undefined;
  }

  const earlierApproval = round.votes.find((vote) => vote.choice === 'approve' && vote.identity === identity.id);
  if (earlierApproval !== undefined) return refuse('already-voted', { at: earlierApproval.at, others });
  if (identity.id === operation.request.requester && (!rule.requesterCounts || isRequestCountedAsVote(ballot, round))) {
    const explanation = rule.requesterCounts
      ? 'Your request already counts as your approval'
      : 'Your approval does not count in this round, because you are the requester';
    return refuse('requester-does-not-count', { counted: explanation, others });
  }

  return isNonceOutdated ? refuse('request-outdated') : undefined;
}

/**
 * Returns the people who can still approve. They have not approved yet, and their request does not count as an
 * approval.
 */
export function listRemainingApprovers(ballot: VotingContext, round: ApprovalRound): readonly Identity[] {
  const { config, rule, operation } = ballot;
  const excludedIds = new Set(round.votes.filter((vote) => vote.choice === 'approve').map((vote) => vote.identity));
  if (!rule.requesterCounts || isRequestCountedAsVote(ballot, round)) excludedIds.add(operation.request.requester);
  return listEligibleApprovers(config, operation).filter((person) => !excludedIds.has(person.id));
}

export const formatRemainingApprovers = (ballot: VotingContext, round: ApprovalRound): string =>
  formatPeopleNames(listRemainingApprovers(ballot, round));

/**
 * Returns a refusal if the typed confirmation does not match the name of the move's or deletion's target. Typing the
 * name prevents a mix-up. The capitals and dashes that a phone keyboard substitutes are accepted.
 */
export function checkTypedConfirmation(input: string, { label, expectedText }: TypedConfirmation): Refusal | undefined {
  if (normalizeTypedName(input) === expectedText) return undefined;
  const shownInput = input.trim().slice(0, 60).replaceAll('`', "'");
  return refuse('typed-mismatch', {
    word: shownInput,
    what: label,
    name: expectedText,
    difference: describeNameMismatch(input, expectedText),
  });
}
