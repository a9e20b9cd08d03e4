import { getPhase } from '../approvals/phase.ts';
import type { Config } from '../base/config/schema.ts';
import { KIND_TRAITS, type OperationKind } from '../base/kinds.ts';
import { assertNever } from '../base/refusals.ts';
import { isWaveRequest } from '../events/group-request.ts';
import { findOpenVetoWindow, isArmedRequest } from '../operation/armed.ts';
import { isAwaitingWave, isGroupRound } from '../operation/groups/groups.ts';
import { findPartnerWait, findSeparation } from '../operation/groups/partner-wait.ts';
import { hasOpenedKeptDatabase } from '../operation/intent.ts';
import { findApprovedRound, getCurrentRound, type Operation } from '../operation/operation.ts';
import { hasSetRotation } from '../operation/rotation.ts';
import { isMove } from '../plan/plan.ts';
import { formatPersonName } from '../slack/messages/state.ts';
import { hasEndedForReturnedHome } from '../steps/preflight/silence.ts';
import { formatSeparation, formatSharing } from '../wording/partners.ts';
import { formatSlackTime, getElapsed_s } from '../wording/text.ts';

/**
 * The progress of an operation, as shown in the alert that led to it. It is coarse, because each change edits the Slack
 * message.
 */
export interface MoveProgress {
  /**
   * `dropped` means that the operation ended without success, so the alert shows its advice again. `disputed` means that
   * it left both databases open.
   */
  readonly stage: 'requested' | 'running' | 'waiting' | 'ended' | 'dropped' | 'disputed';
  /** The progress as a sentence. It does not name its application, so that the members of a group can share it. */
  readonly sentence: string;
  readonly needsApproval?: boolean;
  /** True if a put-back is open or has made its change, so that the alert must not advise one. */
  readonly isPuttingBack?: true;
  readonly kind: OperationKind;
  readonly to: string;
  /** The group's name, if the approval is requested for a whole group. */
  readonly group?: string | undefined;
  /** The link to the operation's Slack message. */
  readonly url?: string | undefined;
}

export const isUnderway = (progress: MoveProgress | undefined): boolean =>
  progress !== undefined && progress.stage !== 'dropped';

/**
 * Returns whether the move's progress replaces the alert's statement about users. The watch posts nothing during a
 * move, so that statement may be out of date.
 */
export const hasMoveTakenOver = (progress: MoveProgress | undefined): boolean =>
  isUnderway(progress) && progress?.stage !== 'requested';

export const formatProgress = ({ sentence, url }: MoveProgress): string =>
  url === undefined ? sentence : `${sentence} <${url}|Open its message>.`;

/** Returns undefined if the operation moves no users, or has not asked people yet. Pure. */
export function describeProgress(operation: Operation, config: Config, now: string): MoveProgress | undefined {
  const { plan, request } = operation;
  if (KIND_TRAITS[plan.kind].movesTo === null && plan.rotation === undefined) return undefined;
  const state = describeState(operation, config, now);
  // An alert's group button requests or approves a promote, so a wave's failback does not count.
  const isGroupPromote = isGroupRound(operation, getCurrentRound(operation)) && !isWaveRequest(request.group);
  const group = isGroupPromote ? request.group?.name : undefined;
  const isPuttingBack = plan.rotation?.isOut === false && (operation.ended === undefined || hasSetRotation(operation));
  if (state === undefined) return undefined;
  const separation = findSeparation(operation);
  const sentence = separation === undefined ? state.sentence : `${state.sentence} ${formatSeparation(separation)}.`;
  return { ...state, sentence, kind: plan.kind, to: plan.to, group, ...(isPuttingBack && { isPuttingBack }) };
}

/** The time that the watch gets to confirm home's recovery. If users still fail then, the alert advises a move again. */
const RECOVERY_CONFIRMED_WITHIN_S = 180;

const END_TEXTS = {
  declined: 'was declined',
  expired: 'was not approved in time',
  refused: 'was refused',
  aborted: 'was aborted',
  failed: 'has failed',
} as const;

type MoveState = Pick<MoveProgress, 'stage' | 'sentence' | 'needsApproval'>;

const formatMoveName = ({ plan }: Operation): string =>
  isMove(plan) ? `move to ${plan.to}` : `${plan.kind} of ${plan.rotation?.region}`;

function describeState(operation: Operation, config: Config, now: string): MoveState | undefined {
  const move = formatMoveName(operation);
  const phase = getPhase(operation, config, now);
  const stage = findApprovedRound(operation) === undefined ? 'requested' : 'waiting';

  switch (phase.phase) {
    case 'starting':
      return undefined;
    case 'asking':
      if (stage === 'requested') return { stage, sentence: formatRequest(operation, config), needsApproval: true };
      return { stage, sentence: `*The ${move} needs another approval.*`, needsApproval: true };
    case 'decided':
      if (phase.willAskAgain) return { stage, sentence: `*Muster asks again to approve the ${move}.*` };
      if (phase.outcome !== 'approved') return { stage, sentence: `*The ${move} ${END_TEXTS[phase.outcome]}.*` };
      return { stage: 'running', sentence: formatRunning(operation) };
    case 'running':
      return { stage: 'running', sentence: formatRunning(operation) };
    case 'paused':
      if (phase.isExpected) return { stage: 'running', sentence: formatRunning(operation) };
      return { stage, sentence: `*The ${move} is paused, and needs a decision.*` };
    case 'aborting':
      return { stage, sentence: `*Muster is aborting the ${move}.*` };
    case 'ended':
      return describeEnd(operation, phase.ended, now);
    default:
      return assertNever(phase);
  }
}

function formatRequest(operation: Operation, config: Config): string {
  const requester = isArmedRequest(operation) ? 'Muster' : formatPersonName(config, operation.request.requester);
  const vetoWindow = findOpenVetoWindow(operation);
  const vetoText = vetoWindow ? ` It starts at ${formatSlackTime(vetoWindow.endsAt)} unless a person declines.` : '';
  return `*${requester} has requested the ${formatMoveName(operation)}.*${vetoText}`;
}

function formatRunning(operation: Operation): string {
  const move = formatMoveName(operation);
  const wait = findPartnerWait(operation);
  if (wait !== undefined) return `*The ${move} waits for ${wait.partner}, which ${formatSharing(wait)}.*`;
  if (isAwaitingWave(operation)) return `*The ${move} waits for an earlier wave.*`;
  return isMove(operation.plan) ? `*Moving to ${operation.plan.to}.*` : `*The ${move} is running.*`;
}

function describeEnd(operation: Operation, { at, outcome }: NonNullable<Operation['ended']>, now: string): MoveState {
  const { noReturn, plan, steps } = operation;
  const move = formatMoveName(operation);
  if (hasEndedForReturnedHome(operation) && getElapsed_s(at, now) < RECOVERY_CONFIRMED_WITHIN_S)
    return { stage: 'ended', sentence: `*${plan.from} answers again, so Muster moved nothing.*` };

  if (outcome === 'succeeded') {
    if (!isMove(plan)) return { stage: 'ended', sentence: `*The ${move} is done.*` };
    const doubt = steps.get('verify')?.outcome === 'done' ? '' : ' Muster has NOT verified that users are served.';
    return { stage: 'ended', sentence: `*Moved to ${plan.to}.*${doubt}` };
  }

  const ending = `The ${move} ${END_TEXTS[outcome]}`;
  // The alert's advice predates the dispute, in which Muster refuses a plain promote.
  if (hasOpenedKeptDatabase(operation))
    return { stage: 'disputed', sentence: `*${ending}.* Both databases may take writes: see \`/dr status\`.` };
  return { stage: 'dropped', sentence: `*${ending}${noReturn ? ' after its point of no return' : ''}.*` };
}
