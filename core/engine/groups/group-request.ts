/** An application of a group that the request does not move. */
export interface LeftOutMember {
  readonly application: string;
  /** The wave's number, starting at 1. */
  readonly wave: number;
  readonly why: string;
  /** True if the application had its own operation running. Later waves still wait for the application. */
  readonly isAwaited?: true;
  /** True if the application already ran in the standby. Absent before ledger version 4. */
  readonly isInStandby?: true;
}

/** One request for many applications. Each of their operations records it in full, so a group needs no stream. */
export interface GroupRequest {
  /** Made like an operation's id, with the group's name in place of an application's. */
  readonly id: string;
  readonly name: string;
  readonly members: readonly { readonly application: string; readonly wave: number; readonly operation: string }[];
  readonly leftOut: readonly LeftOutMember[];
}
