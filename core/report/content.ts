import type { StoreLoss } from '../data/store.ts';
import type { OperationOutcome } from '../events/events.ts';
import type { RunMode } from '../plan/live-drill.ts';
import type { PastRunMetrics, ReportCriterion } from './criteria.ts';
import type { Finding } from './findings/fold.ts';
import type { Participant, ReportedVote } from './people.ts';
import type { RoundDecision } from './rounds.ts';
import type { TimelineSpan } from './timeline.ts';

/** A step that people take by hand: plain sentences, and the lines that they paste into a shell. */
export interface Instruction {
  readonly text: string;
  readonly commands: readonly string[];
}

/** The report's files in the Slack thread, once they have another hash than the report. */
export interface OutdatedFiles {
  readonly postedAt: string;
  /** Null for files that 0.12.0 or an earlier release posted. */
  readonly hash: string | null;
  /** What the ledger has recorded about the operation since, in words. */
  readonly changes: readonly string[];
}

/** The data that a report needs in addition to its own operation. */
export interface ReportContext {
  readonly findings: readonly Finding[];
  /** Earlier runs of the application, oldest first. */
  readonly pastRuns: readonly PastRunMetrics[];
}

/**
 * Everything that an auditor needs to know of an operation, from the ledger alone, in plain words and with times in
 * UTC. A null value was not measured, not recorded or not done, and the report says so. The same ledger gives the same
 * report, and the same hash.
 */
export interface OperationReport {
  readonly version: 1;
  readonly id: string;
  readonly nature: RunMode;
  /** The kind of operation, the application and the regions. */
  readonly title: string;
  readonly application: string;
  readonly scenario: { readonly reason: string; readonly home: string };
  readonly criteria: readonly ReportCriterion[];
  readonly scope: {
    readonly from: string;
    readonly to: string;
    readonly database: string;
    readonly services: readonly string[];
    /** A sentence for each service whose count was raised to match its recent load. Absent if there are none. */
    readonly counts?: readonly string[];
    readonly traffic: string;
    /** Each entrance with its planned target. Absent without `traffic.entrances`. */
    readonly entrances?: readonly { readonly record: string; readonly target: string; readonly says: string }[];
  };
  readonly plan: { readonly hash: string; readonly toolVersion: string; readonly expectedLoss: string };
  readonly participants: readonly Participant[];
  readonly decisions: readonly RoundDecision[];
  readonly votes: readonly ReportedVote[];
  readonly timeline: readonly TimelineSpan[];
  /** How the operation ended. Null while it is running. */
  readonly result: {
    readonly outcome: OperationOutcome;
    readonly why: string;
    readonly at: string;
    readonly writer: string;
    readonly traffic: string;
    readonly fence: string;
    readonly standby: string;
  } | null;
  /** The data loss of each table and bucket. Absent if muster.yaml named none. */
  readonly data?: readonly StoreLoss[];
  /** How many jobs have followed, and whether others wait. Absent if the move knows of no queue. */
  readonly jobs?: string;
  readonly checks: readonly { readonly what: string; readonly outcome: string; readonly detail: string }[];
  /** The resources that the operation changed, and whether each still differs. Null if drift was not measured. */
  readonly drift:
    | readonly {
        readonly resource: string;
        readonly before: string;
        readonly after: string;
        readonly now: string;
      }[]
    | null;
  /** How a promote could be faster. Left out if Muster knows no way. */
  readonly hint?: string;
  /** How to find the lost rows. Left out unless a forced promote has moved a database. */
  readonly lostRows?: readonly Instruction[];
  readonly deviations: readonly string[];
  readonly failback: readonly string[];
  readonly findings: readonly Finding[];
  readonly past: readonly PastRunMetrics[];
  readonly ledger: { readonly events: number; readonly votes: number; readonly head: string };
  /** The hash of the data behind the report, and not of its wording. For older operations, see released/report.ts. */
  readonly contentHash: string;
  readonly outdatedFiles?: OutdatedFiles;
}
