/** An application of a group that the request does not move. */
export interface LeftOutMember {
  readonly application: string;
  /** From 1. */
  readonly wave: number;
  readonly why: string;
  /** It had an operation of its own, so later waves wait for it all the same. */
  readonly isAwaited?: true;
  /** It ran in the standby already. Left out before version 4 of the ledger. */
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
