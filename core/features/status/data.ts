import type { Day } from '../../base/calendar.ts';
import type { OperationKind } from '../../base/kinds.ts';
import type { Mode } from '../../base/mode.ts';
import type { DatabaseMethod } from '../../data/database-plan.ts';
import type { StoreLoss } from '../../data/store.ts';
import type { PersonLock } from '../../engine/ledger.ts';
import type { ReadinessFinding } from '../../engine/readiness.ts';
import type { Verdict } from '../../engine/verdict/reasons.ts';
import type { FollowUp } from '../../operations/follow-ups.ts';
import type { Objection } from '../../plan/assessment.ts';
import type { HomePartObservation, HomeVerdict } from '../../plan/home.ts';
import type { UsersObserved } from '../../plan/users.ts';
import type { Availability } from '../watch/availability.ts';

/**
 * The answer of `npx muster status --json`, from which `/dr status` is written too. Times are UTC, ISO 8601. A name
 * ends with its unit. An unknown value is null, never zero and never a guess, and `why` beside it gives the reason in
 * words. Values that are read only for a single application are null in the list of all.
 */
export interface StatusData {
  readonly at: string;
  /** Worst first. */
  readonly applications: readonly ApplicationStatus[];
  readonly selfTest: SelfTestStatus;
}

/** In the order of the list. Applications that need people come first. */
export const APPLICATION_STATES = [
  /** Home was left, and may work again beside the standby. */
  'unfenced',
  'home-lost',
  /** Users cannot write, and not because home fails. */
  'down',
  /** An operation waits for an approval or a decision. */
  'waiting',
  'home-impaired',
  'not-ready',
  /** Both regions should serve, and the standby is taken out. */
  'standby-out',
  /** It runs in the standby, and no cluster follows the writer. */
  'no-standby',
  /** An operation is under way and needs no action. */
  'moving',
  /** It runs in the standby. */
  'away',
  'ready',
] as const;
export type ApplicationState = (typeof APPLICATION_STATES)[number];

/** Where users are sent: a region, both, or neither. Null if no resolver answered. */
type TrafficDestination = { readonly to: string | 'both' | 'neither' | null; readonly why: string | null };

export interface ApplicationStatus {
  readonly application: string;
  /** Left out unless muster.yaml sets it. Below `move`, `promote` describes a move that only people can make. */
  readonly mode?: Mode;
  /** When Muster checked it. */
  readonly at: string;
  readonly state: ApplicationState;
  /** The answer in one sentence. */
  readonly says: string;
  /** Whether a promote would work. `promote.ready` says only that one can be requested. */
  readonly verdict: Verdict;
  readonly home: HomeStatus;
  readonly standby: {
    readonly region: string;
    /** Whether the other region follows the writer. Null if that is unknown, or if there is no database. */
    readonly follows: boolean | null;
    /** Since when it does not, as far as Muster's own operations tell. */
    readonly missingSince: string | null;
    /** Only with `serves: both`. `failing`: it is not out, and fails while home works. */
    readonly rotation?: 'in' | 'failing' | 'out';
  };
  /** Since when it runs in the standby. Null if it does not, or if Muster did not move it there. */
  readonly awaySince: string | null;
  /** The services below their active count, such as `jobs runs 0 of 2`. Left out unless a finished promote lacks only these. */
  readonly shortServices?: readonly string[];
  readonly traffic: TrafficStatus;
  /** Left out unless only people can tell which database has the newest data. */
  readonly dispute?: { readonly why: string; readonly next: string };
  /** Left out unless users' writes reach a database that has parted from the writer. */
  readonly twoWriters?: string;
  /** What moves have left to do, most dangerous first. */
  readonly followUps: readonly FollowUp[];
  /** Whether users can write now, and where. `outageSince` is the watch's. `isUnconfirmed`: as for home. */
  readonly users: Pick<
    UsersObserved,
    'canWrite' | 'isNameClosed' | 'mayAllFail' | 'regions' | 'writeDoubt' | 'writeFailure'
  > & {
    readonly outageSince: string | null;
    readonly isUnconfirmed?: true;
  };
  readonly operation: OperationStatus | null;
  /** The locks that people have set, oldest first. People who move or deploy the application must say why. */
  readonly locks: readonly PersonLock[];
  /** What `/dr promote` would propose now. */
  readonly promote: PromoteStatus;
  /** Null if the application has none. */
  readonly database: DatabaseStatus | null;
  readonly services: readonly ServiceStatus[];
  /** Scheduled actions that change the capacity of its services. */
  readonly schedules: readonly ScheduleStatus[];
  /** Regions whose scheduled actions Muster could not read. */
  readonly schedulesUnseen: readonly { readonly region: string; readonly why: string }[];
  /** Route 53's health check of the strategy `stop`. Null if there is none, or if Muster did not read it. */
  readonly healthCheck: HealthCheckStatus | null;
  /** Where each of `switches` leads. Left out if there are none, and in the list of all applications. */
  readonly switches?: readonly SwitchStatus[];
  /** The fence that stands since home was left. Null if there is none. */
  readonly fence: FenceStatus | null;
  /** What rehearsals left in the standby and Muster could not remove yet, one sentence each. */
  readonly leftovers: readonly string[];
  /**
   * Why Muster could not read its ledger. Then no operation, fence or lock is known, but there may be some. Null if it
   * was read.
   */
  readonly unread: string | null;
  /** Null in the list of all applications, like the two that follow. */
  readonly drills: DrillsStatus | null;
  readonly readiness: ReadinessStatus | null;
  /** Left out unless Muster may promote it by itself. */
  readonly armed?: { readonly veto_s: number; readonly maxLoss_s: number };
  /** Why Muster would not promote the armed application in any outage. Left out if no such reason is known. */
  readonly armedHold?: string;
  /** What people were last told about the service for users. Also null if they were told nothing yet. */
  readonly watch: WatchStatus | null;
  /**
   * Moves to the standby that were measured, from the last approval until the move was verified. 0 runs if there were
   * none.
   */
  readonly measured: { readonly runs: number; readonly p50_s: number | null; readonly p95_s: number | null };
}

export interface HomeStatus {
  readonly region: string;
  /** Null if Muster could not check home. `why` says so. */
  readonly verdict: HomeVerdict | null;
  readonly why: string | null;
  /** Home counts as impaired only because AWS denies Muster's calls. Left out otherwise. */
  readonly lacksRights?: true;
  /** Its front door, database, control plane and capacity, as seen from the standby. */
  readonly parts: readonly HomePartObservation[];
  readonly lookedAt: readonly string[];
  /** The verdict rests on one time-out, and a second answer follows. Left out otherwise. */
  readonly isUnconfirmed?: true;
}

export interface TrafficStatus {
  readonly names: readonly string[];
  readonly led: TrafficDestination;
  readonly addresses: readonly string[];
  /** The answers of each resolver and name server for the first name. */
  readonly answers: readonly DnsAnswer[];
}

export interface SwitchStatus {
  readonly name: string;
  /** Null if Muster could not read it. */
  readonly leadsTo: readonly string[] | null;
  /** Why it could not, or the switch's problems. */
  readonly why: string | null;
}

export interface DnsAnswer {
  readonly server: string;
  readonly kind: 'resolver' | 'name-server';
  readonly addresses: readonly string[];
  /** How long resolvers keep this answer. Null if there was none. */
  readonly ttl_s: number | null;
  readonly why: string | null;
}

export interface OperationStatus {
  readonly id: string;
  readonly kind: OperationKind;
  readonly requester: string;
  readonly requestedAt: string;
  /** What it does or waits for now, such as `waiting for 1 approval`. */
  readonly now: string;
  readonly needsPeople: boolean;
  /** Link to its message in Slack. Null if there is none yet. */
  readonly url: string | null;
}

export type PromoteStatus = ({ readonly ready: true } & MoveEstimate) | ({ readonly ready: false } & RefusalData);

/** The estimated cost of a move, from its plan. */
export interface MoveEstimate {
  readonly method: DatabaseMethod;
  /** The method in the words of its kind of database. */
  readonly methodTitle: string;
  readonly methodWhy: string;
  /** Why Muster proposes to stay. Null if it does not. */
  readonly stay: string | null;
  /** What speaks against the move, also after a total loss. Left out if nothing does. */
  readonly objections?: readonly Objection[];
  /** The largest measured loss. 0 only if neither the database nor a store loses anything. Null if it is unknown. */
  readonly loss_s: number | null;
  readonly lossWhy: string | null;
  /** The loss of each store beside the database. Null if muster.yaml names none. */
  readonly data: readonly StoreLoss[] | null;
  /** From the approval until the first served write. */
  readonly downtime_s: readonly [low: number, high: number];
  /** It may last longer, until an API answers that is silent now. */
  readonly isDowntimeOpen?: true;
  readonly notices: readonly string[];
}

export interface RefusalData {
  readonly code: string;
  readonly why: string;
  /** The next action. */
  readonly next: string;
}

export interface DatabaseStatus {
  readonly globalCluster: string;
  /** The region of the writer. Null if RDS names none, or did not answer. */
  readonly writer: string | null;
  /** The global cluster's, in AWS's words. */
  readonly status: string | null;
  readonly why: string | null;
  /**
   * The state of the standby's cluster, in AWS's words. Null if Muster could not read it. Then `why` has the reason.
   */
  readonly standby: string | null;
  /** A region that does not follow yet. */
  readonly resynchronising: readonly string[];
  readonly lag_ms: number | null;
  /** The age of the data point when it was read. */
  readonly lagAge_s: number | null;
  readonly lagWhy: string | null;
}

export interface ServiceStatus {
  readonly name: string;
  readonly region: string;
  /** What the counts count, in the singular: `task`, `pod`. */
  readonly countNoun: string;
  readonly running: number | null;
  readonly desired: number | null;
  readonly healthy: number | null;
  /** The suspended parts of its scaling, by AWS's names. */
  readonly suspended: readonly string[];
  readonly why: string | null;
}

export interface ScheduleStatus {
  readonly service: string;
  readonly region: string;
  readonly name: string;
  /** AWS's expression, such as `cron(0 22 * * ? *)`. */
  readonly when: string;
  readonly min: number | null;
  readonly max: number | null;
}

export interface HealthCheckStatus {
  /** A pinned health check keeps users in the standby, whatever happens to the flag. Null if that is unknown. */
  readonly isPinned: boolean | null;
  /** How many of Route 53's `checkers` see the flag that moves users to the standby. */
  readonly seesFlag: number | null;
  readonly checkers: number | null;
  readonly why: string | null;
}

export interface FenceStatus {
  /** The operation whose fence it is. */
  readonly operation: string;
  /** Home, or the standby if a failback has left its database stale. */
  readonly region: string;
  /** `fenced`, `closed`, `draining`, `unreachable` or `unknown`. Null if there was no check yet. */
  readonly seen: string | null;
  readonly seenAt: string | null;
  readonly detail: string;
  readonly isConfirmed: boolean;
  /** muster.yaml names no service, so only people can stop the region, and confirm it. */
  readonly isLeftToPeople?: true;
  /** Muster lets the region serve the users who have not left it. */
  readonly isOpenForUsers?: true;
  /** No one holds it, because the mode was lowered. */
  readonly isAbandoned?: true;
  /** `/dr unfence` can end it, because the operation is over. */
  readonly canEnd: boolean;
}

/** Days are those of the time zone that `drills` names in muster.yaml. */
export interface DrillsStatus {
  readonly today: Day;
  /** The last rehearsal or live drill that passed. Null if none is known. */
  readonly passed: { readonly operation: string; readonly on: Day } | null;
  /** When the next one is due. Null if none is wanted. */
  readonly due: Day | null;
  /** The day that people have set for it. */
  readonly planned: Day | null;
  /** Findings of drills that are not fixed yet, and how many of those are overdue. */
  readonly findings: number;
  readonly overdue: number;
}

/** The standby's readiness at the last hourly check. `npx muster readiness --json` has all details. */
export interface ReadinessStatus {
  /** A move has ended since the check. */
  readonly isOutdated: boolean;
  /** Null if there was no check yet. */
  readonly lookedAt: string | null;
  /** Checks that passed, and what did not. */
  readonly passed: number;
  readonly findings: number;
  readonly worst: Pick<ReadinessFinding, 'verdict' | 'what' | 'fix'> | null;
  /** What stops only an armed promote. `worst` counts it as a warning. */
  readonly armingFailure?: string;
}

export interface WatchStatus {
  readonly service: Availability;
  readonly since: string;
  readonly fails: readonly string[];
}

export interface SelfTestStatus {
  readonly state: 'passed' | 'failed' | 'overdue' | 'running' | 'never' | 'unknown';
  /** When the last one ended. */
  readonly at: string | null;
  readonly passedAt: string | null;
  readonly why: string | null;
  /**
   * When Slack last sent Muster a person's slash command, not counting the present one. Null if that never happened, or
   * is unknown.
   */
  readonly commandAt: string | null;
}
