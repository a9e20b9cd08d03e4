import { hasSharedAddresses } from '../../aws/alias.ts';
import { mayShareUsers } from '../../aws/record-sets.ts';
import { listFurtherEntrances } from '../../base/config/entrances.ts';
import type { StandbyWriteRisk, UsersStayed } from '../../base/last-writer.ts';
import { isFenceConfirmed } from '../../events/fence.ts';
import { hasReachedGoal } from '../../operation/goal-state.ts';
import type { Operation } from '../../operation/operation.ts';
import { listUserObservations } from '../../operation/users.ts';
import { isWorkerService } from '../../plan/capacity/capacity-calls.ts';
import { isMoveFromHome } from '../../plan/plan.ts';
import { getApprovedApp } from '../../plan/terms.ts';
import { getLatestFenceVerdict, isStopLeftToPeople } from '../fence/verdict.ts';
import { hasStandbyStayedEmpty, wasInterrupted } from './empty-standby.ts';

export const hasRoute53AcceptedChange = ({ notes }: Pick<Operation, 'notes'>): boolean =>
  notes.some(({ note }) => note.kind === 'record-change-accepted');

/**
 * Returns how a user can have written to the standby's database since this promote, or undefined if none can. Unknown
 * counts as written. Pure.
 */
export const findStandbyWriteRisk = (promote: Operation): StandbyWriteRisk | undefined =>
  findWriteRiskWhileRunning(promote) ?? (promote.ended && 'unobserved');

/** Like `findStandbyWriteRisk`, until the promote's end. The reconciler records where users are only until then. */
export function findWriteRiskWhileRunning(promote: Operation): StandbyWriteRisk | undefined {
  const { facts, plan } = promote;
  // A promote that finds the writer moved knows nothing of where users were before.
  if (plan.database.method === 'adopt' || facts.lastWriter !== undefined) return 'traffic';
  const couldServe = !hasStandbyStayedEmpty(promote);
  if (couldServe && mayHaveSentUsers(promote)) return 'traffic';
  const switchedAt = findFirstSwitchTime(promote);
  if (switchedAt !== undefined && mayHomeHaveRunSince(promote, switchedAt)) return 'switch';
  return couldServe && mayUsersHaveMovedUnseen(promote) ? 'unobserved' : undefined;
}

/**
 * Returns what is known of a promote that moved the writer, and paused before the standby served users. People may then
 * keep home's database. Undefined for any other move.
 */
export function findUsersStayed(move: Operation): UsersStayed | undefined {
  const { ended, plan, steps } = move;
  if (!isMoveFromHome(plan) || !hasReachedGoal(move, 'promote-database')) return undefined;
  if ([...steps.values()].every(({ pause }) => pause === undefined)) return undefined;
  const stepId = steps.get('switch-traffic')?.outcome === 'skipped' ? 'verify' : 'switch-traffic';
  // If users cannot be moved, `keep` may be the only way to serve them. At other steps, any doubt rules it out.
  const isRoutingStuck = (steps.get('set-switches')?.pause ?? steps.get(stepId)?.pause) !== undefined;
  const risk = findWriteRiskWhileRunning(move);
  if (risk === 'traffic' || (risk !== undefined && !isRoutingStuck)) return undefined;
  const mayHaveLeft = mayHaveSentUsers(move) || mayUsersHaveMovedUnseen(move);
  return {
    writeRisk: findStandbyWriteRisk(move),
    until: ended?.at,
    workers: listStartedWorkers(move),
    ...(mayHaveLeft && hasStandbyStayedEmpty(move) && { reliesOnEmptyStandby: true }),
    ...(!isRoutingStuck && ended === undefined && { allowsNoRisk: true }),
  };
}

function mayHaveSentUsers(promote: Operation): boolean {
  const { plan, steps } = promote;
  if (steps.has('verify') && steps.get('switch-traffic')?.outcome !== 'skipped') return true;
  if (hasReachedGoal(promote, 'switch-traffic') || hasRoute53AcceptedChange(promote)) return true;
  const regions = new Set(listUserObservations(promote).flatMap(({ routedTo }) => routedTo));
  return !regions.has(plan.from) || regions.has(plan.to);
}

/** Returns from when a switch may have led to the standby, or undefined. Any switch may be the one to the database. */
function findFirstSwitchTime({ notes, steps }: Operation): string | undefined {
  const step = steps.get('set-switches');
  const seenSetAt = notes.find(({ note }) => note.kind === 'switch-seen' && note.isSet)?.at;
  if (step === undefined || step.outcome === 'not-needed') return seenSetAt;
  const wasCalled = step.acts.some(
    ({ act, acceptedAt, refusedAt }) => act.kind === 'set-switch' && (acceptedAt !== undefined || !refusedAt),
  );
  // After a Skip, people may set the switches by hand.
  return wasCalled || seenSetAt !== undefined || step.status === 'done' ? step.startedAt : undefined;
}

/** Returns false only if home's fence was confirmed by `at`, and Muster has had no cause to doubt it since. */
function mayHomeHaveRunSince(promote: Operation, at: string): boolean {
  const { fenceActs, fenceLifted, states } = promote.home;
  const earlierFence = getLatestFenceVerdict({ ...promote, home: { ...promote.home, fence: undefined } });
  const fences = [earlierFence, promote.home.previousFence, getLatestFenceVerdict(promote)].filter((one) => !!one);
  return (
    isStopLeftToPeople(promote) ||
    fenceLifted !== undefined ||
    !fences.some((one) => one.at <= at) ||
    fences.some(({ fence }) => !isFenceConfirmed(fence)) ||
    [...fenceActs, ...states.filter(({ state }) => state === 'lost' || state === 'open')].some((one) => one.at > at)
  );
}

/** Muster's resolvers show a change of the traffic only after some time, and only for their own locations. */
function mayUsersHaveMovedUnseen(promote: Operation): boolean {
  const { noReturn, steps } = promote;
  const traffic = getApprovedApp(promote)?.traffic;
  if (traffic !== undefined && mayShareUsers(traffic)) return true;
  // Observations omit a further name that shows no region, as API Gateway's may.
  if (traffic && listFurtherEntrances(traffic).some(({ standby }) => hasSharedAddresses(standby.target))) return true;
  if (wasInterrupted(promote) || steps.get('switch-traffic')?.acts.some(({ acceptedAt }) => acceptedAt)) return true;
  return listUserObservations(promote).some(
    ({ at, hasSilentResolver, routedTo }) => at >= (noReturn?.at ?? '') && (hasSilentResolver || routedTo.length === 0),
  );
}

/** Returns the names of the workers that the move has started in its target, or found running there. */
function listStartedWorkers(move: Operation): readonly string[] {
  const { services = [], workers = [] } = getApprovedApp(move) ?? {};
  const names = [...services.filter(isWorkerService), ...workers].map(({ name }) => name);
  if (hasReachedGoal(move, 'switch-workers')) return names;
  const started = [...move.steps.values()]
    .flatMap(({ acts }) => acts)
    .flatMap(({ act }) => {
      if (act.kind === 'enable-worker' && act.region === move.plan.to) return act.worker.name;
      return act.kind === 'set-capacity' && act.region === move.plan.to && act.capacity.desired > 0
        ? act.service.name
        : [];
    });
  return names.filter((name) => started.includes(name));
}
