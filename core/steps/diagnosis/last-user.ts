import { mayShareUsers } from '../../aws/record-sets.ts';
import { splitByEntrance } from '../../base/config/entrances.ts';
import { compareByTime } from '../../base/order.ts';
import { findLongestTtl_s } from '../../operation/dns-caches.ts';
import { listUnverifiedEntrances } from '../../operation/entrances.ts';
import type { Operation } from '../../operation/operation.ts';
import { listUserObservations } from '../../operation/users.ts';
import { secondsSince } from '../../operation/waiting.ts';
import type { UsersObserved } from '../../plan/placement/users.ts';
import { getApprovedApp } from '../../plan/terms.ts';
import { getStepData } from '../../runner/step-data.ts';
import { getTrafficRules } from '../../traffic/kinds.ts';
import { switchTraffic } from '../switch-traffic/definition.ts';
import { getMilestones } from './milestones.ts';

/** Returns when Muster made its last call that reroutes users. A pin only keeps them where they are. */
export const findLastReroutingAt = ({ steps }: Operation): string | undefined =>
  (['early-traffic', 'switch-traffic'] as const)
    .flatMap((step) => steps.get(step)?.acts ?? [])
    .findLast(({ act }) => act.kind !== 'pin-health-check')?.at;

/** Returns when DNS first led an entrance to the new region after that call. */
export const findNewAnswerAt = (move: Operation, entrance: string): string | undefined =>
  move.notes.find(
    ({ at, note }) =>
      note.kind === 'new-answer' && note.entrance === entrance && at >= (findLastReroutingAt(move) ?? ''),
  )?.at;

/**
 * Returns by when no resolver has another address than the new region's, for any entrance. Once Route 53 gives the new
 * answer for good, every older copy expires within one TTL. `watched` are the watch's observations.
 */
export function findCacheExpiry_ms(move: Operation, watched: readonly UsersObserved[]): number {
  const app = getApprovedApp(move);
  const checkedAt = move.steps.get('verify')?.endedAt;
  if (app === undefined || checkedAt === undefined) return 0;

  const { usersRouted_ms, writeVerified_ms } = getMilestones(move);
  const ttl_ms = findLongestTtl_s(move, app.traffic) * 1000;
  const observations = [...watched, ...listUserObservations(move)].toSorted(compareByTime);
  const strays = observations.filter(({ routedTo }) => routedTo.join() !== move.plan.to);
  const arrival = observations.find(({ at }) => at > (strays.at(-1)?.at ?? ''));
  const reroutedAt = findLastReroutingAt(move);
  // Either region's address will do then, but not that of a maintenance page.
  if (getStepData(move, switchTraffic)?.isShared) {
    const wasPageSeen = strays.some(
      ({ at, routedTo }) => routedTo.length === 0 && at > (reroutedAt ?? '') && at <= checkedAt,
    );
    return wasPageSeen ? Date.parse(checkedAt) + ttl_ms : 0;
  }

  // A health check may lead users away again, as to a maintenance page. A cache explains only the old region's address.
  const hasLasted = (answered_ms: number): boolean =>
    strays.every(
      ({ at, routedTo }) => at > checkedAt || Date.parse(at) <= answered_ms + (routedTo.length > 0 ? ttl_ms : 0),
    );

  const answered_ms = splitByEntrance(app.traffic).map((traffic, index) => {
    const seenAt = [arrival?.at, findNewAnswerAt(move, traffic.record), checkedAt].filter((at) => at !== undefined);
    // With routing by weight or location, a resolver may have had the new region all along.
    const times_ms =
      reroutedAt !== undefined && mayShareUsers(traffic)
        ? [Date.parse(reroutedAt) + getTrafficRules(traffic).propagation_s * 1000]
        : [...seenAt.map(Date.parse), ...(index === 0 ? [usersRouted_ms, writeVerified_ms] : [])];
    return times_ms.some(hasLasted) ? Math.min(...times_ms.filter(hasLasted)) : Date.parse(checkedAt);
  });
  return Math.max(...answered_ms) + ttl_ms;
}

/** Returns whether a further entrance failed before the move, or had not passed at its end. Nothing bounds its downtime. */
export const hasUnboundedEntrance = (move: Operation): boolean =>
  [move, ...move.request.choices].some(({ facts }) => facts.hasFailingEntrance) ||
  listUnverifiedEntrances(move).length > 0;

/** `verify` needs a few seconds beside its row of checks. If it takes longer, a request has probably failed. */
const MAX_VERIFY_OVERHEAD_S = 10;

/** Returns whether `verify` found nothing that refutes an earlier test write. */
export function hasVerifiedAtOnce(move: Operation): boolean {
  const { inARow = 1, every_s = 0 } = getApprovedApp(move)?.verify ?? {};
  const took_s = secondsSince(move.steps.get('verify')?.startedAt, getMilestones(move).writeVerified_ms);
  const hasFailingEntrance = move.notes.some(
    ({ note }) => note.kind === 'entrances-checked' && note.failing.length > 0,
  );
  return took_s <= (inARow - 1) * every_s + MAX_VERIFY_OVERHEAD_S && !hasFailingEntrance;
}
