import type { NewEvent } from '../../core/events/events.ts';
import { getHeartbeatInterval_s } from '../../core/operation/folds/interruption.ts';
import { findIntentHolder } from '../../core/operation/intent.ts';
import type { Operation } from '../../core/operation/operation.ts';
import { secondsSince } from '../../core/operation/waiting.ts';
import type { Placement } from '../../core/plan/placement/placement.ts';
import { findSignOfAppAtHome } from '../../core/reconciler/home-evidence.ts';
import { findInterruption, wouldUndoMissedMoveHome } from '../../core/steps/interruption.ts';
import type { ApplicationHistory, ReconcilerDependencies } from '../ledger/recent-operations.ts';
import type { Guard } from '../steps/guard.ts';
import { doBothRegionsClaimWriter } from './disputed-writer.ts';

const ACTOR = 'muster:reconciler';

/**
 * Writes heartbeats to a promote's stream, so that a gap shows that Muster was interrupted. After a gap, records
 * whether people may have moved the application home. The steps wait for that record (core/runner/holds.ts).
 */
export async function recordInterruptionCheck(
  history: ApplicationHistory,
  { ledger, now_ms }: ReconcilerDependencies,
  guard: Guard,
): Promise<void> {
  const now = new Date(now_ms).toISOString();
  const candidates = new Set([history.operations[0], findIntentHolder(history.operations)]);
  for (const operation of candidates) {
    if (operation === undefined || !wouldUndoMissedMoveHome(operation, now)) continue;
    const interruption = findInterruption(operation, now);
    if (interruption?.backHomeEvidence !== undefined) continue;
    const checkEvent = interruption && (await observeAfterInterruption(operation, history, guard));
    const isHeartbeatDue = secondsSince(operation.activity?.lastEventAt, now_ms) >= getHeartbeatInterval_s(operation);
    const event =
      checkEvent ?? (isHeartbeatDue ? ({ type: 'reconciler-ran', by: ACTOR, data: {} } as const) : undefined);
    if (event !== undefined) await ledger.append(ledger.op(operation.id), () => event);
  }
}

/** Returns the event that says whether the application is back home, or undefined unless two observations agree. */
async function observeAfterInterruption(
  operation: Operation,
  { app }: ApplicationHistory,
  guard: Guard,
): Promise<NewEvent | undefined> {
  const findSign = async (placement: Placement) =>
    findSignOfAppAtHome(operation, placement, await doBothRegionsClaimWriter(app, placement));
  const firstPlacement = await guard.observePlacement();
  const sign = await findSign(firstPlacement);
  if (sign === undefined || sign !== (await findSign(await guard.waitAndObserve()))) return undefined;
  return { type: 'interruption-checked', by: ACTOR, data: { observedAt: firstPlacement.at, sign } };
}
