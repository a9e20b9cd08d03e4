import { findOpenVetoWindow } from '../../operation/armed.ts';
import type { Operation } from '../../operation/operation.ts';
import { formatSlackTimeWithSeconds } from '../../wording/text.ts';

/** Returns when Muster moves by itself, or undefined outside a veto window. */
export function formatArmedMoveAnnouncement(operation: Operation): string | undefined {
  const { endsAt } = findOpenVetoWindow(operation) ?? {};
  return (
    endsAt && `Muster moves ${operation.application} to ${operation.plan.to} at ${formatSlackTimeWithSeconds(endsAt)}`
  );
}
