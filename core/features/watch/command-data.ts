import type { OperationKind } from '../../base/kinds.ts';
import type { OperationOutcome } from '../../engine/ledger.ts';
import type { Phase } from '../../slack/messages/state.ts';

/** The lines of `npx muster watch --json`, one each time there is news. */
export interface WatchCommandData {
  readonly operation: {
    readonly id: string;
    readonly application: string;
    readonly kind: OperationKind;
    readonly phase: Phase['phase'];
    /** All of it in one sentence or two. */
    readonly says: string;
    readonly needsPeople: boolean;
    /** Null if it has not ended. */
    readonly outcome: OperationOutcome | null;
  };
  /** What happened since the last answer's `upTo`, in Slack's mrkdwn, each with its time. */
  readonly lines: readonly string[];
  readonly upTo: string;
}
