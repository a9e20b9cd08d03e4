import type { Act } from '../aws/acts.ts';
import type { DatabaseObserved, LagPoint } from '../aws/topology.ts';
import type { DrillStepCheck } from '../base/check-results.ts';
import type { ApplicationConfig, DatabaseConfig, KeyProblem } from '../base/config/schema.ts';
import type { Observed } from '../base/observed.ts';
import type { Refusal } from '../base/refusals.ts';
import type { Resource } from '../base/resources.ts';
import type { Result } from '../base/result.ts';
import type { Side } from '../base/side.ts';
import type * as Planning from './database-plan.ts';

export type AppRegions = Pick<ApplicationConfig, Side>;

/** One side's half of a database. */
export interface DatabasePart {
  readonly kind: 'database cluster' | 'database instance';
  readonly side: Side;
  readonly region: string;
  readonly name: string;
}

/** `keep` is a failback that rebuilds nothing, and `clean-up` one that finds no old database to delete. */
export type DatabaseTask = 'check' | 'rescue' | 'sync' | 'keep' | 'snapshot' | 'clean-up' | 'delete' | 'create';
/** The calls of a step, as people read them in the plan, or why it has nothing to do. */
export type TaskDescription = { readonly calls: readonly string[]; readonly note: string } | string;

/** The rules of a kind for one application of muster.yaml. Pure. */
export interface DatabaseRules {
  /** The name of the whole database. */
  readonly name: string;
  readonly parts: readonly DatabasePart[];
  /** The keys of muster.yaml whose value no second application may have. */
  readonly exclusiveKeys: readonly { readonly key: string; readonly value: string; readonly label: string }[];
  readonly configProblems: readonly KeyProblem[];
  readonly reversedConfig: DatabaseConfig;
  /** Tasks write to the writer wherever it is, and not to their own region's part. */
  readonly hasGlobalEndpoint: boolean;
  /** What to change in muster.yaml so that users of both regions can write. Null if they can. */
  readonly servesBothFix: string | null;
  /** The standby's cluster, if its users can write only while it forwards their writes. */
  readonly forwardingCluster: string | null;
  /** The standby's part, if a failback leaves it stale and Muster may not replace it. */
  readonly irreplaceableStandby: string | null;
  /** RDS Proxy takes no read replica as a target (RDS User Guide, "Quotas and limitations for RDS Proxy"). */
  readonly canProxyStandby: boolean;
  /** What must stop in the old region before a planned move. */
  readonly plannedFenceScope: 'workers' | 'everything';
  readonly stuckAfter_s: number;
  /** Who creates home's part again. Null if a failback never deletes it. */
  readonly recreate: Extract<DatabaseConfig, { recreate: unknown }>['recreate'] | null;
  /** How long AWS may take to create home's part. */
  readonly homeCreationTimeout_s: number;
  /** When home follows well enough for a failback. Null if nothing is copied. */
  readonly syncRules: SyncRules | null;
  planPromote(facts: Planning.PromoteFacts, choice: Planning.MethodChoice): Result<Planning.DatabaseDecision, Refusal>;
  /** Returns the lag that bounds the loss if home has been silent for so long. */
  findLagBeforeSilence(observed: DatabaseObserved, homeSilentFor_s: number): Observed<LagPoint>;
  /** Returns the loss that people accept, or null if it cannot be measured. */
  getAcceptedLoss_s(decision: Planning.DatabaseDecision, expectedLoss_s: Observed<number>): number | null;
  /** Returns why tasks in the standby may write to the old writer, or null if they cannot. */
  findCrossRegionWriteRisk(observed: Observed<DatabaseObserved> | undefined): string | null;
  /** Returns a refusal if AWS contradicts the names in muster.yaml. */
  findNameMismatch(application: string, observed: DatabaseObserved): Refusal | undefined;
  planFailback(facts: Planning.FailbackFacts): Result<Planning.FailbackDecision, Refusal>;
  /** Plans a reprotect. Null if there is nothing to rebuild. */
  readonly planRebuild: ((facts: Planning.RebuildFacts) => Result<Planning.RebuildPlan, Refusal>) | null;
  /** Returns what people must delete before home's part is created again, or undefined if nothing. `staleHome` is home's own view. */
  planManualDeletion(active: DatabaseObserved, staleHome: DatabaseObserved | undefined): ManualDeletion | undefined;
  describeTask(task: DatabaseTask): TaskDescription;
  /** Returns why users must not move before the writer, if no page stands between them and the database. */
  findEarlyTrafficObstacle(isForced: boolean): string | undefined;
  /** Returns what would let users move before the writer. `staticPageAdvice` advises a page, and `mustSwitchListener` hinders them. */
  findEarlyTrafficRemedy(staticPageAdvice: string, mustSwitchListener: boolean): string | undefined;
  /** The checks of a rehearsal. */
  checkStandby(observed: DatabaseObserved): readonly DrillStepCheck[];
}

export interface ManualDeletion {
  /** `stale database shop-use1 in us-east-1`. */
  readonly subject: string;
  /** What must change before the commands are safe, with the next action. */
  readonly blocker: string | undefined;
  readonly commands: readonly string[];
}

export interface SyncRules {
  readonly minInSync_minutes: number;
  /** `below 1 s`. */
  readonly lagGoalText: string;
  /** Returns why the target can never follow, or undefined if it may. */
  findSyncBlocker(observed: DatabaseObserved, targetArn: string): string | undefined;
  /** Returns why the target is not in sync, or undefined if it is. An unmeasured lag does not count as zero. */
  findOutOfSyncReason(observed: DatabaseObserved, targetArn: string): string | undefined;
}

/** The rules of a kind for one plan. They need no configuration, so they also hold for a stored plan. Pure. */
export interface MoveRules {
  /** Who moves the writer, as messages name it. */
  readonly awsServiceName: string;
  /** The method in a dialog. Null if its usual title fits. */
  readonly methodTitle: string | null;
  /** The move in a sentence: `switchover`, `promotion`. */
  readonly methodNoun: string;
  /** How long Muster repeats a call that AWS refuses because of a state. Then it asks people. */
  readonly refusalRetryWindow_s: number;
  /** The call that moves the writer. Null if the plan needs none. */
  readonly call: {
    readonly action: string;
    readonly note: string;
    readonly act: Act;
    readonly resource: Resource;
  } | null;
  /** The shortest and the longest usual duration. */
  readonly durationRange_s: readonly [number, number];
  /** No write of the database is lost. */
  readonly isLossless: boolean;
  /** Why a planned move loses nothing. Null if only the stores can tell. */
  readonly losslessReason: string | null;
  /** The step whose first change decides which region serves. */
  readonly decidingStep: 'promote-database' | 'switch-traffic';
  /** What becomes of the database in the region that is left. A stale one is a writer of its own. */
  readonly oldDatabaseAfterMove: 'follows' | 'stale' | 'unchanged';
  /** A writer of its own has another address than the application uses. */
  readonly changesEndpoint: boolean;
  /** After a failover, AWS tries to keep the old writer's last writes in a snapshot. */
  readonly maySnapshotLostWrites: boolean;
  /** What people run afterwards to have a standby again. */
  readonly standbyCommands: readonly string[];
  /** What people are asked about if the call is stuck or refused. Null if nothing is left. */
  readonly fallback: Planning.DatabaseFallback | null;
  /**
   * Returns what the call still waits for. `fencedAt` is undefined unless the old region was seen to stop. Null if AWS
   * stops the old writer in a planned move. Otherwise Muster stops everything there first. With `mayOthersWrite`, the old
   * writer may never fall idle, so the call waits only for the writes until `fencedAt`.
   */
  readonly findCallObstacle:
    | ((observed: DatabaseObserved, fencedAt: string | undefined, mayOthersWrite?: boolean) => CallObstacle | undefined)
    | null;
  /** Returns a call that a writer needs before it is adopted, or undefined. */
  readonly findAdoptionAct?: (observed: DatabaseObserved) => Act | undefined;
  /** Returns until when a forced move fences `from`, why a planned one may stop nothing, and what it does stop. */
  describeFence(from: string): Readonly<Record<'until' | 'noFenceReason' | 'planned', string>>;
  /** Returns all that AWS said, in one line. */
  formatState(observed: DatabaseObserved): string;
  /** Returns how to restore a snapshot of the old database beside the live one. */
  formatRestoreCommand(snapshot: string, region: string, engine: string): string;
}

/** With `isPermanent`, waiting does not help, and people are asked about the fallback. */
export interface CallObstacle {
  readonly why: string;
  readonly isPermanent: boolean;
  /** It shows before the old region is stopped, so `preflight` finds it while users are served. */
  readonly isKnownBeforeStop?: true;
}

/** A kind's share of the exported runbook. */
export interface DatabaseRunbook {
  /** Lines of bash that assign the names of muster.yaml. */
  listShellAssignments(from: Side, to: Side): readonly string[];
  /** Bash for each script. It defines `prepare_move`, `has_moved`, `start_database_move` and `await_database_move`. */
  readonly promoteBash: readonly string[];
  readonly failbackBash: readonly string[];
  /**
   * It also defines `read_lag_ms` and `read_source_status`. Its `prepare_move` asks only home, stops if home cannot take
   * over, and sets `ALREADY_MOVED=yes` if no database is left to move. People must confirm a `WARNING` that it sets.
   * If the old writer stays writable, it also defines `mark_source_stale` and `AFTER_WAKE_ADVICE`.
   */
  readonly forceHomeBash: readonly string[];
  /** The methods that `promote-dr.sh` accepts beside switchover and failover, and what each means. */
  readonly extraMethods: readonly (readonly [method: string, meaning: string])[];
  /** The page's section on the way home, if no script makes a planned move or a failback. Otherwise null. */
  readonly manualFailbackSection: string | null;
  /** Lines of bash that give tasks new connections after a move. */
  readonly reconnectBash: readonly string[];
  /** Returns the move as the page describes it. The commands themselves look up what exists. */
  planMove(isForced: boolean): Planning.DatabasePlanOrNone;
  /** Returns the commands that move the writer, what AWS answers, and what to do if the answer differs. */
  buildMoveInstructions(isForced: boolean): {
    readonly commands: readonly string[];
    readonly expectedResult: string;
    readonly troubleshooting: string;
  };
  /** Returns the page's section on a stale or missing database at home. */
  formatRebuildSection(application: string): readonly string[];
}
