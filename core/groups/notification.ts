import { formatGroupSubject, type GroupRequest, isWaveRequest } from '../events/group-request.ts';
import { findStageAskedAt } from '../operation/groups/wave-stages.ts';
import type { Operation } from '../operation/operation.ts';
import { secondsSince } from '../operation/waiting.ts';
import { findReadyAt, isBeingPrepared } from '../steps/preflight/wave-wait.ts';
import { formatActionHint } from './end-lines.ts';
import type { GroupStatus } from './view.ts';

/** How long a post waits for all of the group's applications to request approval. Slack notifies no one of a later edit. */
export const QUESTION_BATCH_WINDOW_S = 15;

/** Returns whether more members are about to ask what one has just asked. A later event of theirs ends the wait. Pure. */
export function isQuestionIncomplete(members: readonly Operation[], isPosted: boolean, now_ms: number): boolean {
  const isRecent = (at: string | undefined): boolean => secondsSince(at, now_ms) < QUESTION_BATCH_WINDOW_S;
  if (!isPosted)
    return (
      members.every(({ request }) => isRecent(request.requestedAt)) &&
      members.some(({ rounds, ended }) => !ended && !rounds.length)
    );

  return (
    members.flatMap((member) => findStageAskedAt(member, 'move') ?? []).some(isRecent) &&
    members.some((member) => isBeingPrepared(member) && findReadyAt(member) !== undefined)
  );
}

/** Returns the reply that notifies people of a question or of the end. A wave's end has all that is left to do. */
export function formatGroupNotification(group: GroupRequest, status: GroupStatus): string {
  const { buttons, deadlines = [], headline, lines } = status;
  if (!isWaveRequest(group))
    return `*${headline}: group ${group.name}.* ${[lines[0], ...deadlines].join(' ')}${formatActionHint(lines)}`;

  const title = `*${headline}: failback of ${formatGroupSubject(group)}.*`;
  return `${title} ${(buttons.length === 0 ? lines : lines.slice(0, 1)).join('\n')}`;
}
