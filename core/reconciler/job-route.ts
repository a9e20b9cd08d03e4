import type { ApplicationConfig } from '../base/config/schema.ts';
import { KIND_TRAITS } from '../base/kinds.ts';
import { getOtherSide, type Side } from '../base/side.ts';
import { RECENT_OPERATION_COUNT } from '../ledger/operation-index.ts';
import { isMoveUnderWay } from '../operation/intent.ts';
import { findMoveJobs, findMoveWithJobs, getVacatedSide, mayJobsWait } from '../operation/jobs.ts';
import type { Operation } from '../operation/operation.ts';
import { secondsSince } from '../operation/waiting.ts';
import { doJobsFollow } from '../plan/job-notices.ts';

/** The move whose jobs must follow, and their way. */
export interface JobRoute {
  readonly move: Operation;
  readonly from: Side;
  readonly to: Side;
  /** Whether a message that was sent at this time is a drill's test job. */
  readonly isOfDrill: (sent_ms: number) => boolean;
}

/** The longest time for which SQS keeps a message (API reference, SetQueueAttributes). */
const MAX_RETENTION_S = 14 * 86_400;

const isDrill = ({ plan }: Operation): boolean => KIND_TRAITS[plan.kind].changeOutcome === 'rolled-back';

/**
 * Returns where jobs must go now, or undefined if no move can have left any. They leave home for the whole stay. They
 * leave the standby for as long as SQS may keep them, but after the next drill only while some still wait. Pure.
 */
export function findJobRoute(
  newestFirst: readonly Operation[],
  app: ApplicationConfig,
  now_ms: number,
): JobRoute | undefined {
  const move = findMoveWithJobs(newestFirst);
  if (move === undefined || newestFirst.some(isMoveUnderWay)) return undefined;

  const from = getVacatedSide(move);
  if (!doJobsFollow(app, from)) return undefined;
  const route = { move, from, to: getOtherSide(from) };
  if (from === 'home') return { ...route, isOfDrill: () => false };

  const later = newestFirst.slice(0, newestFirst.indexOf(move));
  // Beyond the recent operations, the history omits drills.
  const mayHaveDrilled = later.some(isDrill) || later.length >= RECENT_OPERATION_COUNT;
  const returnedAt = [move.ended, move.home.fenceLifted, move.home.intentBlocked].flatMap((event) => event?.at ?? []);
  const isOver = secondsSince(returnedAt.toSorted().at(-1), now_ms) > MAX_RETENTION_S;
  if (isOver || (mayHaveDrilled && !mayJobsWait(findMoveJobs(move, app)))) return undefined;

  const drills = newestFirst.filter(isDrill);
  const isOfDrill = (sent_ms: number): boolean =>
    drills.some(
      ({ ended, request }) =>
        sent_ms >= Date.parse(request.requestedAt ?? '') && !(sent_ms > Date.parse(ended?.at ?? '')),
    );
  return { ...route, isOfDrill };
}
