import type { Note } from '../events/notes.ts';
import { findApprovedRound, getCurrentRound, type Operation } from './operation.ts';

/** Why the runner has stopped trying to move the writer: the call is held, or its approval has lapsed. */
export type StoppedCall = Extract<Note, { kind: 'call-held' | 'approval-lapsed' }> & { readonly at: string };

const CALL_NOTE_KINDS: readonly Note['kind'][] = ['call-held', 'call-released', 'approval-lapsed', 'call-given-up'];

/** Returns the runner's record that it has stopped trying, unless it has since tried, given up, or got a new approval. */
export function findStoppedCall(operation: Operation): StoppedCall | undefined {
  const { database, notes, plan } = operation;
  const entry = notes.findLast(({ step, note }) => step === 'promote-database' && CALL_NOTE_KINDS.includes(note.kind));
  if (entry?.note.kind !== 'call-held' && entry?.note.kind !== 'approval-lapsed') return undefined;

  // An earlier try, or a person, may have begun the move after all.
  const isOvertaken =
    database !== undefined &&
    database.at > entry.at &&
    (database.movement !== 'settled' || database.writer === plan.to);
  const isCurrent = entry.note.round === findApprovedRound(operation)?.round;
  return isCurrent && !isOvertaken ? { ...entry.note, at: entry.at } : undefined;
}

/** Returns why the approved call has stopped, while its fallback is on offer. A renewal gives that reason itself. */
export function findStopBehindOffer(operation: Operation): StoppedCall | undefined {
  const round = getCurrentRound(operation);
  return round?.decision === undefined && !round?.isRenewal ? findStoppedCall(operation) : undefined;
}

/** Returns whether declining the fallback brings a new plan, because only the open offer keeps Muster from asking. */
export function doesDeclineReplan(operation: Operation): boolean {
  const stop = findStopBehindOffer(operation);
  return stop !== undefined && (stop.kind === 'approval-lapsed' || stop.awaits === 'answer');
}
