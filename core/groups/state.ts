import { findPauseDecision } from '../approvals/pause-decision.ts';
import { findOpenApproval, getPhase, isAwaitingDecision } from '../approvals/phase.ts';
import type { Config } from '../base/config/schema.ts';
import { groupBy } from '../base/group-by.ts';
import { isWriterMove } from '../data/kinds.ts';
import type { OperationOutcome } from '../events/events.ts';
import { hasReachedGoal } from '../operation/goal-state.ts';
import {
  hasTargetServedUsers,
  isAwaitingWave,
  isGroupRound,
  isPausedForWave,
  needsGroupApproval,
} from '../operation/groups/groups.ts';
import { findPartnerWait } from '../operation/groups/partner-wait.ts';
import { findWaveStage } from '../operation/groups/wave-stages.ts';
import { getCurrentRound, type Operation } from '../operation/operation.ts';
import { findPendingAbort } from '../operation/stall.ts';
import { isWriterBackInOldRegion } from '../operation/writer-reversal.ts';
import { listNextActions, type NextAction } from '../slack/messages/next-action.ts';
import { isWaitingForWave } from '../steps/preflight/wave-wait.ts';
import { listFailedPages } from '../steps/verify/failed-smoke-tests.ts';
import { listStoppedServices } from '../steps/verify/stopped-functions.ts';
import { formatList } from '../wording/block-kit.ts';
import { formatSharing } from '../wording/partners.ts';
import { listMoves } from './own-moves.ts';
import type { GroupView } from './view.ts';

/** Returns the members that people are asked to approve now. */
export const listMembersAwaitingApproval = (
  members: readonly Operation[],
  config: Config,
  now: string,
): readonly Operation[] =>
  members.filter(
    (member) =>
      isGroupRound(member, getCurrentRound(member)) && findOpenApproval(getPhase(member, config, now)) !== undefined,
  );

/**
 * Returns the members whose question the group's message shows. If a wave is asked about both of its stages, that is
 * the move.
 */
export function listMembersOfShownQuestion(asking: readonly Operation[]): readonly Operation[] {
  const askingToMove = asking.filter((member) => findWaveStage(member) === 'move');
  return askingToMove.length > 0 ? askingToMove : asking;
}

export const listMembersPausedForWave = (members: readonly Operation[], config: Config): readonly Operation[] =>
  members.filter((member) => {
    const preflight = member.steps.get('preflight');
    return (
      preflight &&
      isPausedForWave(member) &&
      !(member.ended ?? member.abort ?? findPauseDecision(config, member, preflight))
    );
  });

/**
 * Returns `succeeded` if all members succeeded, otherwise the first other outcome. Undefined while any member runs. The
 * group does not wait for an own move, but counts it once it has ended.
 */
export const findGroupOutcome = (view: GroupView): OperationOutcome | undefined =>
  findOutcome(listMoves(view)) ?? findOutcome(view.members);

function findOutcome(members: readonly Operation[]): OperationOutcome | undefined {
  const outcomes = members.map(({ ended, request }) => ended?.outcome ?? (request.requestedAt ? undefined : 'refused'));
  return outcomes.includes(undefined)
    ? undefined
    : (outcomes.find((outcome) => outcome !== 'succeeded') ?? 'succeeded');
}

/** Returns whether a member has moved its writer and its users, however it ended afterwards. */
export function hasMemberMoved(member: Operation): boolean {
  if (member.ended?.outcome === 'succeeded') return true;
  const hasWriterMoved =
    !isWriterMove(member.plan) || (hasReachedGoal(member, 'promote-database') && !isWriterBackInOldRegion(member));
  return hasWriterMoved && hasReachedGoal(member, 'switch-traffic') && member.abort === undefined;
}

const STATE_TEXT_BY_NEXT_ACTION: Readonly<Record<NextAction['kind'], string>> = {
  'new-address': 'Moving, with a new database address',
  'growing-loss': 'Moving, with a growing loss',
  'no-credentials': 'Not observed, without credentials',
};

export function formatMemberState(member: Operation, config: Config, now: string): string {
  if (member.request.requestedAt === undefined) return 'Not started';
  const phase = getPhase(member, config, now);
  if (phase.phase === 'ended' && phase.ended.outcome !== 'succeeded') return phase.ended.outcome.toUpperCase();
  if (phase.phase === 'aborting' || findPendingAbort(member)) return 'Aborting';
  if (phase.phase === 'decided' && phase.outcome !== 'approved')
    return phase.willAskAgain ? 'Waiting for people' : phase.outcome.toUpperCase();
  if (isAwaitingDecision(phase)) return 'Waiting for people';
  if (listFailedPages(member).length > 0) return 'Moved, but a smoke test FAILED';
  if (hasReachedGoal(member, 'verify') && listStoppedServices(member).length > 0)
    return 'Moved, but functions are STOPPED';
  const isServed = hasTargetServedUsers(member) || member.steps.get('verify')?.outcome === 'done';
  if (isServed && hasReachedGoal(member, 'verify')) return 'Moved and verified';
  if (phase.phase === 'ended') return 'Moved, NOT verified';
  const [nextAction] = listNextActions(member);
  if (nextAction !== undefined) return STATE_TEXT_BY_NEXT_ACTION[nextAction.kind];
  const wait = findPartnerWait(member);
  if (wait !== undefined) return `Waiting for ${wait.partner}, which ${formatSharing(wait)}`;
  if (findWaveStage(member) !== undefined && needsGroupApproval(member)) return 'Waiting for people';
  if (findWaveStage(member) === 'prepare')
    return isWaitingForWave(member) ? 'Waiting for the rest of the wave' : `Preparing ${member.plan.to}`;
  return isAwaitingWave(member) ? 'Waiting for an earlier wave' : 'Moving';
}

/** Returns the state of one of `listMoves`. An own move gets no detail while it runs, because only its end redraws the group. */
export function formatMoveState(move: Operation, { ownMoves = [], config, now }: GroupView): string {
  if (!ownMoves.includes(move)) return formatMemberState(move, config, now);
  return `${move.ended === undefined ? 'Under way' : formatMemberState(move, config, now)} in its own request`;
}

/** Returns a line for each state, with its count and its first applications. */
export const formatMemberStateLines = (view: GroupView): readonly string[] =>
  [...groupBy(listMoves(view), (move) => formatMoveState(move, view))].map(([state, membersInState]) => {
    const names = membersInState.map(({ application }) => application);
    return `• *${state}: ${membersInState.length}* (${formatList(names, 3)})`;
  });
