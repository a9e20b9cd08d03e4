/** A write that a database has acknowledged. */
export interface Commit {
  readonly at_ms: number;
  /** The region whose code made it. */
  readonly region: string;
  /** The region whose database took it. */
  readonly writer: string;
}

/** A job or an event. It is made with a user's write, and a run of it counts only if that run could write too. */
export interface Item extends Commit {
  readonly id: number;
  /** The FIFO group of a job. */
  readonly group?: string;
  /** Its sender gives each region's queue a copy. */
  readonly isInBothQueues?: true;
  readonly runs: Commit[];
  /** Why an event will never run. */
  dropped?: 'rule-off' | 'function-stopped' | 'retries-exhausted';
}
