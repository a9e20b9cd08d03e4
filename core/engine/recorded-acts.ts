import { isSameAct } from '../aws/acts.ts';
import type { EventData, LedgerEvent } from './ledger.ts';

/** A change in the ledger. For irreversible calls, it also has AWS's answer. */
export type RecordedAct = EventData['step-acting'] & {
  readonly at: string;
  readonly acceptedAt?: string;
  /** AWS has refused every try so far, and Muster tries again. */
  readonly refusedAt?: string;
};

/**
 * Records that AWS accepted the act. The old state that the accepted try found counts, because earlier tries may have
 * been refused for minutes.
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
