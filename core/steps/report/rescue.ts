import { getMoveRules } from '../../data/kinds.ts';
import type { RescueSnapshot } from '../../events/report.ts';
import { mayHaveMovedApplication } from '../../operation/intent.ts';
import type { Operation } from '../../operation/operation.ts';
import { getStepData } from '../../runner/step-data.ts';
import { getMilestones, hasPassed } from '../diagnosis/milestones.ts';
import { promoteDatabase } from '../promote-database/definition.ts';
import { findHiddenFailoverReason, isForcedMove } from '../promote-database/forced.ts';

/** Returns the snapshot of writes that a forced failover left behind. `failbackCopyId` is a failback's copy of it. */
export function findRescueSnapshot(operation: Operation, failbackCopyId: string | null): RescueSnapshot | undefined {
  const { id, home, plan } = operation;
  const method = getStepData(operation, promoteDatabase)?.by;
  // Aurora takes this snapshot only in a managed failover.
  const hasFailedOver =
    hasPassed(getMilestones(operation).writerMoved_ms) && method !== 'detach' && method !== 'switchover';
  const state = home.rescue?.state;
  // A failover that Muster may have missed counts once its snapshot has appeared.
  const wasFailoverHidden = state !== undefined && findHiddenFailoverReason(operation) !== undefined;
  const mayHaveSnapshot = wasFailoverHidden || (isForcedMove(operation) && hasFailedOver);

  if (!getMoveRules(plan).maySnapshotLostWrites) return undefined;
  if (!mayHaveSnapshot || !mayHaveMovedApplication(operation) || state === 'deleted') return undefined;
  const snapshot = state === 'kept' ? (home.rescue?.snapshot ?? null) : failbackCopyId;
  if (snapshot === null && state === 'never-came') return undefined;
  const isAtRisk = snapshot === null && (state === 'refused' || state === 'failed');
  return { operation: id, region: plan.from, snapshot, ...(isAtRisk && { isAtRisk }) };
}
