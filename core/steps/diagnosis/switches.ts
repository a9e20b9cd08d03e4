import { getMoveRules } from '../../data/kinds.ts';
import { findDatabaseNameSwitch } from '../../drivers/switches.ts';
import type { Operation } from '../../operation/operation.ts';
import type { UsersObserved } from '../../plan/placement/users.ts';
import { getApprovedApp } from '../../plan/terms.ts';
import { isStandbyDetachedBy } from '../verify/detached-database.ts';

/**
 * Returns why writes fail while the database's DNS name still points to a lost region, or undefined. This is inferred
 * from the move's progress, because Route 53's API may be down with that region.
 */
export function findStuckNameFailure({ at, lostRegion, writer }: UsersObserved, move: Operation): string | undefined {
  const { ended, notes, plan, steps } = move;
  // Infer nothing if people moved the writer by hand, because they may have moved its DNS name too.
  if (lostRegion !== plan.from || writer !== plan.to || plan.database.method === 'adopt') return undefined;
  // After a detach, people give the application the database's own address, so it may no longer use the name.
  if (getMoveRules(plan).changesEndpoint && isStandbyDetachedBy(move)) return undefined;
  const state = steps.get('set-switches');
  const seenSetAt = notes.find(({ note }) => note.kind === 'switch-seen')?.at;
  if ([state?.acts[0]?.at, seenSetAt, state?.endedAt, ended?.at].some((time) => time !== undefined && time <= at))
    return undefined;
  const hostName = findDatabaseNameSwitch(getApprovedApp(move) ?? {})?.record;
  return hostName && `${hostName} still points to ${plan.from}, which does not answer`;
}

/**
 * Returns whether, at the time of the observation, a `switches` entry was changed but its old value could still be
 * cached.
 */
export function areSwitchesSettling({ at }: UsersObserved, { ended, steps }: Operation): boolean {
  const state = steps.get('set-switches');
  const [setAt, endedAt] = [state?.acts[0]?.at, state?.endedAt ?? ended?.at];
  return setAt !== undefined && at >= setAt && (endedAt === undefined || at < endedAt);
}
