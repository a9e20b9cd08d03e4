import { listStandbyWriteWarnings } from '../../data/standby-writes.ts';
import { hasReachedGoal } from '../../operation/goal-state.ts';
import type { Operation } from '../../operation/operation.ts';
import { isKeepingHome, withLaterUsers } from '../../plan/keep-home.ts';
import type { ReportedLoss } from '../../plan/loss.ts';
import { wasInterrupted } from '../switch-traffic/empty-standby.ts';

/** Returns whether a `keep` of home gave up a database in which no user or worker wrote. Unknown counts as written. */
function wasStandbyUnwritten(keep: Operation): boolean {
  const { facts, plan, steps, users } = keep;
  if (!isKeepingHome(plan) || wasInterrupted(keep) || !hasReachedGoal(keep, 'fence')) return false;
  // Home may have served users while a switch still led to the standby's database.
  if ((steps.get('set-switches')?.outcome ?? 'not-needed') !== 'not-needed') return false;
  const regions = { home: plan.to, standby: plan.from };
  const stayed = withLaterUsers(regions, facts.lastWriter, users)?.usersStayed;
  return stayed !== undefined && listStandbyWriteWarnings(regions, stayed).length === 0;
}

/** Returns the database's loss in a move with `keep`, or undefined for any other move. Pure. */
export function findKeptLoss(move: Operation): ReportedLoss | undefined {
  const { database, from } = move.plan;
  if (database.choice === undefined) return undefined;
  const givenUpText = `${database.choice.givenUp} in ${from}`;
  return wasStandbyUnwritten(move)
    ? { rpo_s: 0, how: `no user wrote to ${givenUpText}` }
    : { rpo_s: null, how: `not measured: you gave up any writes that only ${givenUpText} has` };
}
