import * as v from 'valibot';
import { ALIAS_TTL_S } from '../aws/alias.ts';
import type { ApplicationConfig, TrafficConfig } from '../base/config/schema.ts';
import { getTrafficTtl_s } from '../base/config/traffic-zone.ts';
import { hasReachedGoal } from './goal-state.ts';
import type { Operation } from './operation.ts';

type HasTraffic = Pick<ApplicationConfig, 'traffic'>;

const PreflightTtl = v.object({ ttl_s: v.number() });

/** Returns the longest TTL that muster.yaml states, that a record set had before the move, or that DNS gave. */
export function findLongestTtl_s({ notes, steps }: Operation, traffic: TrafficConfig): number {
  const checked = steps.get('preflight')?.data;
  const sets = [...steps.values()].flatMap(({ acts }) => acts.flatMap(({ change }) => change?.sets ?? []));
  return Math.max(
    getTrafficTtl_s(traffic),
    v.is(PreflightTtl, checked) ? checked.ttl_s : 0,
    ...sets.map(({ before }) => before?.TTL ?? 0),
    ...notes.map(({ note }) => (note.kind === 'new-answer' ? (note.ttl_s ?? 0) : 0)),
  );
}

/** Returns how long to wait for resolvers' old answers. Without a move, only muster.yaml tells the records' TTL. */
function getCacheTime_s({ traffic }: HasTraffic, move: Operation | undefined): number {
  if (!('ttl_s' in traffic)) return 0;
  if (move === undefined) return Math.max(ALIAS_TTL_S, traffic.ttl_s);

  const lateSets = move.home.fenceActs.flatMap(({ change }) => change.sets ?? []);
  return Math.max(ALIAS_TTL_S, findLongestTtl_s(move, traffic), ...lateSets.map(({ before }) => before?.TTL ?? 0));
}

/**
 * Seconds until resolvers return the new region after a change. All of Route 53's name servers have it after 60 s
 * (Developer Guide, "How Amazon Route 53 checks"). The health check and the record's TTL need more time.
 */
export const getDnsPropagationTime_s = (app: HasTraffic, move?: Operation): number => getCacheTime_s(app, move) + 180;

/**
 * Returns when the last client that honours the TTL has left the region that a planned move has stopped, in Unix
 * milliseconds. If that region started earlier, both would write. Undefined if the move has stopped or switched nothing.
 */
export function findStoppedRegionUnused_ms(move: Operation, app: HasTraffic): number | undefined {
  const { status, endedAt: switchedAt } = move.steps.get('switch-traffic') ?? {};
  const hasStopped = (move.steps.get('stop-writes')?.acts.length ?? 0) > 0;
  if (!hasStopped || status !== 'done' || switchedAt === undefined) return undefined;

  const lateChanges = move.notes.filter(({ note }) => note.kind === 'entrance-moved' || note.kind === 'records-moved');
  const changed_ms = Math.max(Date.parse(switchedAt), ...lateChanges.map(({ at }) => Date.parse(at)));
  const propagated_ms = changed_ms + getDnsPropagationTime_s(app, move) * 1000;
  const verified_ms = Date.parse(move.steps.get('verify')?.endedAt ?? '');
  if (!hasReachedGoal(move, 'verify') || verified_ms < changed_ms) return propagated_ms;

  // After a skipped switch, only `verify` shows when people have changed the records.
  const expired_ms = verified_ms + getCacheTime_s(app, move) * 1000;
  return hasReachedGoal(move, 'switch-traffic') ? Math.min(propagated_ms, expired_ms) : expired_ms;
}
