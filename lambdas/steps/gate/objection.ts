import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import { COUNTED_CHECKS } from '../../../core/plan/checks.ts';
import type { Placement } from '../../../core/plan/placement.ts';
import { assessAtGate, isBeforeGate, listOpenNeeds } from '../../../core/steps/diagnosis/gate.ts';
import { toObservedOrThrottled } from '../../base/errors.ts';
import type { StepContext } from '../../engine/runner/step.ts';
import { observePlacement } from '../../plan/observe-placement.ts';
import { type MoveBlocker, readRecordSetsOnce } from '../blockers.ts';
import { observeLoadBalancers } from './observe-load-balancers.ts';

/** Of two regions that fail alike, the target looks better in 4 of 10 observations, and in so many in a row once in 200. */
const CONFIRMING_OBSERVATIONS = 6;

/** What a step's role may read. The gate adds no right, and what it does not ask is no objection. */
export type GateScope = 'everything' | 'tasks' | 'health-pages';

const observe = (app: ApplicationConfig, scope: GateScope, from: string): Promise<Placement> =>
  scope === 'everything'
    ? observePlacement({ ...app, workers: [] }, undefined, COUNTED_CHECKS)
    : observeLoadBalancers(app, from, scope === 'tasks');

/**
 * Assesses the move again, and returns why it must not begin, or undefined. One observation without any failure is enough,
 * unless the gate `wasClosed`: polling must not open it by luck.
 */
export async function findObjection(
  context: StepContext,
  scope: GateScope,
  wasClosed: boolean,
): Promise<MoveBlocker | undefined> {
  const { configuredApp: app, operation } = context;
  if (!isBeforeGate(operation)) return undefined;
  const needsRoute53 = scope === 'everything' && listOpenNeeds(operation).some(({ api }) => api === 'route-53');
  const pendingRecordSets = needsRoute53 ? readRecordSetsOnce(context).then(toObservedOrThrottled) : undefined;
  const placements: Placement[] = [];
  while (placements.length < CONFIRMING_OBSERVATIONS) {
    const [placement, recordSets] = await Promise.all([observe(app, scope, operation.plan.from), pendingRecordSets]);
    const assess = () => assessAtGate(operation, app, { placement, recordSets, earlier: { placements } });
    const { objections, target, users } = assess();
    if (objections.length > 0) return { why: objections.map(({ says }) => says).join('. '), isTransient: true };
    placements.push(placement);
    const isTargetInDoubt =
      target.known &&
      target.value.ok > 0 &&
      target.value.ok < target.value.of &&
      !(users.known && users.value.ok === 0);
    // Counted twice, a single failure of a needed API shows.
    const hasFailure = assess().objections.length > 0 || isTargetInDoubt;
    if (placements.length === 1 && !wasClosed && !hasFailure) break;
  }
  return undefined;
}
