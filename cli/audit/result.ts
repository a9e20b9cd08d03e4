import type { Side } from '../../core/base/side.ts';
import type { Verdict } from '../../core/engine/verdict/reasons.ts';

/** What `muster audit` has found. `--json` prints it, and the text and the page show it. All texts are plain. */
export interface Audit {
  readonly version: 1;
  /** UTC, ISO 8601. */
  readonly at: string;
  readonly account: string;
  /** The worst of the applications. At best `unknown` if none was found, or if a failed read may have hidden one. */
  readonly verdict: Verdict['answer'];
  readonly applications: readonly ApplicationAudit[];
  /** What belongs to no application, and the reads that failed in the search for applications. */
  readonly notChecked: readonly string[];
  /** The number of calls to AWS, by IAM action. */
  readonly calls: Readonly<Record<string, number>>;
}

export interface ApplicationAudit {
  readonly name: string;
  readonly verdict: Verdict['answer'];
  readonly home: string;
  readonly standby: string;
  /** From the users to the data. */
  readonly parts: readonly Part[];
  /** Null without a database, or without a recent measurement. */
  readonly lag_s: number | null;
  /** What Muster would do if home were lost now. Null if it cannot be planned. */
  readonly promote: AuditedPromote | null;
  /** Failures first, warnings last. */
  readonly findings: readonly Finding[];
  /** The ids of the checks that passed. */
  readonly passed: readonly string[];
  /** The values that no API tells, and that the audit has used. */
  readonly assumed: readonly string[];
  readonly notChecked: readonly string[];
}

/** One layer of an application, with its resource in each region. For `traffic`, that is the load balancer. */
export interface Part extends Readonly<Record<Side, PartResource>> {
  /** Unique within the application, such as `database` or `service web`. */
  readonly id: string;
  readonly kind: 'traffic' | 'service' | 'worker' | 'database' | 'store' | 'cache';
  /** For `traffic`, the name that users ask for. */
  readonly name: string;
}

export interface PartResource {
  /** `named`: the account or muster.yaml names one. `absent`: a complete listing has none. */
  readonly state: 'named' | 'absent' | 'not-seen';
  readonly name: string | null;
}

export interface Finding {
  readonly check: string;
  readonly verdict: 'fail' | 'unknown' | 'warn';
  readonly what: string;
  readonly fix: string;
  /** The `id` of the part that it concerns. Null if it concerns no single part. */
  readonly part: string | null;
  /** Null if it concerns no single region. */
  readonly side: Side | null;
}

export interface AuditedPromote {
  readonly method: string | null;
  readonly methodTitle: string;
  readonly loss_s: number | null;
  /** An estimate, from the least to the most. */
  readonly downtime_s: readonly [number, number];
  readonly steps: readonly { readonly title: string; readonly region: string; readonly calls: readonly string[] }[];
}
