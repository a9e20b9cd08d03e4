/** A permission that a role needs for a move, to check with IAM's policy simulator. Strings may contain placeholders. */
export interface NeededRight {
  /** The role's name. Null means the role of the promote state machine, whose name CloudFormation generates. */
  readonly role: string | null;
  readonly rolePath?: string;
  /** Null for Muster's own account. */
  readonly account: string | null;
  /** The stack that creates the role, unless that is the main stack or the other account's `Access-*`. */
  readonly stackId?: string;
  readonly action: string;
  /** True if only a failback needs the action, so that a denial is a warning instead of a failure. */
  readonly isFailbackOnly?: true;
  /** The region that gets the call. */
  readonly region: string;
  readonly context: Readonly<Record<string, string | readonly string[]>>;
  /** The resources, each with the applications that need it. */
  readonly appNamesByArn: Readonly<Record<string, readonly string[]>>;
}
