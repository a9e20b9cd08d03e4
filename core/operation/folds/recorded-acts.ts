import { isSameAct } from '../../aws/acts.ts';
import type { EventData, LedgerEvent } from '../../events/events.ts';

/** A step's AWS call as the ledger recorded it, with the time when AWS accepted or refused the call. */
export type RecordedAct = EventData['step-acting'] & {
  readonly at: string;
  readonly acceptedAt?: string;
  /** When AWS refused the call. Muster retries such a call. A move of the writer loses this with any unclear try. */
  readonly refusedAt?: string;
};

/**
 * Marks the recorded call as accepted by AWS. Replaces `before` with the state just before the accepted attempt,
 * because the first attempt may have been minutes earlier.
 */
export function markActAccepted(
  recorded: RecordedAct,
  { at, data }: Extract<LedgerEvent, { type: 'step-accepted' }>,
): RecordedAct {
  if (!isSameAct(recorded.act, data.act)) return recorded;
  const { change } = recorded;
  const changeUpdate =
    change === undefined || data.before === undefined ? {} : { change: { ...change, before: data.before } };
  return { ...recorded, ...changeUpdate, acceptedAt: at };
}

export const markActRefused = (
  acts: readonly RecordedAct[],
  { at, data }: Extract<LedgerEvent, { type: 'step-noted' }>,
): readonly RecordedAct[] =>
  acts.map((recorded) => (isSameAct(recorded.act, data.refused) ? { ...recorded, refusedAt: at } : recorded));

/** A refusal no longer shows that a move of the writer had no effect, once another try has had no clear answer. */
export function forgetMoveRefusal(acts: readonly RecordedAct[]): readonly RecordedAct[] {
  const call = acts.findLast(({ act }) => act.kind === 'move-writer');
  if (call?.refusedAt === undefined) return acts;

  const { refusedAt: _, ...unanswered } = call;
  return acts.map((recorded) => (recorded === call ? unanswered : recorded));
}
