import type { DatabaseObserved } from '../../../core/aws/topology.ts';
import { findInstance, findPlannedInstance, formatCreateInstanceCommand } from '../../../core/data/added-instance.ts';
import { formatInstances, isInstanceServing } from '../../../core/data/database-state.ts';
import { getLastDecisionTime } from '../../../core/engine/waiting.ts';
import type { Failure } from '../../base/errors.ts';
import { isRetryable } from '../../base/retryable.ts';
import type { Decision, RefusalHandling, StepContext } from '../../engine/runner/step.ts';
import { createInstanceChange, type InstanceAction } from '../add-instance.ts';
import { secondsSince } from './stuck.ts';

type Context = Pick<StepContext, 'operation' | 'state' | 'now_ms'>;

/** Half as long again as the plan's guess. */
const MAX_WAIT_S = 15 * 60;
/** Muster retries a refusal that may pass for so long. */
const RETRY_REFUSAL_S = 120;
/** An instance that AWS has accepted is listed long before this. */
const LISTED_WITHIN_S = 180;
const PASSING_STATUSES: readonly string[] = ['creating', 'deleting', 'rebooting', 'starting'];

/** Returns what to do until a headless standby has an instance that serves, whoever created it. Undefined once it has. Pure. */
export function decideInstance(
  { standbyCluster }: DatabaseObserved,
  context: Context,
): Decision<InstanceAction, never> | undefined {
  const { operation, state } = context;
  const instance = findPlannedInstance(operation.plan, 'before-move');
  if (instance === undefined) return undefined;
  if (!standbyCluster.known) return { do: 'wait', why: standbyCluster.why, blind: true };
  const cluster = standbyCluster.value;
  if (cluster.instances.some(isInstanceServing)) return undefined;
  const { to } = operation.plan;
  const { status } = findInstance(cluster, instance.id) ?? {};
  const isOtherComing = cluster.instances.some((other) => other.status === 'creating');
  const why = `${instance.cluster} needs an instance that serves, and has ${formatInstances(cluster.instances)}`;
  if (status === undefined && !isOtherComing) {
    if (secondsSinceFirstTry(context) < LISTED_WITHIN_S)
      return { do: 'change', changes: [createInstanceChange(instance, cluster, to)] };
    return pauseForInstance(`${why}. Another cluster may have the name ${instance.id}`, { instance, cluster }, to);
  }
  const since = state?.resumedAt ?? state?.startedAt;
  const isComing = isOtherComing || PASSING_STATUSES.includes(status ?? '');
  return isComing && (since === undefined || secondsSince(since, context) < MAX_WAIT_S)
    ? { do: 'wait', why }
    : pauseForInstance(why, { instance, cluster }, to);
}

export function handleInstanceRefusal(
  action: InstanceAction,
  failure: Failure,
  context: Context,
): RefusalHandling | undefined {
  if (isRetryable(failure) && secondsSinceFirstTry(context) < RETRY_REFUSAL_S) return undefined;
  const why = `AWS refused to create the instance ${action.instance.id}: ${failure.text}`;
  return { ...pauseForInstance(why, action, context.operation.plan.to), certain: false };
}

/** Counts only tries since people last decided something. */
function secondsSinceFirstTry(context: Context): number {
  const decidedAt = getLastDecisionTime(context.operation, context.state);
  const tried = context.state?.acted.find(({ act, at }) => act.kind === 'create-instance' && at >= decidedAt);
  return tried === undefined ? 0 : secondsSince(tried.at, context);
}

function pauseForInstance(why: string, { instance, cluster }: InstanceAction, region: string) {
  const other = { ...instance, id: `${instance.cluster}-1`, class: 'OTHER_CLASS' };
  return {
    do: 'pause',
    why: `${why.replace(/\.$/, '')}. Press Retry, or first create an instance of another class`,
    more: { commands: [formatCreateInstanceCommand(region, other, cluster.engine)] },
  } as const;
}
