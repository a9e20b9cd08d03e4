import { isWorker } from '../../world/kinds/compute.ts';
import { frontOf } from '../../world/seed-balancers.ts';
import { listFailingWriteSpans } from '../faults/failing-writes.ts';
import type { ApprovedMove, Excuse, MoveExcuse } from './excuses.ts';
import { isApprovedMove, requestedAt_ms, type Scene, type Span } from './rule.ts';

/**
 * Returns from when a shortage is unavoidable, if ever. Behind a warm front, another service may have no task. Simulated
 * users never call it, but real ones do, so Skip is no sure way out. There, only the way home from the stuck move counts.
 */
function findShortageStart_ms({ committed_ms, operation }: ApprovedMove, { app, stage }: Scene): number | undefined {
  if (frontOf(app.config, 'standby')?.idle.desired === 0) return committed_ms;
  if (!app.config.services.some((service) => !isWorker(service) && service.idle.desired === 0)) return undefined;
  const next = stage.listOperations(app).find(({ id }) => id === operation.ended?.replacedBy);
  return isApprovedMove(next) && next.plan.kind === 'failback' ? requestedAt_ms(next) : undefined;
}

/** While all users are down, a forced move does not wait for the first task that would show a cold standby's capacity. */
function listUnseenShortages(move: ApprovedMove, scene: Scene): Span[] {
  const { committed_ms, operation, promised_ms } = move;
  const { app, history, stage } = scene;
  const wereAllDown = history.findLast(({ at_ms }) => at_ms < committed_ms)?.failingShare === 1;
  if (!operation.plan.forced || operation.plan.to !== app.config.standby || !wereAllDown) return [];
  const start_ms = findShortageStart_ms(move, scene);
  if (start_ms === undefined) return [];
  return stage.faultSpans
    .filter(
      ({ what, from_ms, to_ms }) => what === 'tasks-do-not-start' && from_ms <= committed_ms && committed_ms < to_ms,
    )
    .map(({ to_ms }) => ({ from_ms: start_ms, to_ms: to_ms + promised_ms }));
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
