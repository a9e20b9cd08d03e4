import { formatCountNouns } from '../../compute/kinds.ts';
import { keepsOldWriterRunning, needsWritesStopped } from '../../data/kinds.ts';
import { hasSwitches } from '../../drivers/switches.ts';
import type { Operation } from '../../operation/operation.ts';
import { getPreviousCapacity } from '../../operation/undo.ts';
import { getApprovedApp } from '../../plan/terms.ts';
import { findUncopiedLoss } from '../../plan/uncopied-database.ts';
import { findHiddenFailoverReason } from './forced.ts';

/**
 * Returns whether a person skipped the pause about other database clients. Skipping the check of whether the move will
 * help does not count.
 */
export function areOtherClientsAccepted({ notes, steps }: Operation): boolean {
  const skippedAt = steps.get('promote-database')?.gateSkippedAt;
  if (skippedAt === undefined) return false;
  const gateNote = notes.findLast(
    ({ at, note, step }) =>
      step === 'promote-database' && at < skippedAt && (note.kind === 'gate-closed' || note.kind === 'gate-opened'),
  );
  return gateNote?.note.kind !== 'gate-closed';
}

/**
 * Returns whether tasks may have run in the target after the fence, while a `switches` entry pointed to the old
 * database.
 */
function mayTargetHaveRunEarly({ plan, request, steps }: Operation): boolean {
  if (plan.proxies !== undefined && !hasSwitches(request.terms.app ?? {})) return false;
  const { acts = [], outcome } = steps.get('set-switches') ?? {};
  const wasStoppedAgain = acts.some(
    ({ act, change }) =>
      act.kind === 'set-capacity' && act.capacity.desired === 0 && change && getPreviousCapacity(change).desired > 0,
  );
  return wasStoppedAgain || outcome === 'skipped' || outcome === 'unconfirmed';
}

/** Returns why Muster's own switchover may have lost writes, although it waited for all writes made before the fence. */
export function findSwitchoverLossDoubt(operation: Operation): string | undefined {
  const { facts, plan } = operation;
  const reason = findUncopiedLoss(operation) ?? findHiddenFailoverReason(operation);
  if (reason !== undefined) return reason;
  if (!needsWritesStopped(plan) && !(plan.database.method === 'adopt' && keepsOldWriterRunning(plan))) return undefined;
  if (areOtherClientsAccepted(operation)) return 'other clients may have written to the old database';
  if (!facts.expectedLoss_s.known) return facts.expectedLoss_s.why;
  return mayTargetHaveRunEarly(operation)
    ? `${formatCountNouns(getApprovedApp(operation))} in ${plan.to} may have written to the old database through a switch`
    : undefined;
}
