import { filterRecordSetsByName, isRoutedByLocation, mayShareUsers } from '../aws/record-sets.ts';
import { getTrafficOfName } from '../base/config/entrances.ts';
import type { ApplicationConfig } from '../base/config/schema.ts';
import { mayMove } from '../base/mode.ts';
import { refuse } from '../base/refusals.ts';
import { err } from '../base/result.ts';
import { findServesBothObstacle } from '../config/serves-both.ts';
import { getTrafficRules } from '../traffic/kinds.ts';
import { checkOneWriter, isRescue } from './one-writer.ts';
import type { Topology } from './placement/topology.ts';
import { areUsersServed, classifyUsers } from './placement/user-state.ts';
import { isMove, isMoveFromHome, type PlanResult } from './plan.ts';

/**
 * Refuses a move that can wait, if it could lose writes, repeat work, or strand users or a live drill's jobs. Only a
 * request's first plan comes here, so an operation that is under way goes on. Pure.
 */
export function withRequestRefusals(result: PlanResult, app: ApplicationConfig, topology: Topology): PlanResult {
  // In a lower mode, the plan is only advice for a move by hand.
  if (!result.ok || !isMove(result.value.plan) || !mayMove(app)) return result;
  const { plan, facts } = result.value;
  const { replayWarning, unlistedQueues = [], unsafeMove } = topology.earlier ?? {};
  const canWait = canMoveWait(result, app, topology);

  const stopRefusal = canWait && areUsersServed(facts.users) ? checkOneWriter(plan, app, topology) : undefined;
  if (stopRefusal !== undefined) return err(stopRefusal);
  if (canWait && replayWarning !== undefined) return err(refuse('stream-repeats', { warning: replayWarning }));
  if (canWait && unsafeMove !== undefined) return err(refuse('unsafe-move', unsafeMove));

  // A live drill must not leave home if its failback would be refused.
  const sharedName = !isMoveFromHome(plan) || plan.drill?.isLive ? findSharedName(app, topology) : undefined;
  if (canWait && plan.oneRegion !== undefined && sharedName !== undefined) {
    const what = `a failback must stop ${app.standby} for ${plan.oneRegion.join(', ')}, but ${sharedName} would then send users to both regions, so some would keep getting errors`;
    const otherWay = findServesBothObstacle(app) ? '' : ', or set up `serves: both` (docs/guides/both-regions.md)';
    const fix = `give each such table \`writes: any-region\`${otherWay}. Both regions then write to it, which can lose updates`;
    return err(refuse('unsafe-move', { what, fix }));
  }

  // A real move goes on, because its jobs follow once the file lists their queue.
  if (unlistedQueues.length > 0 && plan.drill?.isLive && isMoveFromHome(plan))
    return err(refuse('unlisted-queues', { queues: unlistedQueues.join(', '), application: plan.application }));

  return result;
}

export function canMoveWait(result: PlanResult, app: ApplicationConfig, topology: Topology): boolean {
  if (!result.ok) return false;
  const { plan, facts } = result.value;
  // A health check may have moved users away from a failing home, and the watch may know more than this observation.
  const mayUsersFail = facts.alert !== undefined || classifyUsers(facts.users) === 'suspect' || isRescue(app, topology);
  return !plan.forced && facts.verdict === 'healthy' && !mayUsersFail && !topology.isFailbackUnfinished;
}

/** Returns a name that sends users to both regions once a failback has restored its record sets. */
const findSharedName = (app: ApplicationConfig, { formerRecordSets, recordSets }: Topology): string | undefined =>
  getTrafficRules(app.traffic).rewrittenNames.find((name) => {
    const formerSets = filterRecordSetsByName(name, formerRecordSets ?? []);
    const restoredSets = filterRecordSetsByName(name, recordSets?.known ? recordSets.value : []).map((set) => {
      const former = formerSets.find((one) => one.type === set.type && one.setIdentifier === set.setIdentifier);
      return { ...set, target: (former ?? set).target };
    });
    const entrance = getTrafficOfName(app.traffic, name);
    return restoredSets.length === 0 ? isRoutedByLocation(entrance) : mayShareUsers(entrance, restoredSets);
  });
