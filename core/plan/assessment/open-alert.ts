/** An alert about users that neither the all-clear nor a successful move has ended. */
export interface OpenAlert {
  readonly since: string;
  /** True unless the watch saw all users fail. */
  readonly isPartial: boolean;
  /** The region that fails, if both serve users and the other works. */
  readonly failingRegion?: string;
}
