import { canonicalJson } from '../../../core/base/canonical.ts';
import { formatRefusal, type Refusal, refuse } from '../../../core/base/refusals.ts';
import { err, ok, type Result } from '../../../core/base/result.ts';
import { formatCount } from '../../../core/base/units.ts';
import { findGroupName, listGroupEntries } from '../../../core/config/groups.ts';
import { createBallot, evaluateVote } from '../../../core/engine/approvals.ts';
import { formatList, type ModalView } from '../../../core/engine/format/block-kit.ts';
import { isAskingWithGroup, isGroupRound } from '../../../core/engine/groups.ts';
import { getCurrentRound, type Operation } from '../../../core/engine/operation.ts';
import { renderGroupConfirmation } from '../../../core/features/groups/group-modals.ts';
import { listHeldMembers } from '../../../core/features/groups/state.ts';
import { leavesHome } from '../../../core/plan/plan.ts';
import { isConfirmedChoice, isStepChoice } from '../../../core/slack/inbound.ts';
import { renderRefusalModal } from '../../../core/slack/messages/view.ts';
import { formatVoteReceipt, VOTE_LABELS } from '../../../core/slack/messages/vote-receipt.ts';
import { digest } from '../../base/digest.ts';
import { loadNewestOperations } from '../../engine/groups.ts';
import type { ButtonPress } from '../../slack/approve/confirmation.ts';
import type { IncomingVote } from '../../slack/approve/incoming.ts';
import { checkRequiredInputs, recordVote, type VerifyVoter } from '../../slack/approve/vote.ts';
import { checkAccountWithSlack, checkApproverGroup, type RequestContext } from '../../slack/context.ts';
import { finishAll } from './in-turn.ts';
import { loadGroupView } from './queries.ts';

/** A member's question, as a vote on its group answers it. */
interface Question {
  readonly member: Operation;
  readonly round: number;
  readonly nonce: string | undefined;
}

/**
 * Returns what binds a vote to the members' rounds: the group's hash over each name and plan hash, and a nonce made of
 * theirs. Rounds never change, so both hold while some members go on. Round 0 is no part of the vote.
 */
function proveRounds(members: readonly Operation[], rounds: readonly number[], choice: string) {
  const shown = members.flatMap((member, index) => {
    const round = member.rounds.find((candidate) => candidate.round === rounds[index]);
    const nonce = isStepChoice(choice) ? member.steps.get('preflight')?.pause?.nonce : round?.nonce;
    return round === undefined ? [] : [{ member, round: round.round, nonce, planHash: round.planHash }];
  });
  const hash = digest(canonicalJson(shown.map(({ member, planHash }) => [member.application, planHash])));
  return { shown, hash, nonce: digest(canonicalJson([hash, shown.map(({ nonce = '' }) => nonce)])).slice(0, 36) };
}

const getStep = (choice: string) => (isStepChoice(choice) ? ('preflight' as const) : undefined);

/** Returns the confirmation of Approve, Retry or Skip for all members on which this person's vote would count. */
export async function renderGroupVoteModal(context: RequestContext, press: ButtonPress): Promise<ModalView> {
  const choice = press.actionId;
  if (!isConfirmedChoice(choice)) return renderRefusalModal(refuse('button-unknown'));
  const target = press.ids?.operation ?? '';
  const view = await loadGroupView(context, target);
  const reject = (refusal: Refusal): ModalView => renderRefusalModal(refusal);
  if (view === undefined) return reject(refuse('nothing-running', { application: target }));
  const { members, config, now } = view;
  const open = isStepChoice(choice) ? listHeldMembers(members, config) : members.filter(isAskingWithGroup);
  const listRounds = (chosen: readonly Operation[]): readonly number[] =>
    members.map((member) => (chosen.includes(member) ? member.rounds.length : 0));
  const candidates = isStepChoice(choice) ? open : members;
  const verdicts = proveRounds(members, listRounds(candidates), choice).shown.map((question) => {
    const vote = { ...question, slackUser: press.user, choice, step: getStep(choice), reason: undefined };
    return { member: question.member, ...evaluateVote(createBallot(config, question.member), vote, now) };
  });
  const counted = verdicts.filter(({ member, accepted }) => accepted && open.includes(member));
  if (counted.length === 0) {
    const verdict = verdicts.find(({ member }) => open.includes(member)) ?? verdicts[0];
    return reject(verdict?.accepted === false ? verdict.refusal : refuseNoQuestion(view.group.name));
  }
  const unverified =
    (await checkAccountWithSlack(context, press.user)) ?? (await checkApproverGroup(context, press.user));
  if (unverified !== undefined) return reject(unverified);
  // The vote covers exactly the members that the dialog shows.
  const listed = counted.map(({ member }) => member);
  const rounds = listRounds(listed);
  const { hash, nonce } = proveRounds(members, rounds, choice);
  return renderGroupConfirmation({ ...view, members: listed }, choice, { hash, nonce, rounds });
}

const refuseNoQuestion = (group: string): Refusal => refuse('group-asks-nothing', { group });

interface MemberResult {
  readonly application: string;
  /** Undefined if the vote counts. */
  readonly refusal: Refusal | undefined;
}

/** Returns why a vote does not count for a member that has stopped asking, unless this person's vote is already there. */
function explainClosed({ config }: RequestContext, incoming: IncomingVote, question: Question): MemberResult {
  const { member, round, nonce } = question;
  const { application } = member;
  const hasVoted = member.rounds[round - 1]?.votes.some(
    ({ slackUser, choice }) => slackUser === incoming.slackUser && choice === incoming.choice,
  );
  if (hasVoted) return { application, refusal: undefined };
  const verdict = evaluateVote(createBallot(config, member), { ...incoming, round, nonce }, new Date().toISOString());
  return { application, refusal: verdict.accepted ? refuse('request-outdated') : verdict.refusal };
}

/** Returns a line for each reason, with the members that it holds for. */
function formatRefused(label: string, results: readonly MemberResult[]): readonly string[] {
  const refused = results.flatMap(({ application, refusal }) =>
    refusal === undefined ? [] : [{ application, why: formatRefusal(refusal) }],
  );
  return [...new Set(refused.map(({ why }) => why))].map((why) => {
    const names = refused.filter((entry) => entry.why === why).map(({ application }) => application);
    return `Your ${label} did not count for ${formatList(names, 30)}. ${why}`;
  });
}

/**
 * Records one ordinary vote for each operation that a vote on a group is about. Returns the answer for the person, or
 * why the vote counts nowhere. A repetition adds the votes that are missing.
 */
export async function recordGroupVote(
  context: RequestContext,
  incoming: IncomingVote,
  verifyVoter: VerifyVoter,
): Promise<Result<{ readonly receipt: string; readonly isPartial: boolean }, Refusal>> {
  const { choice, operation: target } = incoming;
  const name = findGroupName(context.config, target) ?? target;
  const selected = await selectQuestions(context, incoming, name);
  if (!selected.ok) return selected;
  const { questions, closed = [], hash, members } = selected.value;
  let verification: ReturnType<VerifyVoter> | undefined;
  const verifyOnce: VerifyVoter = (...voter) => (verification ??= verifyVoter(...voter));
  const recorded = await finishAll(questions, async ({ member, round, nonce }) => {
    const vote = { ...incoming, operation: member.id, round, nonce, step: getStep(choice), groupHash: hash };
    return { application: member.application, refusal: await recordVote(context, vote, verifyOnce) };
  });
  const results = [...recorded, ...closed.map((question) => explainClosed(context, incoming, question))];
  const listNames = (code: string | undefined): readonly string[] =>
    results.filter(({ refusal }) => refusal?.code === code).map(({ application }) => application);
  const [counted, late] = [listNames(undefined), listNames('past-no-return')];
  const refusals = results.flatMap(({ refusal }) => (refusal && refusal.code !== 'past-no-return' ? [refusal] : []));
  if (counted.length === 0) {
    return err(refusals[0] ?? refuse('group-past-no-return', { group: name, applications: late.join(', ') }));
  }
  if (choice === 'decline') {
    const others = members.filter(
      ({ application, request, ended }) => request.requestedAt && !ended && !counted.includes(application),
    );
    const names = others.map(({ application }) => application);
    const rest = ` It does not stop ${formatList(names, 30)}. \`/dr abort ${name}\` stops what is before its point of no return.`;
    return ok({
      receipt: `${formatVoteReceipt(incoming)}${names.length === 0 ? '' : rest}`,
      isPartial: names.length > 0,
    });
  }
  if (choice !== 'abort') {
    const refused = formatRefused(VOTE_LABELS[choice], results);
    if (refused.length === 0) return ok({ receipt: formatVoteReceipt(incoming), isPartial: false });
    const rest = `It counts for ${formatList(counted, 30)}. \`/dr watch ${target}\` shows what follows.`;
    return ok({ receipt: [...refused, rest].join('\n'), isPartial: true });
  }
  const receipt = [
    `Muster is aborting ${formatCount(counted.length, 'operation')} of the group ${name}: ${formatList(counted, 30)}.`,
    ...(late.length === 0 ? [] : [`Past the point of no return, so they go on: ${late.join(', ')}.`]),
    ...refusals.map(({ sentence }) => sentence),
  ];
  return ok({ receipt: receipt.join('\n'), isPartial: counted.length < results.length });
}

interface Selection {
  readonly members: readonly Operation[];
  readonly questions: readonly Question[];
  /** The dialog showed them, but they have stopped asking since. They get no vote. */
  readonly closed?: readonly Question[];
  readonly hash?: string;
}

async function selectQuestions(
  context: RequestContext,
  incoming: IncomingVote,
  name: string,
): Promise<Result<Selection, Refusal>> {
  const { choice, operation: target, rounds = [] } = incoming;
  const toQuestion = (member: Operation): Question => ({ member, round: member.rounds.length, nonce: undefined });
  const members =
    choice === 'abort' && target === name
      ? await loadPromotes(context, name)
      : (await loadGroupView(context, target))?.members;
  if (!members?.some(({ request }) => request.requestedAt))
    return err(refuse('nothing-running', { application: name }));
  if (!isConfirmedChoice(choice)) {
    const running = members.filter(({ request, ended }) => request.requestedAt !== undefined && ended === undefined);
    const open = choice === 'abort' ? running : running.filter(isAskingWithGroup);
    if (running.length === 0) return err(refuse('nothing-running', { application: name }));
    return open.length === 0 ? err(refuseNoQuestion(name)) : ok({ members, questions: open.map(toQuestion) });
  }
  const { shown, hash, nonce } = proveRounds(members, rounds, choice);
  if (shown.length === 0 || nonce !== incoming.nonce) return err(refuse('request-outdated'));
  if (isStepChoice(choice)) return ok({ members, questions: shown, hash });
  const asked = shown.filter(({ member, round }) => isGroupRound(member, member.rounds[round - 1]));
  const open = asked.filter(
    ({ member, round }) => getCurrentRound(member)?.round === round && isAskingWithGroup(member),
  );
  // A wrong region must not approve the plans that ask for none.
  const plans = open.flatMap(({ member }) => getCurrentRound(member)?.plan ?? []);
  const missing = plans.map((plan) => checkRequiredInputs(plan, incoming)).find(Boolean);
  if (missing !== undefined) return err(missing);
  if (asked.length === 0) return err(refuseNoQuestion(name));
  // If nothing is open any more, one member says why.
  const questions = open.length > 0 ? open : asked.slice(0, 1);
  return ok({ members, questions, closed: shown.filter((question) => !questions.includes(question)), hash });
}

/** An abort by the group's name also stops a promote that was requested for one of its applications alone. */
async function loadPromotes({ config, ledger }: RequestContext, name: string): Promise<readonly Operation[]> {
  const names = listGroupEntries(config, name).map(({ application }) => application);
  return (await loadNewestOperations(ledger, names)).filter(({ plan }) => leavesHome(plan));
}
