import type { ServiceConfig } from '../../core/base/config/schema.ts';
import type { Side } from '../../core/base/side.ts';
import { SIDES } from '../../core/base/side.ts';
import { isAdjustmentDue } from '../../core/operation/adjustment-due.ts';
import { findReturnToBothRegions } from '../../core/operation/rotation.ts';
import { isWorkerService } from '../../core/plan/capacity/capacity-calls.ts';
import { findDueRollback, hasLaterPendingRollback } from '../../core/reconciler/due.ts';
import { getBestEffortOptions } from '../base/client-options.ts';
import { tryCall } from '../base/errors.ts';
import { createCapacityClient } from '../compute/capacity.ts';
import type { ApplicationHistory, ReconcilerDependencies } from '../ledger/recent-operations.ts';
import type { Guard } from '../steps/guard.ts';
import { observeStandbyPin } from '../traffic/rotation.ts';
import { recordNoteOnce } from './rollback-log.ts';

const CALL_TIMEOUT_MS = 3_000;

/**
 * Releases the extra capacity once both regions serve again and the bake time is over. Both have users, so this lowers
 * only the minimums, and each service's auto scaling lowers the count.
 */
export async function restoreIdleMinimums(
  { app, operations }: ApplicationHistory,
  deps: ReconcilerDependencies,
  guard: Guard,
): Promise<void> {
  const bake = findReturnToBothRegions(operations, app);
  if (bake === undefined || !isAdjustmentDue(bake.bakeEnd_ms, undefined, deps.now_ms)) return;
  const { operation } = bake;
  const services = app.services.filter((service) => !isWorkerService(service));
  if (services.length === 0 || operation.notes.some(({ note }) => note.kind === 'idle-minimums-set')) return;
  // Wait for a newer request's rollback, which would restore the higher minimums that the request found.
  const isBusy =
    operations.some(({ ended }) => ended === undefined) || findDueRollback(operations, app, deps.now_ms) !== undefined;
  if (isBusy && SIDES.some((side) => hasLaterPendingRollback(app[side], operation, operations, app))) return;
  const pin = await observeStandbyPin(app, CALL_TIMEOUT_MS);
  if (pin?.known !== true) return;
  const lowerMinimums = async (side: Side): Promise<boolean> => {
    if ((await guard.check({ kind: 'keep-capacity', region: app[side] })) !== undefined) return false;
    const client = createCapacityClient(app[side], side, getBestEffortOptions(app, CALL_TIMEOUT_MS));
    const lowerMinimum = async (service: ServiceConfig): Promise<void> => {
      const wanted = side === 'home' && pin.value ? service.active : service.idle;
      const { min, max } = await client.observe(service);
      if (min !== undefined && min > wanted.min) await client.setBounds(service, { min: wanted.min, max });
    };
    return (await Promise.all(services.map((service) => tryCall(lowerMinimum(service))))).every(({ ok }) => ok);
  };
  if ((await Promise.all(SIDES.map(lowerMinimums))).includes(false)) return;
  const step = operation.plan.rotation === undefined ? 'scale-out' : 'set-rotation';
  await recordNoteOnce(deps.ledger, operation.id, step, { kind: 'idle-minimums-set', isStandbyOut: pin.value });
}
