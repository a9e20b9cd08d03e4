import { frontOf } from '../../world/seed-balancers.ts';
import { listFailingWriteSpans } from '../faults/failing-writes.ts';
import type { ApprovedMove, Excuse, MoveExcuse } from './excuses.ts';
import type { Scene, Span } from './rule.ts';

/** While all users are down, a forced move does not wait for the first task that would show a cold standby's capacity. */
function listUnseenShortages(move: ApprovedMove, { app: { config }, history, stage }: Scene): Span[] {
  const { committed_ms, operation, promised_ms } = move;
  const isCold = operation.plan.to === config.standby && frontOf(config, 'standby')?.idle.desired === 0;
  const wereAllDown = history.findLast(({ at_ms }) => at_ms < committed_ms)?.failingShare === 1;
  if (!operation.plan.forced || !isCold || !wereAllDown) return [];
  return stage.faultSpans
    .filter(
      ({ what, from_ms, to_ms }) => what === 'tasks-do-not-start' && from_ms <= committed_ms && committed_ms < to_ms,
    )
    .map(({ to_ms }) => ({ from_ms: committed_ms, to_ms: to_ms + promised_ms }));
}

/** Without services or a listener to close, only moving users ends a returned home's writes. That has its promised time. */
function listUnstoppableReturns(move: ApprovedMove, { app: { config }, stage }: Scene): Span[] {
  const { approved_ms, committed_ms, operation, promised_ms } = move;
  if (config.services.length > 0 || config.fence !== undefined) return [];
  return stage.regionChanges
    .filter(({ at_ms, region, serves }) => serves && region === operation.plan.from && at_ms >= committed_ms)
    .map(({ at_ms }) => ({ from_ms: at_ms, to_ms: approved_ms + promised_ms }));
}

/** No test write can try a region before its database is promoted. */
const listUntriedWrites = ({ committed_ms, operation, promised_ms }: ApprovedMove, { stage }: Scene): Span[] =>
  listFailingWriteSpans(stage, operation.plan.to)
    .filter(({ from_ms, to_ms }) => from_ms <= committed_ms && committed_ms < to_ms)
    .map(({ to_ms }) => ({ from_ms: committed_ms, to_ms: to_ms + promised_ms }));

/** Paged people could have aborted the paused move, and chose to wait. */
const listChosenWaits = ({ operation, promised_ms }: ApprovedMove, { stage }: Scene): Span[] =>
  stage.unusedAborts
    .filter(({ id }) => id === operation.id)
    .filter(({ at_ms, paused_ms }) => stage.pagedAt_ms.some((paged_ms) => paused_ms <= paged_ms && paged_ms <= at_ms))
    .map(({ at_ms }) => ({ from_ms: at_ms, to_ms: at_ms + promised_ms }));

const applyUntilNextMove =
  (excuse: MoveExcuse): Excuse =>
  (scene, moves) =>
    moves.flatMap((move) =>
      excuse(move, scene).map(({ from_ms, to_ms }) => ({ from_ms, to_ms: Math.min(to_ms, move.until_ms) })),
    );

/** The times in which Muster had no better choice. Like later faults, they excuse no unannounced loss. */
export const UNAVOIDABLE: Readonly<Record<string, Excuse>> = {
  'unseen-shortage': applyUntilNextMove(listUnseenShortages),
  'unstoppable-return': applyUntilNextMove(listUnstoppableReturns),
  'untried-writes': applyUntilNextMove(listUntriedWrites),
  'chosen-wait': applyUntilNextMove(listChosenWaits),
};
