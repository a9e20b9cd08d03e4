import type { ApplicationConfig } from '../base/config/schema.ts';
import { mayMove } from '../base/mode.ts';
import { refuse } from '../base/refusals.ts';
import { err } from '../base/result.ts';
import { checkOneWriter, isRescue } from './one-writer.ts';
import type { Topology } from './placement/topology.ts';
import { areUsersServed, classifyUsers } from './placement/user-state.ts';
import { isMove, isMoveFromHome, type PlanResult } from './plan.ts';

/**
 * Refuses a move that can wait, if it could lose writes, repeat work or, as a live drill, strand jobs. Only a
 * request's first plan comes here, so an operation that is under way goes on. Pure.
 */
export function withRequestRefusals(result: PlanResult, app: ApplicationConfig, topology: Topology): PlanResult {
  // In a lower mode, the plan is only advice for a move by hand.
  if (!result.ok || !isMove(result.value.plan) || !mayMove(app)) return result;
  const { plan, facts } = result.value;
  const { replayWarning, unlistedQueues = [], unsafeMove } = topology.earlier ?? {};

  // A health check may have moved users away from a failing home, and the watch may know more than this observation.
  const mayUsersFail = facts.alert !== undefined || classifyUsers(facts.users) === 'suspect' || isRescue(app, topology);
  const canWait = !plan.forced && facts.verdict === 'healthy' && !mayUsersFail && !topology.isFailbackUnfinished;

  const stopRefusal = canWait && areUsersServed(facts.users) ? checkOneWriter(plan, app, topology) : undefined;
  if (stopRefusal !== undefined) return err(stopRefusal);
  if (canWait && replayWarning !== undefined) return err(refuse('stream-repeats', { warning: replayWarning }));
  if (canWait && unsafeMove !== undefined) return err(refuse('unsafe-move', unsafeMove));

  // A real move goes on, because its jobs follow once the file lists their queue.
  if (unlistedQueues.length > 0 && plan.drill?.isLive && isMoveFromHome(plan))
    return err(refuse('unlisted-queues', { queues: unlistedQueues.join(', '), application: plan.application }));

  return result;
}
