import type { JobObstacle } from '../aws/queues.ts';
import type { ApplicationConfig } from '../base/config/schema.ts';
import type { Side } from '../base/side.ts';
import { formatCount } from '../base/units.ts';
import type { JobsNote } from '../events/notes.ts';
import { findMoveJobs, listJobsNotes } from '../operation/jobs.ts';
import { secondsSince } from '../operation/waiting.ts';
import { formatDeadLetters, formatRedriveAdvice, MISSING_JOBS_TEXT } from '../wording/jobs.ts';
import { formatUtc } from '../wording/text.ts';
import type { JobRoute } from './job-route.ts';

/** What the reconciler has seen of a queue. */
export interface JobsObserved {
  /** The jobs that have followed since the last note. */
  readonly sent: number;
  /** Undefined if the queue could not be read. */
  readonly waiting?: number;
  readonly retention_s?: number;
  readonly obstacle: JobObstacle | undefined;
  /** All jobs in its dead-letter queue. Undefined if they were not counted. */
  readonly dead?: JobsNote['dead'];
}

/** How long an obstacle that may pass must last before people are asked to act. */
const PATIENCE_S = 270;
/** A queue's first notes are recorded at once. Later ones double their distance, so that a long stay adds few. */
const PROMPT_NOTE_COUNT = 10;

/** Returns the note that the move's ledger lacks about a pair of queues, or undefined if none is due. Pure. */
export function decideJobsNote(
  route: JobRoute,
  app: ApplicationConfig,
  names: Readonly<Record<Side, string>>,
  observed: JobsObserved,
  now_ms: number,
): JobsNote | undefined {
  const { move, from, to } = route;
  if (move === undefined) return undefined;
  const { obstacle, retention_s = Number.POSITIVE_INFINITY, sent, waiting } = observed;
  const notes = listJobsNotes(move).filter(({ queue }) => queue === names.home);
  // A move that knew nothing of this queue gets a note only if it has jobs, because a note changes its report's hash.
  const isAwaited = findMoveJobs(move)?.queues.some(({ queue }) => queue === names.home);
  const last: LastNote = notes.at(-1) ?? { state: isAwaited ? 'uncounted' : 'followed', sent: 0 };
  const age_s = secondsSince(notes.at(-1)?.at ?? move.ended?.at, now_ms);

  const state = decideState(observed, last, age_s, move.plan.forced);
  const cause = state === 'followed' ? undefined : obstacle?.cause;
  const dead = observed.dead === undefined ? last.dead : findNewDeadLetters(observed.dead, move);
  const areCountsSame = sent === 0 && dead?.count === last.dead?.count;
  if (state === undefined || (state === last.state && cause === last.cause && areCountsSame)) return undefined;

  const isBlockChanged = (state === 'blocked') !== (last.state === 'blocked');
  const maxGap_s = last.state === 'followed' && cause === undefined ? 86_400 : 3_600;
  const gap_s = Math.min(maxGap_s, 60 * Math.floor(2 ** (notes.length - PROMPT_NOTE_COUNT)));
  if (age_s < gap_s && !(isBlockChanged && state === 'blocked')) return undefined;

  const total = last.sent + sent;
  const hasShrunk = last.state === 'blocked' && waiting !== undefined && sent + waiting < (last.waiting ?? 0);
  const mayLackJobs = last.mayLackJobs || hasShrunk || (last.state !== 'followed' && age_s > retention_s);
  const wasResultPosted = notes.findLast(({ isNews }) => isNews)?.state === 'followed';
  const isNewResult = state === 'followed' && (total > 0 || mayLackJobs) && !wasResultPosted;
  const isFirstDeath = dead !== undefined && notes.every((note) => note.dead === undefined);
  const isNews = isBlockChanged || isNewResult || isFirstDeath || (state === 'blocked' && cause !== last.cause);

  const way = `from the queue ${names[from]} in ${app[from]} to ${app[to]}`;
  const time = formatUtc(new Date(now_ms).toISOString());
  const words =
    state === 'blocked'
      ? `${waiting === undefined ? 'Jobs' : formatCount(waiting, 'job')} could not follow ${way} at ${time}: ${cause}. ${obstacle?.fix}. Muster tries every minute, but by default SQS deletes a job after 4 days.`
      : `${formatCount(total, 'job has', 'jobs have')} followed ${way}, and ${waiting === 0 ? 'none' : 'more'} waited at ${time}.${mayLackJobs ? ` ${MISSING_JOBS_TEXT}` : ''}`;
  return {
    kind: 'jobs',
    queue: names.home,
    region: app[from],
    state,
    sent: total,
    waiting,
    cause,
    mayLackJobs,
    ...(dead && { dead }),
    isNews,
    words: dead === undefined ? words : `${words} ${formatDeadLetters(dead)} ${formatRedriveAdvice(dead)}`,
  };
}

function findNewDeadLetters(
  { arn, count }: NonNullable<JobsNote['dead']>,
  move: NonNullable<JobRoute['move']>,
): JobsNote['dead'] {
  const newCount = count - (move.request.choices[0]?.facts.deadLetters?.[arn] ?? 0);
  return newCount > 0 ? { arn, count: newCount } : undefined;
}

type LastNote = Partial<Omit<JobsNote, 'state'>> & {
  readonly state: JobsNote['state'] | 'uncounted';
  readonly sent: number;
};

/** Returns undefined if the observation says nothing new. */
function decideState(
  { obstacle, sent, waiting }: JobsObserved,
  last: LastNote,
  age_s: number,
  isForced: boolean,
): JobsNote['state'] | undefined {
  if (waiting === 0) return 'followed';
  if (obstacle?.mayPass === false) return 'blocked';
  // People know that a forced move's region is lost, and can do nothing for its jobs.
  if (waiting === undefined && (isForced || last.state === 'followed')) return undefined;
  if (sent > 0) return 'waiting';
  if (last.state === 'blocked') return undefined;
  return obstacle !== undefined && last.cause !== undefined && age_s > PATIENCE_S ? 'blocked' : 'waiting';
}
