import { formatCount } from '../base/units.ts';
import type { MoveJobs } from '../operation/jobs.ts';
import { formatUtc } from './text.ts';

export const MISSING_JOBS_TEXT = 'Others may have expired, or may be in a dead-letter queue.';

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
  return `${followed}${formatRest()}.${notes.some(({ mayLackJobs }) => mayLackJobs) ? ` ${MISSING_JOBS_TEXT}` : ''}`;
}
