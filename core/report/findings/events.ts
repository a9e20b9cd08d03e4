/**
 * The events of findings in drill#. A finding is a fault that an operation showed and that people have to fix.
 * `finding` is its id, which begins with that of its operation.
 */
export interface FindingEvents {
  'finding-opened': FindingRef & { readonly what: string };
  'finding-assigned': FindingRef & {
    /** The id of the person in muster.yaml who must fix the finding. */
    readonly owner: string;
    /** The due date, such as `2026-12-24`. */
    readonly due: string;
  };
  'finding-closed': FindingRef & { readonly how: string };
  /**
   * Records the Slack message that lists an operation's findings. `upTo` is the sequence number of the newest finding
   * event that the message shows.
   */
  'findings-drawn': {
    readonly operation: string;
    readonly channel: string;
    readonly ts: string;
    readonly thread: string;
    readonly upTo: number;
  };
}

interface FindingRef {
  readonly finding: string;
  /** The id of the operation that revealed the finding. */
  readonly operation: string;
  /**
   * The id of the dialog that produced this event, used to ignore a duplicate submission. Absent if Muster opened the
   * finding itself.
   */
  readonly click?: string;
}

declare module '../../events/events.ts' {
  interface EventData extends FindingEvents {}
}
