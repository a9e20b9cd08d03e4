import { findPartnerWait } from '../../operation/groups/partner-wait.ts';
import { findStageAskedAt, findWaveStage } from '../../operation/groups/wave-stages.ts';
import { getCurrentRound, type Operation } from '../../operation/operation.ts';
import { secondsSince } from '../../operation/waiting.ts';
import { classifyUsers } from '../../plan/placement/user-state.ts';
import type { UsersObserved } from '../../plan/placement/users.ts';
import { diagnoseLatestUsers } from '../diagnosis/doubts.ts';

/** How long a member that is ready to move home waits for the rest of its wave. */
const MAX_READY_WAIT_MINUTES = 10;

/** Returns whether a failback may be urgent, and so must not wait for other applications. */
export const mayFailbackBeUrgent = (users: UsersObserved | undefined): boolean =>
  ['down', 'suspect'].includes(classifyUsers(users));

/** Returns when the member was ready to ask for the move, if it had to wait for others. */
export const findReadyAt = ({ notes }: Operation): string | undefined =>
  notes.find(({ note }) => note.kind === 'wave-awaited')?.at;

/** Returns whether the member has the approval to prepare, has not asked for the move, and needs no person. */
export const isBeingPrepared = (member: Operation): boolean =>
  findWaveStage(member) === 'prepare' &&
  getCurrentRound(member)?.decision?.outcome === 'approved' &&
  (member.ended ?? member.abort) === undefined &&
  [...member.steps.values()].every(({ status }) => status !== 'paused');

/** A member waits once. If home then fails its checks, it asks as soon as it can. */
export const mayWaitForWave = (member: Operation): boolean =>
  findWaveStage(member) === 'prepare' && member.notes.every(({ note }) => note.kind !== 'wave-wait-ended');

export const isWaitingForWave = (member: Operation): boolean =>
  mayWaitForWave(member) && findReadyAt(member) !== undefined;

/** Returns whether the member gets ready by itself. One that waits for a partner does so only if the partner does. */
function willBeReady(member: Operation, members: readonly Operation[]): boolean {
  const partner = findPartnerWait(member)?.partner;
  const isHeld = partner !== undefined && !members.some((one) => one.application === partner && isBeingPrepared(one));
  return isBeingPrepared(member) && findReadyAt(member) === undefined && !isHeld;
}

/** Returns the applications for which a ready member waits, so that people are asked once for all of them. Pure. */
export function listAwaitedMembers(ready: Operation, members: readonly Operation[], now_ms: number): readonly string[] {
  const readyAt = findReadyAt(ready);
  const isOverdue = secondsSince(readyAt, now_ms) >= 60 * MAX_READY_WAIT_MINUTES;
  // The first member that stops waiting takes the other ready ones along.
  const isMoveAsked = readyAt !== undefined && members.some((one) => (findStageAskedAt(one, 'move') ?? '') > readyAt);
  if (isOverdue || isMoveAsked || mayFailbackBeUrgent(diagnoseLatestUsers(ready))) return [];

  return members.filter((one) => one.id !== ready.id && willBeReady(one, members)).map((one) => one.application);
}
