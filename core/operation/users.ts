import { compareByTime } from '../base/order.ts';
import type { StepId } from '../base/step-rules.ts';
import { needsWritesStopped } from '../data/kinds.ts';
import { isFenceConfirmed } from '../events/fence.ts';
import { isServedOnlyByWorkers } from '../plan/capacity/capacity-calls.ts';
import { areUsersDown, classifyUsers, type UserState } from '../plan/placement/user-state.ts';
import type { UsersObserved } from '../plan/placement/users.ts';
import { getApprovedApp } from '../plan/terms.ts';
import type { RecordedAct } from './folds/recorded-acts.ts';
import type { Operation } from './operation.ts';

/**
 * Returns the observations of whether users are served, oldest first. They come from each plan and from the
 * reconciler's checks every minute. Empty in ledger versions 2 and 3.
 */
export function listUserObservations({ request, rounds, users }: Operation): readonly UsersObserved[] {
  const planned = [request.choices[0]?.facts.users, ...rounds.map(({ facts }) => facts.users)].filter(
    (observation) => observation !== undefined,
  );
  // A plan sends no routine write, so it takes the warning of the nearest observation that has tried one.
  // A write that failed after the writer had moved says nothing about the time before.
  const addWarning = (observation: UsersObserved): UsersObserved => {
    const tested =
      users.findLast(({ at }) => at <= observation.at) ?? (planned[0]?.writeWarning ? planned[0] : users[0]);
    return tested?.writeWarning &&
      observation.canWrite === 'all' &&
      tested.writer === observation.writer &&
      tested.regions.join() === observation.regions.join()
      ? { ...observation, writeWarning: tested.writeWarning }
      : observation;
  };
  return [...planned.map(addWarning), ...users].toSorted(compareByTime);
}

/** A step's new observation includes no test write, so it takes the warning of the reconciler's last one. */
export function withLastWriteWarning<Facts extends { readonly users?: UsersObserved }>(
  facts: Facts,
  move: Pick<Operation, 'users'>,
): Facts {
  const { writer, writeWarning } = move.users.findLast(({ canWrite }) => canWrite === 'all') ?? {};
  return writeWarning !== undefined && facts.users?.canWrite === 'all' && facts.users.writer === writer
    ? { ...facts, users: { ...facts.users, writeWarning } }
    : facts;
}

/** Returns the state of a move's newest observation, and since when it has held. `since` is undefined without one. */
export function getUserState(move: Operation): { readonly state: UserState; readonly since: string | undefined } {
  const observations = listUserObservations(move);
  const state = classifyUsers(observations.at(-1));
  return { state, since: observations[observations.findLastIndex((users) => classifyUsers(users) !== state) + 1]?.at };
}

export const findLastKnownUsers = (move: Operation): UsersObserved | undefined =>
  listUserObservations(move).findLast((users) => classifyUsers(users) !== 'unknown');

/**
 * Returns whether the fence interrupts users. A planned move may stop only workers, which users notice only if the
 * workers serve them.
 */
function isFenceNoticedByUsers(operation: Operation, plan: Operation['plan']): boolean {
  const app = getApprovedApp(operation);
  return plan.forced || needsWritesStopped(plan) || (app !== undefined && isServedOnlyByWorkers(app));
}

/**
 * Returns the times of Muster's changes that may interrupt users, oldest first. Each outdates earlier observations of
 * users.
 */
export function listUserImpactTimes(operation: Operation): readonly string[] {
  const { rounds, steps } = operation;
  const fenceStartedAt = steps.get('fence')?.startedAt;
  // Use the plan that applied when the fence started, because a planned move may have become a forced move since.
  const { plan } =
    rounds.findLast(({ decision }) => decision?.outcome === 'approved' && decision.at <= (fenceStartedAt ?? '')) ??
    operation;
  const callTimes = (['early-traffic', 'promote-database', 'stop-writes', 'switch-traffic'] as const).map(
    (step) => steps.get(step)?.acts.find(({ act }) => act.kind !== 'create-instance')?.at,
  );
  const fencedAt = isFenceNoticedByUsers(operation, plan) ? fenceStartedAt : undefined;
  return [fencedAt, ...callTimes].filter((at) => at !== undefined).toSorted();
}

const listStepsThatStopUsers = (operation: Operation): readonly StepId[] => [
  ...(isFenceNoticedByUsers(operation, operation.plan) ? (['fence'] as const) : []),
  'promote-database',
  'stop-writes',
];

/** Returns Muster's first call that interrupts users. Only earlier observations can show whether users were already down. */
export const findFirstUserStoppingAct = (operation: Operation): RecordedAct | undefined =>
  listStepsThatStopUsers(operation)
    .flatMap((step) => operation.steps.get(step)?.acts ?? [])
    .filter(({ act }) => act.kind !== 'create-instance')
    .toSorted(compareByTime)[0];

/**
 * Returns whether to check users before this step's next call, because it is the first call that interrupts them. The
 * check is skipped if users are already down, so that it does not delay their recovery.
 */
export function shouldCheckUsersBefore(operation: Operation, step: StepId): boolean {
  const newest = listUserObservations(operation).at(-1);
  if (newest === undefined || areUsersDown(newest) || operation.facts.verdict === 'lost') return false;
  return listStepsThatStopUsers(operation).includes(step) && findFirstUserStoppingAct(operation) === undefined;
}

/** Returns the newest observation, unless Muster has changed something since that users notice. */
export function getCurrentUserObservation(operation: Operation): UsersObserved | undefined {
  const newest = listUserObservations(operation).at(-1);
  if (newest === undefined || wasFencedSince(operation, newest)) return undefined;
  return newest.at >= (listUserImpactTimes(operation).at(-1) ?? '') ? newest : undefined;
}

/**
 * Returns whether the region that served users was fenced after the observation. Uses the times of the fence's calls,
 * because the step may wait for minutes before its first call. Ignores calls after the operation's end, when users are
 * no longer observed.
 */
function wasFencedSince(operation: Operation, users: UsersObserved): boolean {
  const { ended, home, plan, steps } = operation;
  if (!users.regions.includes(plan.from) || !isFenceNoticedByUsers(operation, plan)) return false;
  const confirmations = home.fence !== undefined && isFenceConfirmed(home.fence.fence) ? [home.fence] : [];
  const fenceEvents = [...(steps.get('fence')?.acts ?? []), ...home.fenceActs, ...confirmations];
  return fenceEvents.some(({ at }) => at > users.at && at <= (ended?.at ?? at));
}

/**
 * Returns whether the move interrupts these users, by moving their database writer or stopping their region. A DNS
 * change alone interrupts no one.
 */
export function isInterruptedByMove(operation: Operation, { regions, writer }: UsersObserved): boolean {
  const { plan, steps } = operation;
  const mayBeInOldRegion = regions.length === 0 || regions.includes(plan.from);
  const stopsOldRegion = isFenceNoticedByUsers(operation, plan) || (steps.get('stop-writes')?.acts.length ?? 0) > 0;
  return writer === plan.from || (mayBeInOldRegion && stopsOldRegion);
}
