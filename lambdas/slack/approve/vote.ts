import type { Config } from '../../../core/base/config/schema.ts';
import { type Refusal, refuse } from '../../../core/base/refusals.ts';
import { foldAbort, usesAbortStream } from '../../../core/engine/abort.ts';
import {
  checkConfirmation,
  createBallot,
  evaluateQuorum,
  evaluateVote,
  isStopChoice,
} from '../../../core/engine/approvals.ts';
import { isApproval, isVoteTooLate } from '../../../core/engine/folds/rounds.ts';
import { type EventData, type LedgerRecord, toEvents, type VoteChoice } from '../../../core/engine/ledger.ts';
import { foldOperation, getCurrentRound, type Operation } from '../../../core/engine/operation.ts';
import { getOperationConfig } from '../../../core/engine/self-test.ts';
import { getRequiredConfirmation } from '../../../core/engine/solo-approval.ts';
import { needsReason } from '../../../core/plan/approval.ts';
import { getRepeatCommand } from '../../../core/plan/live-drill.ts';
import type { Plan } from '../../../core/plan/plan.ts';
import { wakeExecution } from '../../aws/executions.ts';
import { loadOperation } from '../../engine/ledger.ts';
import type { RequestContext } from '../context.ts';
import type { IncomingVote } from './incoming.ts';

/** Returns a refusal if Slack does not confirm the person who votes. */
export type VerifyVoter = (context: RequestContext, vote: IncomingVote) => Promise<Refusal | undefined>;

/** Returns a refusal if the approver left out a reason or a confirmation that the plan asks for. */
export function checkRequiredInputs(plan: Plan, { choice, typed, reason }: IncomingVote): Refusal | undefined {
  if (needsReason(plan) && !reason) return refuse('reason-missing');
  const requiredConfirmation = getRequiredConfirmation(choice, plan);
  return requiredConfirmation === undefined ? undefined : checkConfirmation(typed ?? '', requiredConfirmation);
}

/**
 * Judges a vote against the ledger and records it, also if it is refused. No other function may write votes. Returns why
 * the vote does not count, or undefined if it does.
 */
export async function recordVote(
  context: RequestContext,
  incoming: IncomingVote,
  verifyVoter: VerifyVoter,
): Promise<Refusal | undefined> {
  if (incoming.reason === '') return refuse('reason-missing');
  const loaded = await loadOperation(context.ledger, incoming.operation);
  if (loaded === undefined) return refuse('unknown-operation', { word: incoming.operation.slice(0, 60) });
  const votedRound = loaded.rounds.find((round) => round.round === incoming.round);
  const missingInput =
    isApproval(incoming.choice) && votedRound !== undefined
      ? checkRequiredInputs(votedRound.plan, incoming)
      : undefined;
  if (missingInput !== undefined) return missingInput;
  let verification: Promise<Refusal | undefined> | undefined;
  const verifyOnce = (): Promise<Refusal | undefined> => (verification ??= verifyVoter(context, incoming));
  // The lookup may take seconds, in which the request may be decided or expire. So the vote is judged again before it
  // is written.
  await evaluateIncomingVote(context.config, loaded, incoming, verifyOnce);
  const abort = usesAbortStream(incoming.choice) ? await recordAbort(context, incoming, verifyOnce) : undefined;
  let refusal: Refusal | undefined;
  const { records } = await context.ledger.append(context.ledger.vote(incoming.operation), async (votes) => {
    refusal = undefined;
    const earlierVote = findEarlierVote(votes, incoming);
    // Only an accepted vote is final. Muster judges a refused one again, because Slack or the person may have fixed the
    // cause.
    if (earlierVote?.accepted === true) return undefined;
    const [events, aborts] = await Promise.all([
      context.ledger.read(context.ledger.op(incoming.operation)),
      context.ledger.read(context.ledger.abort(incoming.operation)),
    ]);
    const operation = foldOperation(incoming.operation, toEvents(events), toEvents(votes), toEvents(aborts));
    if (operation === undefined) return undefined;
    const verdict = abort ?? (await evaluateIncomingVote(context.config, operation, incoming, verifyOnce));
    refusal = verdict.refusal;
    if (refusal !== undefined && isRefusalRecorded(votes, incoming, refusal)) return undefined;
    return {
      type: 'vote',
      by: verdict.identity ?? incoming.slackUser,
      data: {
        round: incoming.round,
        planHash: operation.rounds.find((r) => r.round === incoming.round)?.planHash ?? operation.planHash,
        identity: verdict.identity,
        slackUser: incoming.slackUser,
        choice: incoming.choice,
        ...getPauseReference(operation, incoming),
        ...(incoming.reason === undefined ? {} : { reason: incoming.reason }),
        ...(incoming.groupHash === undefined ? {} : { groupHash: incoming.groupHash }),
        accepted: verdict.refusal === undefined,
        ...(verdict.refusal === undefined ? {} : { refusal: verdict.refusal.code }),
        click: incoming.click,
      },
    };
  });
  return refusal ?? finalizeVote(context, incoming, records);
}

/**
 * Returns the step and the pause that the vote is about. Another pause may have begun by the time the vote is in its
 * stream.
 */
function getPauseReference({ steps }: Operation, { step }: IncomingVote): Pick<EventData['vote'], 'step' | 'pausedAt'> {
  if (step === undefined) return {};
  const { pause } = steps.get(step) ?? {};
  return { step, ...(pause === undefined ? {} : { pausedAt: pause.at }) };
}

/**
 * Returns the result of an earlier delivery of the same click. Slack and Lambda may deliver it twice, and a person may
 * submit a dialog again.
 */
function findEarlierVote(votes: readonly LedgerRecord[], incoming: IncomingVote): EventData['vote'] | undefined {
  const voteData = votes.flatMap(({ event }) => (event.type === 'vote' ? [event.data] : []));
  return voteData.findLast((vote) => isSameClick(vote, incoming));
}

const isSameClick = (vote: EventData['vote'], { click, slackUser }: IncomingVote): boolean =>
  vote.click === click && vote.slackUser === slackUser;

/**
 * Aborts and points of no return are appended to one stream, and the first one wins. The vote event is only a record.
 */
async function recordAbort(
  context: RequestContext,
  incoming: IncomingVote,
  verifyVoter: () => Promise<Refusal | undefined>,
): Promise<VoteVerdict | undefined> {
  let verdict: VoteVerdict | undefined;
  await context.ledger.append(context.ledger.abort(incoming.operation), async (records) => {
    const operation = await loadOperation(context.ledger, incoming.operation);
    if (operation === undefined) return undefined;
    const { abort, isOver } = foldAbort(toEvents(records));
    verdict = await evaluateIncomingVote(context.config, operation, incoming, verifyVoter);
    const { identity, refusal } = verdict;
    if (refusal === undefined && isOver) {
      const { id, application } = operation;
      verdict = { identity, refusal: refuse('operation-over', { operation: id, outcome: 'ended', application }) };
      return undefined;
    }
    // If an abort is repeated, by the same person or another, the first one stands and the second is accepted too.
    if (refusal !== undefined || identity === null || abort !== undefined) return undefined;
    const { slackUser, reason, click } = incoming;
    const data = { identity, slackUser, click, ...(reason === undefined ? {} : { reason }) };
    return { type: 'abort-accepted', by: identity, data };
  });
  return verdict;
}

interface VoteVerdict {
  readonly identity: string | null;
  readonly refusal: Refusal | undefined;
}

/**
 * Returns whether the ledger already has the same refusal of the same vote by the same account. Muster repeats the
 * answer, but records it only once.
 */
const isRefusalRecorded = (votes: readonly LedgerRecord[], incoming: IncomingVote, refusal: Refusal): boolean =>
  votes.some(
    ({ event }) =>
      event.type === 'vote' &&
      event.data.slackUser === incoming.slackUser &&
      event.data.choice === incoming.choice &&
      event.data.round === incoming.round &&
      event.data.step === incoming.step &&
      event.data.refusal === refusal.code,
  );

/**
 * Checks Muster's own rules first and asks Slack only after that. So a vote that cannot count costs no lookup, and a
 * stop needs none.
 */
async function evaluateIncomingVote(
  config: Config,
  operation: Operation,
  incoming: IncomingVote,
  verifyVoter: () => Promise<Refusal | undefined>,
): Promise<VoteVerdict> {
  const rules = getOperationConfig(config, operation.id);
  const verdict = evaluateVote(createBallot(rules, operation), incoming, new Date().toISOString());
  const identity = verdict.identity?.id ?? null;
  if (!verdict.accepted) return { identity, refusal: verdict.refusal };
  return { identity, refusal: isStopChoice(incoming.choice) ? undefined : await verifyVoter() };
}

/** All other choices are about a step or the whole operation. */
const ROUND_CHOICES: readonly VoteChoice[] = ['approve', 'approve-alone', 'decline', 'extend'];

/**
 * Wakes the state machine if the vote decided the round. If this function dies here, the state checks by itself within
 * 30 s. Returns why a vote does not count if it was accepted in time but written after the deadline.
 */
async function finalizeVote(
  context: RequestContext,
  incoming: IncomingVote,
  votes: readonly LedgerRecord[],
): Promise<Refusal | undefined> {
  const operation = await loadOperation(context.ledger, incoming.operation);
  if (operation === undefined) return undefined;
  const rules = getOperationConfig(context.config, operation.id);
  const now = new Date().toISOString();
  const round = getCurrentRound(operation);
  if (round?.token !== undefined && evaluateQuorum(createBallot(rules, operation), round, now).state !== 'pending') {
    await wakeExecution(context.environment, round.token);
  }
  const votedRound = operation.rounds.find((approvalRound) => approvalRound.round === incoming.round);
  const voteRecord = votes.findLast(
    ({ event }) => event.type === 'vote' && event.data.accepted && isSameClick(event.data, incoming),
  );
  if (voteRecord === undefined || votedRound === undefined || !ROUND_CHOICES.includes(incoming.choice))
    return undefined;
  // The round may have been closed while the vote was being written.
  if (votedRound.decision?.outcome === 'not-needed')
    return refuse('request-not-needed', { application: operation.application });
  const isLate =
    isVoteTooLate(incoming.choice, voteRecord.event.at, votedRound) || votedRound.decision?.outcome === 'expired';
  if (!isLate) return undefined;
  return refuse('request-expired', { at: votedRound.deadline, ...getRepeatCommand(operation.plan) });
}
