import type { DatabaseObserved } from '../../../core/aws/topology.ts';
import { getMoveRules, needsWritesStopped } from '../../../core/data/kinds.ts';
import { FENCE_STEP_PARTS } from '../../../core/engine/fence/decide.ts';
import type { RecordedAct } from '../../../core/engine/recorded-acts.ts';
import { getLatestFenceVerdict } from '../../../core/steps/fence/verdict.ts';
import type { Decision, StepContext } from '../../engine/runner/step.ts';
import { observeFence } from '../fence/fence-home.ts';
import { findNewestCall } from './calls.ts';
import { escalateIfStuck, proposeFallback } from './stuck.ts';

type Context = Pick<StepContext, 'app' | 'operation' | 'state' | 'now_ms'>;

export const OLD_REGION_CALL_MS = 3_000;
/** CloudWatch has a data point a minute. */
const POLL_INTERVAL_S = 3;

/** Returns whether a planned move has stopped the old region, and has yet to see its last writes arrive. */
export const isAwaitingLastWrites = (context: Context): boolean =>
  needsWritesStopped(context.operation.plan) &&
  context.operation.steps.get('fence')?.status === 'done' &&
  findNewestCall(context, 'switchover')?.acceptedAt === undefined;

/** Returns whether tasks run again in the old region. The fence then no longer marks the last write. */
export async function isOldRegionRestarted(context: StepContext): Promise<boolean> {
  if (!isAwaitingLastWrites(context)) return false;
  const scope = { plan: context.operation.plan, app: context.app, parts: FENCE_STEP_PARTS };
  const { services } = await observeFence(scope, context.config, OLD_REGION_CALL_MS);
  return services.some((service) => service.ok && service.value.running + service.value.desired > 0);
}

/** Waits or asks people if the kind of database holds up the call. Returns undefined if the call can go out. */
export function decideIfObstructed(
  observation: DatabaseObserved,
  isRestarted: boolean,
  called: RecordedAct | undefined,
  context: Context,
): Decision<never, never> | undefined {
  const { plan } = context.operation;
  const fence = getLatestFenceVerdict(context.operation);
  const fencedAt = fence?.fence === 'fenced' && !isRestarted ? fence.at : undefined;
  const obstacle = getMoveRules(plan).findCallObstacle?.(observation, fencedAt);
  if (obstacle === undefined) return undefined;
  const { why, isLasting } = obstacle;
  if (!isLasting) return escalateIfStuck(context, called, why) ?? { do: 'wait', why, every_s: POLL_INTERVAL_S };
  const next = `Abort keeps the application in ${plan.from}. To finish by hand, see docs/steps.md, section "promote-database"`;
  return proposeFallback(context, why) ?? { do: 'pause', why: `${why}, so the move could lose writes. ${next}` };
}
