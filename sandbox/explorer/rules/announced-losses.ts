import { listUserObservations } from '../../../core/operation/users.ts';
import { MINUTE_MS, movesUsers } from '../stage.ts';
import { isWritingAstray } from '../truth/truth.ts';
import { requestedAt_ms, type Scene, type Span } from './rule.ts';

/** Muster needs so long to observe a loss and announce it. */
const NOTICE_MS = 3 * MINUTE_MS;

/** Returns when a move told people that its loss grows. An edit reaches no one, and the report comes too late to act on. */
function listMoveAnnouncements_ms({ app, posts, stage }: Scene): number[] {
  const told_ms = posts.filter(({ isNew, isInChannel }) => isNew && isInChannel).map(({ at_ms }) => at_ms);
  const wasTold = (seen_ms: number): boolean =>
    stage.wasHindered('slack', seen_ms, seen_ms + NOTICE_MS) ||
    told_ms.some((at_ms) => at_ms >= seen_ms && at_ms <= seen_ms + NOTICE_MS);
  return stage
    .listOperations(app)
    .flatMap((operation) => listUserObservations(operation))
    .flatMap(({ at, isLossGrowing }) => (isLossGrowing ? Date.parse(at) : []))
    .filter(wasTold);
}

/** Returns the pages that came while no move was open. The page of an open move may be about its pause alone. */
function listWatchPages_ms({ app, stage }: Scene): number[] {
  const moves = stage.listOperations(app).filter(({ plan }) => movesUsers(plan));
  return stage.pagedAt_ms.filter((at_ms) =>
    moves.every((move) => at_ms < requestedAt_ms(move) || at_ms > Date.parse(move.ended?.at ?? '')),
  );
}

/** Returns the times whose lost writes Muster has announced. Each lasts until no user writes to the old database. */
export function listAnnouncedLosses(scene: Scene): Span[] {
  const { history } = scene;
  const isAstrayAt = (at_ms: number): boolean => {
    const sample = history.findLast((one) => one.at_ms <= at_ms);
    return sample !== undefined && isWritingAstray(sample);
  };
  return [...listMoveAnnouncements_ms(scene), ...listWatchPages_ms(scene).filter(isAstrayAt)].map((at_ms) => {
    // The loss begins with the call, which is minutes before the writer changes.
    const later = history.filter((one) => one.at_ms >= at_ms);
    const first = later.findIndex(isWritingAstray);
    const end = later.find((one, nth) => nth > first && !isWritingAstray(one));
    return { from_ms: at_ms - NOTICE_MS, to_ms: end?.at_ms ?? Number.POSITIVE_INFINITY };
  });
}
