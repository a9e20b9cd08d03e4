import { compareByTime } from '../base/order.ts';
import { needsWritesStopped } from '../data/kinds.ts';
import { isServedOnlyByWorkers } from '../plan/capacity-calls.ts';
import type { UsersObserved } from '../plan/users.ts';
import type { Operation } from './operation.ts';
import { getApprovedApp } from './terms.ts';

/**
 * Returns what was observed of the users during an operation, oldest first: for each plan, and by the reconciler every
 * minute. Empty in ledgers of versions 2 and 3.
 */
export const listUsersObserved = ({ request, rounds, users }: Operation): readonly UsersObserved[] =>
  [request.choices[0]?.facts.users, ...rounds.map(({ facts }) => facts.users), ...users]
    .filter((observation) => observation !== undefined)
    .toSorted(compareByTime);

/** Returns the times of Muster's own changes that may interrupt users, oldest first. An older observation is outdated. */
export function listUserImpactTimes(operation: Operation): readonly string[] {
  const { rounds, steps } = operation;
  const fenceStartedAt = steps.get('fence')?.startedAt;
  // A planned move may have become a forced one since.
  const { plan } =
    rounds.findLast(({ decision }) => decision?.outcome === 'approved' && decision.at <= (fenceStartedAt ?? '')) ??
    operation;
  const app = getApprovedApp(operation);
  // A fence stops the workers of a planned move, too: users notice if only workers serve them.
  const stopsUsers = plan.forced || needsWritesStopped(plan) || (app !== undefined && isServedOnlyByWorkers(app));
  const callTimes = (['early-traffic', 'promote-database', 'stop-writes', 'switch-traffic'] as const).map(
    (step) => steps.get(step)?.acts.find(({ act }) => act.kind !== 'create-instance')?.at,
  );
  const fencedAt = stopsUsers ? fenceStartedAt : undefined;
  return [fencedAt, ...callTimes].filter((at) => at !== undefined).toSorted();
}

/** Returns the newest observation, unless Muster has changed something since that users notice. */
export function getCurrentUsersObserved(operation: Operation): UsersObserved | undefined {
  const newest = listUsersObserved(operation).at(-1);
  return newest !== undefined && newest.at >= (listUserImpactTimes(operation).at(-1) ?? '') ? newest : undefined;
}
