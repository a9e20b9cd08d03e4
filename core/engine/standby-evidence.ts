import type { VerdictPart } from './verdict/reasons.ts';

/** The drill's steps whose failure lasts. The others test replication and DNS, which the watch and the hourly checks read again. */
export const LASTING_STEPS = ['scale-test', 'health-checks', 'smoke-tests'] as const;
export type LastingStep = (typeof LASTING_STEPS)[number];

/** The kind and the end of an operation in which the standby served. */
export interface Proof {
  readonly kind: string;
  readonly at: string;
}

/** What only drills and moves can show of the standby. It is stored, because the index forgets failed drills. */
export interface DrillResults {
  /** These results include the operations up to this event of the application's app# stream. */
  readonly throughSeq: number;
  readonly failures: readonly { readonly step: LastingStep; readonly name: string; readonly what: string }[];
  readonly lastServed?: Proof;
  /** Like `lastServed`, but the operation also started tasks. */
  readonly lastStarted?: Proof;
  /** The id of a drill that Muster could not read, unless a drill has passed since. */
  readonly unreadDrill?: string;
}

/** What one observation shows of the application in the standby. */
export interface StandbyHealth {
  /**
   * Three states are the team's design. `cold`: a service runs no task until a move. `idle`: the standby needs a move's
   * writer, workers or open listener. `closed`: only a CDN or proxy can reach it.
   */
  readonly state: 'serves' | 'cold' | 'idle' | 'closed' | 'unseen';
  /** The standby's answer, or why there is none. */
  readonly detail: string;
  readonly parts: readonly VerdictPart[];
}
