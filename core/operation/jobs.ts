import type { ApplicationConfig } from '../base/config/schema.ts';
import { KIND_TRAITS } from '../base/kinds.ts';
import type { Side } from '../base/side.ts';
import type { JobsNote } from '../events/notes.ts';
import { keepsOwnJobs } from '../plan/job-notices.ts';
import { isMoveFromHome } from '../plan/plan.ts';
import { getApprovedApp } from '../plan/terms.ts';
import { findIntentHolder, isBackHomeWithoutFailback } from './intent.ts';
import type { Operation } from './operation.ts';
import { isWriterBackInOldRegion } from './writer-reversal.ts';

/** What the ledger knows of the jobs that a move has left in one region. */
export interface MoveJobs {
  readonly from: string;
  readonly to: string;
  readonly queues: readonly QueueJobs[];
}

export interface QueueJobs {
  /** The queue's name at home. */
  readonly queue: string;
  readonly isListed: boolean;
  /** Undefined until the reconciler has counted the queue. */
  readonly note: (JobsNote & { readonly at: string }) | undefined;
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
export function listJobsNotes(move: Operation): readonly NonNullable<QueueJobs['note']>[] {
  const region = isInTarget(move) ? move.plan.from : move.plan.to;
  return move.notes.flatMap(({ at, note }) => (note.kind === 'jobs' && note.region === region ? { ...note, at } : []));
}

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

export const mayJobsWait = (jobs: MoveJobs | undefined): jobs is MoveJobs =>
  jobs?.queues.some(({ note }) => note?.state !== 'followed') === true;
