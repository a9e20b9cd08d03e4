import { type Act, isSameAct } from '../../aws/acts.ts';
import type { StepId } from '../../base/step-rules.ts';
import type { LedgerEvent, VoteChoice } from '../../events/events.ts';

declare module '../../events/events.ts' {
  interface EventData {
    /**
     * abort#: no abort takes effect after this event. `how` says why: a step makes an irreversible call, the writer was
     * seen in the target region, or the operation ends. `seen` also voids a pending abort.
     */
    'no-return': { readonly step: StepId; readonly act: Act; readonly how: 'called' | 'seen' | 'ended' };
    /** abort#: the call had no effect after all, and an abort is possible again. */
    'no-return-withdrawn': { readonly step: StepId; readonly act: Act; readonly why: string };
    /** abort#: from here on, Muster makes no irreversible call. */
    'abort-accepted': {
      /** The abort came during a failing call, and takes effect only when that call is withdrawn. */
      readonly isPending?: true;
      readonly identity: string;
      readonly slackUser: string;
      readonly reason?: string;
      readonly click: string;
    };
  }
}

/** Why an operation cannot be rolled back: it made an irreversible call, or the writer was seen at its target. */
export interface NoReturn {
  readonly how: 'called' | 'seen';
  readonly act: Act;
  readonly at: string;
}

/** An abort that was recorded before the point of no return. */
export interface AcceptedAbort {
  readonly identity: string;
  readonly slackUser: string;
  readonly reason: string | undefined;
  readonly at: string;
  /** Identifies the click or command that sent the abort, so that duplicate deliveries count once. */
  readonly clickId: string;
}

/** Returns whether this choice must be appended to the `abort#` stream before its vote event is written. */
export const usesAbortStream = (choice: VoteChoice): boolean => choice === 'abort';

/** The content of an operation's stream `abort#`. */
export interface AbortState {
  /** Points of no return that were not withdrawn. While there are any, no abort takes effect. */
  readonly standingNoReturns: readonly NoReturn[];
  /** When the newest irreversible call was recorded in the stream, even if it was withdrawn later. */
  readonly lastCalledAt: string | undefined;
  /** The operation is about to end, or has ended, so an abort comes too late. */
  readonly isOperationEnding: boolean;
  readonly abort: AcceptedAbort | undefined;
  /** An abort that waits until a failing call is withdrawn. */
  readonly pendingAbort?: AcceptedAbort;
}

/**
 * Counts the `no-return` entries for one call (`act`) since they were last withdrawn. More than one means that the call
 * was retried.
 */
export function countNoReturnEntries(events: readonly LedgerEvent[], act: Act): number {
  const withdrawalIndex = events.findLastIndex(
    ({ type, data }) => type === 'no-return-withdrawn' && isSameAct(data.act, act),
  );
  return events.slice(withdrawalIndex + 1).filter(({ type, data }) => type === 'no-return' && isSameAct(data.act, act))
    .length;
}

/**
 * Folds the stream that decides the race between an abort and a point of no return. A step appends `no-return` before
 * an irreversible call, and `approve` appends `abort-accepted`. Both are conditional appends to this one stream, so all
 * readers see the same order, and the first entry wins (docs/internals/decisions/approvals.md, "Ledger").
 */
export function foldAbort(events: readonly LedgerEvent[]): AbortState {
  let standingNoReturns: readonly NoReturn[] = [];
  let lastCalledAt: string | undefined;
  let isOperationEnding = false;
  let abort: AcceptedAbort | undefined;
  let pendingAbort: AcceptedAbort | undefined;
  for (const event of events) {
    switch (event.type) {
      case 'no-return': {
        const { how, act } = event.data;
        // Ignore a point of no return that was appended after an abort, because the abort has won.
        if (abort !== undefined) break;
        if (how === 'ended') {
          isOperationEnding = true;
          break;
        }

        // Another try changes nothing, but a move that shows overtakes a pending abort.
        const standing = standingNoReturns.find((entry) => isSameAct(entry.act, act));
        if (standing === undefined || how === 'seen') pendingAbort = undefined;
        if (standing?.how === 'called' || standing?.how === how) break;

        // A call replaces the sighting of the same move, which is withdrawn as soon as RDS no longer shows it.
        standingNoReturns = [...standingNoReturns.filter((entry) => entry !== standing), { how, act, at: event.at }];
        if (how === 'called') lastCalledAt = event.at;
        break;
      }
      case 'no-return-withdrawn': {
        const { act } = event.data;
        standingNoReturns = standingNoReturns.filter((entry) => !isSameAct(entry.act, act));
        if (pendingAbort && standingNoReturns.length === 0 && !isOperationEnding)
          abort ??= { ...pendingAbort, at: event.at };
        break;
      }
      case 'abort-accepted': {
        if (isOperationEnding) break;
        const { identity, slackUser, reason, click, isPending } = event.data;
        const accepted = { identity, slackUser, reason, at: event.at, clickId: click };
        if (standingNoReturns.length === 0) abort ??= accepted;
        else if (isPending) pendingAbort ??= accepted;
        break;
      }
      default:
        break;
    }
  }
  return { standingNoReturns, lastCalledAt, isOperationEnding, abort, ...(pendingAbort && !abort && { pendingAbort }) };
}
