import { toEvents } from '../../core/events/events.ts';
import { isApprovedByMuster, MUSTER_IDENTITY } from '../../core/operation/armed.ts';
import { HOLD_REASONS } from '../../core/watch/armed/decide.ts';
import type { World } from '../world/world.ts';
import { findArmedRequest } from './scenarios/armed.ts';

/** What Muster did by itself about an armed application. */
export interface ArmedResult {
  /** When the veto window began. Null if there was none. */
  readonly announced_s: number | null;
  readonly does: 'move' | 'hold' | 'stop';
  /** The reason for a hold or a stop. For a stop it is `home-answers`, `declined` or `aborted`. Null for a move. */
  readonly why: string | null;
}

export function measureArmed(world: World, name: string, at_s: (at: string) => number): ArmedResult {
  const operation = findArmedRequest(world, name);
  if (operation === undefined) return { announced_s: null, does: 'hold', why: findLastObstacle(world, name) };
  const { abort, ended, id, rounds, steps } = operation;
  const announcedAt = rounds[0]?.announcedAt;
  const announced_s = announcedAt === undefined ? null : at_s(announcedAt);
  const votes = toEvents(world.ledger().get(world.streams.vote(id)));
  const [refusal] = votes.flatMap(
    ({ type, data }) => (type === 'vote' && data.choice === 'armed' && data.refusal) || [],
  );
  // The press of Decline is a hold, and its dialog then ends the request.
  if (refusal !== undefined && ended?.outcome !== 'declined') return { announced_s, does: 'hold', why: refusal };
  if (
    abort?.identity === MUSTER_IDENTITY ||
    (isApprovedByMuster(operation) && steps.get('preflight')?.outcome === 'failed')
  )
    return { announced_s, does: 'stop', why: 'home-answers' };
  if (ended?.outcome === 'declined' || ended?.outcome === 'aborted')
    return { announced_s, does: 'stop', why: ended.outcome };
  const isMoving = steps.get('preflight')?.outcome === 'done';
  return isMoving ? { announced_s, does: 'move', why: null } : { announced_s, does: 'hold', why: 'needs-people' };
}

/** Returns the reason that held Muster when it came closest to a move. Without an alert, home was not silent for long enough. */
function findLastObstacle(world: World, name: string): string {
  const reasons = toEvents(world.ledger().get(world.streams.watch(`${name}/armed`))).flatMap(({ type, data }) =>
    type === 'armed-decided' && data.decision.does === 'hold' ? [data.decision.why] : [],
  );
  return HOLD_REASONS.findLast((reason) => reasons.includes(reason)) ?? 'home-answers';
}
