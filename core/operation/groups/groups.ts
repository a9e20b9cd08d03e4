import { getMoveRules } from '../../data/kinds.ts';
import { getCommandTarget, isWaveRequest } from '../../events/group-request.ts';
import { isMoveFromHome, type Plan } from '../../plan/plan.ts';
import { findLastEntranceCheck, isRescueMove } from '../entrances.ts';
import type { ApprovalRound } from '../folds/rounds.ts';
import { getCurrentRound, type Operation } from '../operation.ts';
import { findWaveStage } from './wave-stages.ts';

/** Returns the applications that must serve users before this operation moves its own. */
export function listEarlierWaveApplications({ id, request: { group } }: Operation): readonly string[] {
  const { members = [], leftOut = [] } = group ?? {};
  const ownWave = members.find(({ operation }) => operation === id)?.wave ?? 1;
  return [...members, ...leftOut.filter(({ isAwaited }) => isAwaited)]
    .filter(({ wave }) => wave < ownWave)
    .map(({ application }) => application);
}

/** Returns the operation's place in its group. A dialog's metadata has no room for the names of all members. */
export const getMemberIndex = ({ id, request: { group } }: Operation): number =>
  group?.members.findIndex(({ operation }) => operation === id) ?? -1;

export const isAwaitingWave = (operation: Operation): boolean =>
  operation.request.isWaveReleased !== true && listEarlierWaveApplications(operation).length > 0;

export const isPausedForWave = (operation: Operation): boolean =>
  isAwaitingWave(operation) && operation.steps.get('preflight')?.pause?.cause === 'wave';

/** Returns whether the promote's target was seen to serve users. In an outage, the main entrance is enough. */
export const hasTargetServedUsers = (operation: Operation): boolean =>
  isMoveFromHome(operation.plan) &&
  (operation.steps.get('verify')?.outcome === 'done' ||
    (findLastEntranceCheck(operation)?.main != null && isRescueMove(operation)));

/**
 * Returns whether the plan must be approved separately from its group: a detach that changes the database's endpoint,
 * which people must then reconfigure. A promoted read replica keeps its endpoint.
 */
export const needsOwnDecision = (plan: Plan): boolean =>
  plan.database.method === 'detach' && getMoveRules(plan).changesEndpoint;

/**
 * Returns whether one vote answers this round for the whole group. In a promote, that holds for the first round, a
 * renewal, and a repeat of either. A changed plan, or a plan that `needsOwnDecision`, is approved for each application
 * separately. In a wave, it holds for the two stages.
 */
export function isGroupRound(operation: Operation, round: ApprovalRound | undefined): boolean {
  if (operation.request.group === undefined || round === undefined) return false;
  if (needsOwnDecision(round.plan)) return false;
  if (isWaveRequest(operation.request.group)) return findWaveStage(operation, round) !== undefined;

  const previousRound = operation.rounds.find((other) => other.round === round.round - 1);
  return round.askedBy === 'step:read-approval'
    ? isGroupRound(operation, previousRound)
    : round.round === 1 || round.isRenewal;
}

/** Returns whether the operation needs the group's approval. An expired round counts, because it is asked again. */
export function needsGroupApproval(operation: Operation): boolean {
  const round = getCurrentRound(operation);
  const isUndecidedOrExpired = (round?.decision?.outcome ?? 'expired') === 'expired';
  return (
    isUndecidedOrExpired &&
    operation.ended === undefined &&
    operation.abort === undefined &&
    isGroupRound(operation, round)
  );
}

/** Returns what people type after `approve` to answer this operation together with its group, if they can. */
export const findGroupApprovalTarget = (operation: Operation): string | undefined =>
  operation.request.group && needsGroupApproval(operation) ? getCommandTarget(operation.request.group) : undefined;
