import type { Side } from '../../core/base/side.ts';
import type { Verdict } from '../../core/events/verdict.ts';

/** The result of `muster audit`, from which the JSON, text and HTML outputs are made. All strings are plain text. */
export interface Audit {
  readonly version: 1;
  /** UTC, ISO 8601. */
  readonly at: string;
  readonly account: string;
  /** The worst verdict of all applications. At best `unknown` if none was found, or if a failed read may have hidden one. */
  readonly verdict: Verdict['answer'];
  readonly applications: readonly ApplicationAudit[];
  /** Notes on the resources that belong to no application, and on the reads that failed during discovery. */
  readonly notChecked: readonly string[];
  /** The number of calls to AWS, by IAM action. */
  readonly calls: Readonly<Record<string, number>>;
}

export interface ApplicationAudit {
  readonly name: string;
  /** The DNS names of all its entrances, the main one first. */
  readonly names: readonly string[];
  readonly verdict: Verdict['answer'];
  readonly home: string;
  readonly standby: string;
  /** The application's parts in request order: traffic first, data stores and caches last. */
  readonly parts: readonly Part[];
  /** The replication lag. Null without a database, or without a recent measurement. */
  readonly lag_s: number | null;
  /** What Muster would do if home were lost now. Null if it cannot be planned. */
  readonly promote: AuditedPromote | null;
  /** Failures first, warnings last. */
  readonly findings: readonly Finding[];
  /** The ids of the checks that passed. */
  readonly passed: readonly string[];
  /** The values that the audit guessed, because no API provides them. */
  readonly assumed: readonly string[];
  readonly notChecked: readonly string[];
}

/** One layer of an application, with its resource in each region. For `traffic`, that is the load balancer. */
export interface Part extends Readonly<Record<Side, PartResource>> {
  /** Unique within the application, such as `database`, `service web`, or `traffic api.example.com` for a further entrance. */
  readonly id: string;
  readonly kind: 'traffic' | 'service' | 'worker' | 'database' | 'store' | 'cache';
  /** The part's name. For `traffic`, the DNS name that users resolve. */
  readonly name: string;
}

export interface PartResource {
  /** `named`: the account or muster.yaml names the resource. `absent`: a complete listing does not contain it. */
  readonly state: 'named' | 'absent' | 'not-seen';
  readonly name: string | null;
}

export interface Finding {
  readonly check: string;
  readonly verdict: 'fail' | 'unknown' | 'warn';
  readonly what: string;
  readonly fix: string;
  /** The `id` of the affected part. Null if the finding is not about a single part. */
  readonly part: string | null;
  /** The affected region. Null if the finding is not about a single region. */
  readonly side: Side | null;
}

export interface AuditedPromote {
  readonly method: string | null;
  readonly methodTitle: string;
  readonly loss_s: number | null;
  /** The estimated downtime, as minimum and maximum. */
  readonly downtime_s: readonly [number, number];
  /** Set if people move the application. Their time and the record's TTL add to `downtime_s`. */
  readonly isByHand?: true;
  readonly steps: readonly { readonly title: string; readonly region: string; readonly calls: readonly string[] }[];
}
