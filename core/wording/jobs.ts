import { formatCount } from '../base/units.ts';
import type { JobsNote } from '../events/notes.ts';
import type { MoveJobs } from '../operation/jobs.ts';
import { formatUtc } from './text.ts';

export const MISSING_JOBS_TEXT = 'Others may have expired, or may be in a dead-letter queue.';

type DeadLetters = NonNullable<JobsNote['dead']>;

export const formatDeadLetters = ({ arn, count }: DeadLetters): string =>
  `${formatCount(count, 'job has', 'jobs have')} FAILED into the dead-letter queue ${arn.split(':')[5]}.`;

/** A redrive stays in its region, where the consumer that failed the jobs may still poll. */
export const formatRedriveAdvice = ({ arn }: DeadLetters): string =>
  `More may follow. Stop what reads the queue in ${arn.split(':')[3]}, then run \`aws sqs start-message-move-task --region ${arn.split(':')[3]} --source-arn ${arn}\`, and Muster forwards all of its jobs.`;

/** Returns plain sentences on how many jobs have followed, and whether others wait. */
export function formatJobs({ from, to, queues }: MoveJobs): string {
  const notes = queues.flatMap(({ note }) => note ?? []);
  const sent = notes.reduce((sum, note) => sum + note.sent, 0);
  const waiting = notes.reduce((sum, note) => sum + (note.waiting ?? 0), 0);
  const [countedAt = ''] = notes.map(({ at }) => at).toSorted();

  const formatRest = (): string => {
    if (queues.some(({ note }) => note?.waiting === undefined)) return `an unknown number may still wait in ${from}`;
    return `${waiting === 0 ? 'none' : `about ${waiting.toLocaleString('en-US')}`} waited in ${from} at ${formatUtc(countedAt)}`;
  };
  const followed = sent === 0 ? '' : `${formatCount(sent, 'has', 'have')} followed to ${to}, and `;
  // Queues may share a dead-letter queue.
  const dead = new Map(
    notes.flatMap((note) => (note.dead ? [[note.dead.arn, ` ${formatDeadLetters(note.dead)}`]] : [])),
  );
  return `${followed}${formatRest()}.${[...dead.values()].join('')}${notes.some(({ mayLackJobs }) => mayLackJobs) ? ` ${MISSING_JOBS_TEXT}` : ''}`;
}
