import type { FailedAdjustment } from '../../core/aws/changes.ts';
import { isSameIgnoringWording } from '../../core/base/same.ts';
import type { StepId } from '../../core/base/step-rules.ts';
import type { EventData } from '../../core/events/events.ts';
import type { Note } from '../../core/events/notes.ts';
import type { Ledger } from '../ledger/ledger.ts';

/**
 * Returns whether the ledger already has these failures with the same causes. It ignores the text of a failure, because
 * details such as a timeout's length change each time.
 */
export const areFailuresRecorded = (
  recordedFailures: readonly FailedAdjustment[] | undefined,
  failures: readonly FailedAdjustment[],
): boolean =>
  recordedFailures !== undefined &&
  isSameIgnoringWording(recordedFailures.map(toFailureKey), failures.map(toFailureKey));

const toFailureKey = ({ resource, region, why }: FailedAdjustment): unknown => ({ resource, region, why });

/**
 * Records what is left to undo, unless the ledger says so already. The operation's own clean-up may have ended
 * meanwhile.
 */
export async function recordRollback(ledger: Ledger, id: string, data: EventData['operation-undone']): Promise<void> {
  await ledger.append(ledger.op(id), (records) => {
    const recordedRollbacks = records.flatMap(({ event }) => (event.type === 'operation-undone' ? [event.data] : []));
    return areFailuresRecorded(recordedRollbacks.at(-1)?.left, data.left)
      ? undefined
      : { type: 'operation-undone', by: 'muster:reconciler', data };
  });
}

/** Records a note about work that the reconciler did for a step, unless the ledger already has that note. */
export async function recordNoteOnce(ledger: Ledger, id: string, step: StepId, note: Note): Promise<void> {
  await ledger.append(ledger.op(id), (records) =>
    records.some(({ event }) => event.type === 'step-noted' && isSameIgnoringWording(event.data.note, note))
      ? undefined
      : { type: 'step-noted', by: 'muster:reconciler', data: { step, note } },
  );
}
