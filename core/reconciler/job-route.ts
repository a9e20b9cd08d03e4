import type { ApplicationConfig } from '../base/config/schema.ts';
import { KIND_TRAITS } from '../base/kinds.ts';
import { getOtherSide, type Side } from '../base/side.ts';
import { RECENT_OPERATION_COUNT } from '../ledger/operation-index.ts';
import { isMoveUnderWay } from '../operation/intent.ts';
import { findMoveJobs, findMoveWithJobs, getVacatedSide, mayJobsWait } from '../operation/jobs.ts';
import type { Operation } from '../operation/operation.ts';
import { secondsSince } from '../operation/waiting.ts';
import { doJobsFollow } from '../plan/job-notices.ts';

/** The way that jobs must go. */
export interface JobRoute {
  /** The move that has left them. Undefined if DNS alone has led users to the standby. */
  readonly move: Operation | undefined;
  readonly from: Side;
  readonly to: Side;
  /** Whether a message that was sent at this time is a drill's test job. */
  readonly isOfDrill: (sent_ms: number) => boolean;
}

/** The longest time for which SQS keeps a message (API reference, SetQueueAttributes). */
const MAX_RETENTION_S = 14 * 86_400;

const isDrill = ({ plan }: Operation): boolean => KIND_TRAITS[plan.kind].changeOutcome === 'rolled-back';

/** Beyond the recent operations, the history omits drills. */
const mayIncludeDrill = (operations: readonly Operation[]): boolean =>
  operations.some(isDrill) || operations.length >= RECENT_OPERATION_COUNT;

/**
 * Returns where jobs must go now, or undefined if users can have left none. They leave home for the whole stay. They
 * leave the standby for 14 days after users were there, because a job may have been scheduled for a later day. After
 * the next drill, they leave it only while some still wait. Pure.
 */
export function findJobRoute(
  newestFirst: readonly Operation[],
  app: ApplicationConfig,
  now_ms: number,
  standbyUsedAt?: string,
): JobRoute | undefined {
  const move = findMoveWithJobs(newestFirst);
  const from = move === undefined ? 'standby' : getVacatedSide(move);
  if (newestFirst.some(isMoveUnderWay) || !doJobsFollow(app, from)) return undefined;
  const way = { from, to: getOtherSide(from) };
  if (from === 'home') return { ...way, move, isOfDrill: () => false };

  const isRecent = (at: string | undefined): boolean => secondsSince(at, now_ms) <= MAX_RETENTION_S;
  const isOfDrill = (sent_ms: number): boolean => newestFirst.some((one) => isDrill(one) && wasRunningAt(one, sent_ms));
  if (move !== undefined) {
    const returnedAt = [move.ended, move.home.fenceLifted, move.home.intentBlocked].flatMap((event) => event?.at ?? []);
    const mayHaveDrilled = mayIncludeDrill(newestFirst.slice(0, newestFirst.indexOf(move)));
    if (isRecent(returnedAt.toSorted().at(-1)) && (!mayHaveDrilled || mayJobsWait(findMoveJobs(move, app))))
      return { ...way, move, isOfDrill };
  }

  if (standbyUsedAt === undefined || !isRecent(standbyUsedAt)) return undefined;
  if (mayIncludeDrill(newestFirst.filter(({ request }) => request.draftedAt > standbyUsedAt))) return undefined;
  return { ...way, move: undefined, isOfDrill };
}

function wasRunningAt({ request, ended }: Operation, at_ms: number): boolean {
  if (request.requestedAt === undefined || at_ms < Date.parse(request.requestedAt)) return false;
  return ended === undefined || at_ms <= Date.parse(ended.at);
}
