/** One question to IAM: may this role make this change of a move? Its texts may contain placeholders. */
export interface NeededRight {
  /** Null for the role of the promote's state machine, which CloudFormation names. */
  readonly role: string | null;
  readonly rolePath?: string;
  /** Null for Muster's own account. */
  readonly account: string | null;
  readonly action: string;
  /** No promote needs the action, so a denial only warns. */
  readonly isFailbackOnly?: true;
  /** The region that gets the call. */
  readonly region: string;
  readonly context: Readonly<Record<string, string | readonly string[]>>;
  /** The resources, each with the applications that need it. */
  readonly appNamesByArn: Readonly<Record<string, readonly string[]>>;
}
