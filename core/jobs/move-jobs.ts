import type { ApplicationConfig } from '../base/config/schema.ts';
import { KIND_TRAITS } from '../base/kinds.ts';
import type { Side } from '../base/side.ts';
import type { DeadLetters, JobsNote } from '../events/notes.ts';
import { findIntentHolder, isBackHomeWithoutFailback } from '../operation/intent.ts';
import type { Operation } from '../operation/operation.ts';
import { isWriterBackInOldRegion } from '../operation/writer-reversal.ts';
import { keepsOwnJobs } from '../plan/job-notices.ts';
import { isMoveFromHome } from '../plan/plan.ts';
import { getApprovedApp } from '../plan/terms.ts';

/** What the ledger knows of the jobs that a move has left in one region. */
export interface MoveJobs {
  readonly from: string;
  readonly to: string;
  readonly queues: readonly QueueJobs[];
}

interface QueueJobs {
  /** The queue's name at home. */
  readonly queue: string;
  readonly isListed: boolean;
  /** Undefined until the reconciler has counted the queue. */
  readonly note: DatedJobsNote | undefined;
}

export type DatedJobsNote = JobsNote & { readonly at: string };

/** What the next note about a queue needs to know of the earlier ones. */
export interface JobsNotes {
  readonly count: number;
  readonly last: DatedJobsNote;
  /** The newest note that people were told. */
  readonly news: DatedJobsNote | undefined;
}

/** Returns whether the application is in the move's target. It is not after an abort, or after a move back by hand. */
const isInTarget = (move: Operation): boolean =>
  findIntentHolder([move]) === move &&
  !isBackHomeWithoutFailback(move) &&
  !isWriterBackInOldRegion(move) &&
  move.home.intentBlocked?.cause !== 'moved';

/** Returns the side that the application does not use after this move. */
export const getVacatedSide = (move: Operation): Side =>
  KIND_TRAITS[move.plan.kind].sides[isInTarget(move) ? 'from' : 'to'];

/**
 * Returns the move after which jobs may lie in the wrong region. That includes a promote that ended after its fence,
 * because a health check or `early-traffic` may have sent users to the standby meanwhile.
 */
export function findMoveWithJobs(newestFirst: readonly Operation[]): Operation | undefined {
  const holder = findIntentHolder(newestFirst);
  if (holder !== undefined && getVacatedSide(holder) === 'home') return holder;
  return newestFirst.find(
    (move) => move === holder || (move.ended !== undefined && isMoveFromHome(move.plan) && move.steps.has('fence')),
  );
}

/** Returns the notes about the queues in the region that the move has vacated, oldest first. */
function listJobsNotes(move: Operation): readonly DatedJobsNote[] {
  const region = isInTarget(move) ? move.plan.from : move.plan.to;
  return move.notes.flatMap(({ at, note }) => (note.kind === 'jobs' && note.region === region ? { ...note, at } : []));
}

export function summarizeJobsNotes(move: Operation, queue: string): JobsNotes | undefined {
  const notes = listJobsNotes(move).filter((note) => note.queue === queue);
  const last = notes.at(-1);
  return last && { count: notes.length, last, news: notes.findLast(({ isNews }) => isNews) };
}

/**
 * Returns the counts from before a move. Undefined if its release knew no dead letters. None are counted for such a move,
 * because a note changes its report's hash.
 */
export const findEarlierDeadLetters = (move: Operation | undefined): Readonly<Record<string, number>> | undefined =>
  move?.request.choices[0]?.facts.deadLetters;

/**
 * Returns the state of a move's jobs, or undefined if it has no queue. `deployedApp` has the queues that people have
 * listed or removed since. Pure.
 */
export function findMoveJobs(move: Operation, deployedApp?: ApplicationConfig): MoveJobs | undefined {
  const approvedApp = getApprovedApp(move);
  if (approvedApp === undefined || keepsOwnJobs(approvedApp, getVacatedSide(move))) return undefined;

  const listNames = ({ queues = [] }: ApplicationConfig): readonly string[] => queues.map(({ home }) => home);
  const notes = listJobsNotes(move);
  const hasMoved = findIntentHolder([move]) === move;
  const known = [...(hasMoved ? listNames(approvedApp) : []), ...notes.map(({ queue }) => queue)];
  const listed = deployedApp === undefined ? known : listNames(deployedApp);
  const unlisted = (hasMoved && move.request.choices[0]?.facts.earlier?.unlistedQueues) || [];

  const queues = [...new Set([...known.filter((queue) => listed.includes(queue)), ...unlisted])].map((queue) => ({
    queue,
    isListed: listed.includes(queue),
    note: notes.findLast((note) => note.queue === queue),
  }));
  const { from, to } = move.plan;
  if (queues.length === 0) return undefined;
  return isInTarget(move) ? { from, to, queues } : { from: to, to: from, queues };
}

/** Returns each dead-letter queue once, because queues may share one. */
export const listDeadLetters = ({ queues }: MoveJobs): readonly DeadLetters[] => [
  ...new Map(queues.flatMap(({ note }) => (note?.dead ? [[note.dead.arn, note.dead] as const] : []))).values(),
];

export const awaitsRedrive = (dead: DeadLetters | undefined): dead is DeadLetters =>
  dead?.count !== undefined && !dead.isEmpty;

/** Dead letters wait too, because Muster forwards them once people have redriven them. */
export const mayJobsWait = (jobs: MoveJobs | undefined): jobs is MoveJobs =>
  jobs?.queues.some(({ note }) => note?.state !== 'followed' || awaitsRedrive(note.dead)) === true;
