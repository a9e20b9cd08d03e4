import { formatCount } from '../base/units.ts';
import type { DeadLetters } from '../events/notes.ts';
import { formatUtc } from '../wording/text.ts';
import { awaitsRedrive, listDeadLetters, type MoveJobs } from './move-jobs.ts';

export const MISSING_JOBS_TEXT = 'Others may have expired, or may be in a dead-letter queue.';

export function formatDeadLetters({ arn, count, isEmpty, mayBeOlder }: DeadLetters): string {
  const queue = `the dead-letter queue ${arn.split(':')[5]}`;
  if (count === undefined) return `Muster could not count ${queue}.`;

  const rest = isEmpty ? ' It is empty now.' : '';
  if (mayBeOlder)
    return `Muster found ${formatCount(count, 'job')} in ${queue}, which may be older than the move.${rest}`;
  return `${formatCount(count, 'job has', 'jobs have')} FAILED into ${queue} since the request.${rest}`;
}

/**
 * Without a destination, a redrive returns each job to the queue that it came from (API reference,
 * StartMessageMoveTask). The consumer that failed it may still poll there.
 */
export function formatRedriveAdvice({ arn }: DeadLetters, to: string): string {
  const region = arn.split(':')[3];
  return `To run every job in ${arn.split(':')[5]} again: \`aws sqs start-message-move-task --region ${region} --source-arn ${arn}\`. While the application is in ${to}, first stop what reads their queue in ${region}, and Muster forwards them.`;
}

export const listRedriveAdvice = (jobs: MoveJobs | undefined): readonly string[] =>
  jobs === undefined
    ? []
    : listDeadLetters(jobs).flatMap((dead) => (awaitsRedrive(dead) ? formatRedriveAdvice(dead, jobs.to) : []));

/** Returns plain sentences on how many jobs have followed, and whether others wait. */
export function formatJobs(jobs: MoveJobs): string {
  const { from, to, queues } = jobs;
  const notes = queues.flatMap(({ note }) => note ?? []);
  const sent = notes.reduce((sum, note) => sum + note.sent, 0);
  const waiting = notes.reduce((sum, note) => sum + (note.waiting ?? 0), 0);
  const [countedAt = ''] = notes.map(({ at }) => at).toSorted();

  const formatRest = (): string => {
    if (queues.some(({ note }) => note?.waiting === undefined)) return `an unknown number may still wait in ${from}`;
    return `${waiting === 0 ? 'none' : `about ${waiting.toLocaleString('en-US')}`} waited in ${from} at ${formatUtc(countedAt)}`;
  };
  const followed = sent === 0 ? '' : `${formatCount(sent, 'has', 'have')} followed to ${to}, and `;
  const doubts = notes.some(({ mayLackJobs }) => mayLackJobs) ? [MISSING_JOBS_TEXT] : [];
  return [`${followed}${formatRest()}.`, ...listDeadLetters(jobs).map(formatDeadLetters), ...doubts].join(' ');
}
