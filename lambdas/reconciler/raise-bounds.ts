import { planCapacityRaise } from '../../core/aws/capacity.ts';
import { isSameIgnoringWording } from '../../core/base/same.ts';
import { getSide } from '../../core/base/side.ts';
import { getComputeRules } from '../../core/compute/kinds.ts';
import type { Note } from '../../core/events/notes.ts';
import { type HeldMinimum, listMinimumsToRelease } from '../../core/operation/held-minimums.ts';
import { findIntentHolder, getIntent } from '../../core/operation/intent.ts';
import type { Operation } from '../../core/operation/operation.ts';
import { isWorkerService } from '../../core/plan/capacity/capacity-calls.ts';
import { applyPlanToApp } from '../../core/plan/targets.ts';
import { getApprovedAppOr } from '../../core/plan/terms.ts';
import { findDueRollback, hasLaterPendingRollback } from '../../core/reconciler/due.ts';
import { getStepData } from '../../core/runner/step-data.ts';
import { scaleOut } from '../../core/steps/scale-out/definition.ts';
import { verify } from '../../core/steps/verify/definition.ts';
import { getBestEffortOptions } from '../base/client-options.ts';
import { toFailureCause, tryCall } from '../base/errors.ts';
import { isRetryableRefusal } from '../base/retryable.ts';
import { createCapacityClient } from '../compute/capacity.ts';
import type { ApplicationHistory, ReconcilerDependencies } from '../ledger/recent-operations.ts';
import type { Guard } from '../steps/guard.ts';
import { recordNoteOnce } from './rollback-log.ts';

const CALL_TIMEOUT_MS = 3_000;
const BOUNDS_SET_NOTE: Note = { kind: 'scaling-bounds-set' };

/**
 * Sets the scaling bounds that a move left unset because Application Auto Scaling did not answer. Retries every minute
 * until it observes them.
 */
export async function retryScalingBounds(
  history: ApplicationHistory,
  deps: ReconcilerDependencies,
  guard: Guard,
): Promise<void> {
  const operation = findIntentHolder(history.operations);
  if (operation?.ended === undefined || !lacksScalingBounds(operation)) return;

  const { plan } = operation;
  const approvedApp = getApprovedAppOr(history.app, operation);
  const app = applyPlanToApp(plan, approvedApp);
  const client = createCapacityClient(plan.to, 'standby', getBestEffortOptions(app, CALL_TIMEOUT_MS));
  const services = app.services.filter(
    (service) => getComputeRules(service).canLackBounds && plan.without?.includes(service.name) !== true,
  );
  const observations = await Promise.all(
    services.map(async (service) => ({ service, result: await tryCall(client.observe(service)) })),
  );

  const capacityRaises = observations.flatMap(({ service, result }) => {
    // Use the configured minimum. The plan's higher one is temporary, and the time to lower it may have passed.
    const { min } = (approvedApp.services.find(({ name }) => name === service.name) ?? service).active;
    // Raise the desired count too, because the old bounds may have capped it.
    const capacity = result.ok ? planCapacityRaise(result.value, { ...service.active, min }) : undefined;
    return capacity === undefined ? [] : [{ service, capacity }];
  });
  if (capacityRaises.length === 0) {
    if (observations.every(({ result }) => result.ok))
      await recordNoteOnce(deps.ledger, operation.id, 'scale-out', BOUNDS_SET_NOTE);
    return;
  }

  for (const { service, capacity } of capacityRaises) {
    const change = isWorkerService(service)
      ? ({ kind: 'start-worker', section: 'services', name: service.name } as const)
      : ({ kind: 'keep-capacity' } as const);
    if ((await guard.check({ ...change, region: plan.to })) !== undefined) continue;

    const result = await tryCall(client.set(service, capacity));
    if (!result.ok && result.failure.kind === 'refused' && !isRetryableRefusal(result.failure))
      await recordNoteOnce(deps.ledger, operation.id, 'scale-out', {
        kind: 'scaling-bounds-refused',
        service: service.name,
        ...toFailureCause(result.failure),
      });
  }
}

/** Lowers the minimums that a move temporarily raised to the desired count. Keeps any that people have since changed. */
export async function releaseHeldMinimums(
  history: ApplicationHistory,
  deps: ReconcilerDependencies,
  guard: Guard,
): Promise<void> {
  const operation = findIntentHolder(history.operations);
  const heldMinimums = operation === undefined ? [] : listMinimumsToRelease(operation, history.operations, deps.now_ms);
  if (operation === undefined || heldMinimums.length === 0) return;
  const { app } = history;
  const { region } = getIntent(operation).capacity;
  // Wait for a later operation's rollback, which would restore the raised minimum that it found.
  const isRollbackDue = findDueRollback(history.operations, app, deps.now_ms) !== undefined;
  if (isRollbackDue && hasLaterPendingRollback(region, operation, history.operations, app)) return;
  if ((await guard.check({ kind: 'keep-capacity', region })) !== undefined) return;
  const client = createCapacityClient(region, getSide(app, region), getBestEffortOptions(app, CALL_TIMEOUT_MS));
  const releaseMinimum = async ({ service: name, heldMin, minToRestore }: HeldMinimum): Promise<void> => {
    const service = app.services.find((candidate) => candidate.name === name);
    const observation = service && (await client.observe(service));
    if (service !== undefined && observation?.min === heldMin)
      await client.setBounds(service, { min: minToRestore, max: observation.max });
  };
  const results = await Promise.all(heldMinimums.map((minimum) => tryCall(releaseMinimum(minimum))));
  if (results.every(({ ok }) => ok))
    await recordNoteOnce(deps.ledger, operation.id, 'scale-out', { kind: 'minimum-released' });
}

function lacksScalingBounds(operation: Operation): boolean {
  const { bounds: unsetBounds } = getStepData(operation, verify) ?? getStepData(operation, scaleOut) ?? { bounds: [] };
  return unsetBounds.length > 0 && !operation.notes.some(({ note }) => isSameIgnoringWording(note, BOUNDS_SET_NOTE));
}
