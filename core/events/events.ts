import type { Act } from '../aws/acts.ts';
import type { Adjustments, Change } from '../aws/changes.ts';
import type { OperationKind } from '../base/kinds.ts';
import type { Mode } from '../base/mode.ts';
import type { StepId } from '../base/step-rules.ts';
import type { Stream } from '../base/streams.ts';
import type { MethodChoice } from '../data/database-plan.ts';
import type { WriterMovement } from '../data/database-state.ts';
import type { DatabaseShape } from '../data/shape.ts';
import type { Intent } from '../plan/intent.ts';
import type { HomeChange } from '../plan/placement/home.ts';
import type { UsersObserved } from '../plan/placement/users.ts';
import type { Plan, PlanFacts } from '../plan/plan.ts';
import type { StandbyJobs } from '../plan/standby-jobs.ts';
import type { StoredTerms } from '../plan/terms.ts';
import type { TrafficWait } from '../plan/traffic-wait.ts';
import type { FenceLiftCause, FenceState } from './fence.ts';
import type { GroupRequest } from './group-request.ts';
import type { Note } from './notes.ts';
import type { Readiness, ReadinessNotice, ReadinessRun } from './readiness.ts';
import type { Report } from './report.ts';
import type { Shortage } from './standby-evidence.ts';
import type { Verdict } from './verdict.ts';

export type StepOutcome = 'done' | 'adopted' | 'skipped' | 'not-needed' | 'unconfirmed' | 'failed';
export type OperationOutcome = 'succeeded' | 'declined' | 'expired' | 'refused' | 'aborted' | 'failed';

/**
 * Maps each ledger event type to its data. Features extend this interface in their own files, as
 * core/report/findings/events.ts does.
 */
export interface EventData {
  /**
   * In the self-test's drill# stream: a person's slash command arrived from Slack. Written at most once in several
   * minutes. It shows that Slack reaches Muster, which the self-test itself cannot test.
   */
  'command-arrived': Readonly<Record<string, never>>;
  /** Muster made a plan and showed it. The plan is not requested yet. */
  'operation-drafted': {
    readonly kind: OperationKind;
    readonly application: string;
    /** The plans that the requester can choose from. Muster's proposal comes first. */
    readonly choices: readonly PlanChoice[];
    readonly requester: string;
    /** The account that asked: a Slack user, or an AWS principal on the command line. */
    readonly requesterSlack: string;
    readonly channel: string;
    readonly viewId: string | null;
    /** The secret that only the plan's dialog contains. Older events lack it. */
    readonly nonce?: string;
    /** The configuration that applies to the operation's steps, votes and messages until the operation ends. */
    readonly terms: StoredTerms;
    /** The version of Muster that planned the operation. */
    readonly tool: string;
    /** What was known of the standby's readiness. Left out if the plan does not move there. */
    readonly readiness?: ReadinessNotice;
    /** The application's readiness verdict at planning time. Set only for a drill, since ledger version 6. */
    readonly verdict?: Verdict;
  };
  /**
   * Muster checked home again while the requester read the dialog. `choices` are the updated plans. `isNews` is true if
   * the dialog's content changed.
   */
  'draft-seen-again': { readonly choices: readonly PlanChoice[]; readonly isNews: boolean };
  /** Muster refused the request before it had a plan to show. */
  'operation-refused': {
    readonly application: string;
    readonly requester: string;
    readonly code: string;
    readonly why: string;
  };
  'operation-requested': {
    /** The id of the paused move that this request ended. */
    readonly endedMove?: string;
    readonly reason: string;
    readonly choice: MethodChoice;
    /** Why the request does not count as the requester's approval. Absent if it counts. */
    readonly notCounted?: string;
    /** The locks that the requester overrode, and why. Absent if the application was not locked. */
    readonly override?: LockOverride;
    /** The group request that this operation belongs to. Absent for a single application's request. */
    readonly group?: GroupRequest;
  };
  /** A person locked the application after the request. The operation continues, and its approvers see the lock. */
  'application-locked': { readonly reason: string };
  'operation-ended': {
    /** The id of the move in the opposite direction that ended this operation and took over its lock. */
    readonly replacedBy?: string;
    readonly outcome: OperationOutcome;
    readonly why: string;
    readonly report?: Report;
    /** How a promote could be faster (core/steps/report/early-traffic-hint.ts). */
    readonly hint?: string;
    /** The jobs that wait in the standby at the end of a drill. */
    readonly leftJobs?: readonly StandbyJobs[];
  };
  'approval-asked': {
    readonly round: number;
    readonly planHash: string;
    readonly deadline: string;
    /** Why people are asked again. Null in the first round. */
    readonly why: string | null;
    /** A value that only Muster's confirmation dialog for this round contains. An approval without it does not count. */
    readonly nonce: string;
    /** True if this round renews an approval that became too old. */
    readonly isRenewal?: true;
    /** The region whose loss opened this round. The round closes when the region recovers. */
    readonly lostRegion?: string;
    /** The new plan. Absent if the plan has not changed. */
    readonly plan?: Plan;
    readonly facts?: PlanFacts;
  };
  /** The task token of a waiting state machine. Exports redact it. */
  'approval-waiting': { readonly round: number; readonly token: string };
  'approval-decided': {
    readonly round: number;
    /** `not-needed` (since version 4): Muster withdrew the question. Since version 9, `why` may give the reason. */
    readonly decision: 'approved' | 'declined' | 'expired' | 'not-needed';
    readonly why?: string;
    readonly by: readonly string[];
    /** The head of the vote# stream at the decision, so that an audit can detect deleted votes. */
    readonly votes: StreamHead;
    /** The state that the approved move must reach and keep. Set only for an approved move, since ledger version 4. */
    readonly intent?: Intent;
  };
  /**
   * Written before the approvers are paged, so that no stage is sent twice. The retry of a failed page is recorded only
   * after SNS accepts it. Stages count from 1.
   */
  'approval-paged': { readonly round: number; readonly stage: number; readonly stages: number; readonly why: string };
  'approval-page-failed': {
    readonly round: number;
    readonly stage: number;
    readonly error: string;
    /** True if sending this stage's page has failed before. */
    readonly isRetry?: true;
  };
  /**
   * Slack or the paging topic accepted Muster's announcement at `at`, which starts the veto window
   * (core/operation/armed.ts).
   */
  'armed-announced': { readonly via: 'slack' | 'page'; readonly at: string };
  'step-started': { readonly step: StepId; readonly region: string };
  /** Written before a step makes a change, together with the resource's previous state. */
  'step-acting': {
    readonly step: StepId;
    readonly act: Act;
    readonly change?: Change;
    /** True for an irreversible call. */
    readonly noReturn?: boolean;
    /**
     * Whether the health endpoint passed just before the first call that interrupts users. Absent before ledger version
     * 4.
     */
    readonly wereUsersServed?: boolean;
  };
  /** The call was refused for certain: it had no effect. */
  'step-refused': {
    readonly step: StepId;
    readonly act: Act;
    readonly error: string;
    /** AWS refused the call for lack of a permission. */
    readonly isDenied?: true;
    /** False if the call was never made, because an abort came first. */
    readonly called?: false;
    /** True if AWS did not refuse this move of the writer, but Muster saw no effect and gave it up. */
    readonly isGivenUp?: true;
  };
  /** AWS accepted an irreversible call. `before` is the state right before this very try. */
  'step-accepted': { readonly step: StepId; readonly act: Act; readonly before?: unknown };
  /** AWS accepted the call and later cancelled it, so the old state is back. */
  'step-cancelled': { readonly step: StepId; readonly act: Act; readonly why: string };
  /**
   * The progress of a waiting step. Written periodically (core/runner/pace.ts) to show people that the step is
   * still polling.
   */
  'step-looked': {
    readonly step: StepId;
    readonly says: string;
    /** What the step waits for, if the wait has no time limit. Absent before ledger version 4. */
    readonly waitsFor?: TrafficWait['waitsFor'];
    /** True if the step is stalled and may need a person's help (core/operation/stall.ts). */
    readonly isStalled?: true;
    /** The services whose tasks `scale-out` waits for. */
    readonly shortages?: readonly Shortage[];
    /** What fails in the target region: AWS reports failing starts, or `verify` lacks only a passing health check. */
    readonly failing?: 'starts' | 'health';
    readonly failedRead?: FailedRead;
    /** True if `says` is the error of a change that the step keeps trying. */
    readonly isChangeFailing?: true;
    /** AWS's name of that error, if it gave one. */
    readonly code?: string;
    /** True if that error is a refusal, so that the try had no effect. Absent before ledger version 11. */
    readonly isRefused?: true;
  };
  /** A step's note. `refused` names a call that AWS rejected without effect, and that the step will retry. */
  'step-noted': { readonly step: StepId; readonly note: Note; readonly refused?: Act };
  /** Where the writer is according to AWS, written when that changes. `writer` is null if AWS names none. */
  'database-observed': {
    readonly step: StepId;
    readonly writer: string | null;
    readonly movement: WriterMovement;
    readonly says: string;
  };
  'step-done': {
    readonly step: StepId;
    readonly outcome: StepOutcome;
    readonly detail: string;
    readonly data?: unknown;
  };
  'step-paused': {
    readonly step: StepId;
    readonly why: string;
    readonly deadline: string;
    /** A value that only Muster's Retry or Skip dialog for this pause contains. A decision must carry it. */
    readonly nonce: string;
    /** People may skip this pause, although the step is otherwise never skipped. */
    readonly canSkip?: true;
    /** Why people may not skip this pause, although its step allows that otherwise. */
    readonly noSkipReason?: string;
    /** The step waits for an earlier wave of the group to serve users. Skip ends that wait, but does not skip the step. */
    readonly isOfWave?: true;
    /** True if the step paused because the move would not help users. Skip overrules that check, and the step still runs. */
    readonly isGate?: true;
    /** One of the gate's objections is `needs-failing-api`, which a forced move avoids. */
    readonly needsFailingApi?: true;
    /** Set if `why` says that users are served: the gate's other objections, or ''. Views show them after a relapse. */
    readonly whyBesidesRecovery?: string;
    /**
     * True if the step paused because Muster was down for a while, and people may have moved the application home
     * meanwhile. Retry confirms that no one has.
     */
    readonly isAfterInterruption?: true;
    /** The writer was moved back to the source region outside Muster. */
    readonly isWriterBack?: true;
    /** True if `why` is the question of a custom step. Retry then means "confirmed", and ends the step. */
    readonly isQuestion?: true;
    /**
     * Set if the obstacle may pass. It is gone when the step's function runs, when KMS answers, or when the step sees
     * that it can go on. core/runner/resume.ts decides whether the pause then ends.
     */
    readonly endsWith?: 'function' | 'kms' | 'observation';
    /** The step is stalled but keeps retrying during the pause. If it succeeds, the pause ends. */
    readonly isStalled?: true;
    /** What the stalled step waits for. The pause has no deadline, and ends with that wait. */
    readonly waitsFor?: TrafficWait['waitsFor'];
    /** The read whose refusal stalls the step. The pause ends when no refused read blocks the step. */
    readonly refusedCall?: FailedRead['call'];
    /** True if the stall had no way back, because home was lost. Muster asks again when home answers. */
    readonly wasHomeLost?: true;
    /** A change of the step was undone outside Muster. */
    readonly isSetBack?: true;
    /** Until this time, the pause is expected to end by itself, and pages no one. */
    readonly quietUntil?: string;
    /** Commands that people should run before Retry. The thread shows them for copying. */
    readonly commands?: readonly string[];
    /** The region whose loss caused the pause. The pause ends when it answers again. */
    readonly lostRegion?: string;
  };
  /** People chose Retry, or chose Skip to overrule a check or a wait. Any other Skip ends the step and is recorded as `step-done`. */
  'step-resumed': { readonly step: StepId; readonly choice: 'retry' | 'skip'; readonly by: string };
  /** The group's earlier waves serve users, or a person skipped the wait. The step's time limits count from this event. */
  'wave-released': { readonly step: StepId };
  /** The operation had no execution, so Muster started it again under the same name. */
  'operation-revived': { readonly why: string };
  /** A person deployed Muster while the operation ran. `stack` is CloudFormation's ARN of the deployed stack. */
  'deploy-forced': { readonly stack: string };
  /** A deployment changed the application's mode, so that Muster abandons or resumes this operation's open work. */
  'mode-deployed': { readonly stack: string; readonly mode: Mode; readonly isAbandoned: boolean };
  /** Rollback of an operation that ended without a move. `left` are the changes that could not be rolled back. */
  'operation-undone': Adjustments;
  /**
   * Written before the reconciler stops a resource, with its previous state. `runsTwice` marks a worker that runs in
   * the wrong region.
   */
  'fence-acting': { readonly act: Act; readonly change: Change; readonly runsTwice?: true };
  /**
   * A person must intervene: something was moved outside Muster, or the safety checks in core/steps/guard.ts keep
   * refusing a change.
   */
  'intent-blocked': {
    readonly cause: 'moved' | 'refused';
    readonly command: string;
    readonly says: string;
    /** The region that users left still served, so no health check took them away. */
    readonly didTargetServe?: true;
  };
  /**
   * The intended state is back after a change outside Muster. `workers` records the restart of workers that Muster had
   * stopped meanwhile.
   */
  'intent-met': { readonly workers?: Adjustments };
  /**
   * Home as the reconciler sees it from the point of no return on. Written when `fence` or `atWork`
   * (core/operation/fence/decide.ts) changes.
   */
  'fence-observed': {
    readonly fence: FenceState;
    readonly detail: string;
    readonly atWork?: readonly string[];
    readonly unread?: string;
    /** True if a call that should stop home failed at this check. Absent before ledger version 12. */
    readonly hasFailedStop?: true;
    /** The services and workers that were seen switched on, and that this check could not stop. */
    readonly unstopped?: readonly string[];
    /** True if Muster has reopened home for users that it cannot move. Only their events' rules run there. */
    readonly isOpenForUsers?: true;
  };
  /** Home as the reconciler sees it every minute of a forced move. Written when its verdict changes. */
  'home-observed': HomeChange;
  /** Whether and where users are served. The reconciler checks every minute of a move, and records changes. */
  'users-observed': UsersObserved;
  /** During a planned move, a region was lost or answers again (`isRegionLost` in core/plan/placement/placement.ts). */
  'region-observed': { readonly region: string; readonly isLost: boolean };
  /**
   * The number of running operations, rounded up to a power of two. Written on large changes
   * (core/runner/pace.ts). Without this event, the count is 1.
   */
  'operations-counted': { readonly inFlight: number };
  /** The fence of home has ended. `restores` means that Muster restores home's old state. */
  'fence-lifted': { readonly cause: FenceLiftCause; readonly why: string; readonly restores: boolean };
  /** Resources of home that were restored after its fence was lifted. `left` are those that failed. */
  'home-restored': Adjustments;
  /**
   * `bake_minutes` have passed since a planned move, and the source region was scaled to its idle capacity. `left`
   * lists the services that could not be scaled. With `isRestart`, the bake goes on, and the services that the move had
   * stopped were started.
   */
  'side-scaled-in': Adjustments & { readonly region: string; readonly isRestart?: true };
  /**
   * The state of the rescue snapshot, which holds the old writer's unreplicated writes. Muster's copy is in progress
   * (`copying`, where `snapshot` is the source), complete (`kept`), `failed`, `refused` until a person fixes the cause,
   * or `deleted` by people. `never-came` means that Aurora created no snapshot.
   */
  'rescue-observed': {
    readonly state: 'copying' | 'refused' | 'kept' | 'failed' | 'never-came' | 'deleted';
    readonly snapshot: string | null;
    readonly says: string;
  };
  /** In the vote# stream: one event for every vote, including refused votes. */
  vote: {
    readonly round: number;
    readonly planHash: string;
    readonly identity: string | null;
    readonly slackUser: string;
    readonly choice: VoteChoice;
    readonly step?: StepId;
    /** The start time of the pause that this Retry or Skip answers. The vote does not apply to a later pause. */
    readonly pausedAt?: string;
    readonly reason?: string;
    /** The hash over each application and plan hash of the group that the person voted on. */
    readonly groupHash?: string;
    /** True if the approver's dialog showed that home had recovered. Absent before ledger version 12. */
    readonly sawRecovery?: true;
    readonly accepted: boolean;
    readonly refusal?: string;
    /** The unique id of the button click, so that a duplicate delivery counts as one vote. */
    readonly click: string;
  };
  /**
   * view#: the root message was posted. `thread-told` records up to which events its thread is complete. `isOfGroup`
   * marks a group's message.
   */
  'message-posted': { readonly channel: string; readonly ts: string; readonly isOfGroup?: true };
  'thread-told': { readonly opSeq: number; readonly voteSeq: number; readonly isOfGroup?: true };
  /** In the view# stream of a group's first member: records which notifications were sent for the group. */
  'group-notified': {
    readonly keys: readonly string[];
    /** The thread reply with the buttons of the group's open question. `question-closed` records their removal. */
    readonly question?: { readonly channel: string; readonly ts: string; readonly text: string };
  };
  /** A reply in the thread that asks for the approval of a round, or about a pause. Muster closes it afterwards. */
  'question-posted': {
    readonly channel: string;
    readonly ts: string;
    readonly round: number;
    /** `at` is when the pause began. Left out for an approval. */
    readonly pause?: { readonly step: StepId; readonly at: string };
  };
  'question-closed': { readonly ts: string };
  /**
   * view#: Muster could not post to the channel, so it sent the approvers direct messages. `copies` is empty once those
   * are closed.
   */
  'asked-directly': {
    readonly round: number;
    /** When the newest open pause began. Left out if people were only asked for an approval. */
    readonly pausedAt?: string;
    readonly copies: readonly { readonly channel: string; readonly ts: string }[];
  };
  /**
   * view#: the report's files are in the thread. `refused` means that Slack will never accept them. `hash` is theirs, and
   * `upTo` has the newest event that they cover of each stream.
   */
  'report-attached': {
    readonly refused?: string;
    readonly hash?: string;
    readonly upTo?: { readonly op: number; readonly vote: number; readonly drill: number };
  };
  /** app#: an operation took the application's lock. It holds the lock until `operation-ended` is in its own stream. */
  'operation-started': { readonly operation: string; readonly by: string };
  /** shape#: how home's database is set up, written when that changes. */
  'database-shaped': { readonly shape: DatabaseShape };
  /** shape# of the deployment: the names of its applications, written when they change. */
  'applications-deployed': { readonly names: readonly string[] };
  /** ready#: how ready the standby is, written when a verdict changes, or when people were told of it. */
  'readiness-changed': { readonly state: Readiness };
  /**
   * In the ready# stream that all applications share (core/readiness/ready.ts): a readiness run has finished.
   * This event distinguishes "unchanged" from "not checked".
   */
  'readiness-looked': ReadinessRun;
}

/**
 * A lock that a person sets for a deploy freeze or maintenance. Pipelines wait for it, and a requester can override it
 * by giving a reason. It differs from an operation's lock, which cannot be overridden.
 */
export interface PersonLock {
  /** The sequence number of the lock's event in the lock# stream. */
  readonly seq: number;
  /** The id of the person who set the lock. muster.yaml may no longer list that person. */
  readonly by: string;
  /** UTC, ISO 8601. */
  readonly at: string;
  readonly reason: string;
}

export interface LockOverride {
  readonly locks: readonly PersonLock[];
  readonly reason: string;
}

export interface PlanChoice {
  readonly choice: MethodChoice;
  readonly plan: Plan;
  readonly planHash: string;
  readonly facts: PlanFacts;
}

/** A read of a step that threw, or that AWS denied. */
export interface FailedRead {
  /** The service and its operation, such as `KMS DescribeKey`. */
  readonly call: string;
  /** The action, and then AWS's reason. */
  readonly says: string;
  /** True if AWS refuses the read until a person acts, and the step cannot continue without it. */
  readonly isBlocking?: true;
}

export type VoteChoice = 'approve' | 'approve-alone' | 'decline' | 'abort' | 'retry' | 'skip' | 'extend' | 'armed';
export type EventType = keyof EventData;

/**
 * The version of the types and fields of events. Events are never rewritten, and `parseStoredEvent` (core/ledger/stored.ts)
 * translates older ones. A reader refuses an event that is newer than itself, because a state without it would be wrong
 * (docs/internals/decisions/approvals.md, "Permanent choices"). So raise it only after a release has shipped the reader
 * (docs/internals/contributing.md, "Store only what the previous release can read").
 */
export const EVENT_VERSION = 13;

export type LedgerEvent = {
  [T in EventType]: {
    /** The version of the event's types and fields. See `EVENT_VERSION`. */
    readonly v: number;
    readonly stream: Stream;
    /** The event's position in its stream, starting at 1 and without gaps. */
    readonly seq: number;
    readonly id: string;
    /** UTC, ISO 8601. */
    readonly at: string;
    readonly type: T;
    /** The author: an identity (`ana`), `step:<id>`, or `muster`. */
    readonly by: string;
    readonly data: EventData[T];
    /** The MAC of the event before; empty for the first. */
    readonly prev: string;
    /** In lock# and drill#: the earlier events that still have an effect (core/ledger/live-events.ts). */
    readonly liveSeqs?: readonly number[];
  };
}[EventType];

/** The newest event of a stream. For an empty one, `seq` is 0 and `mac` is empty. */
export interface StreamHead {
  readonly seq: number;
  readonly mac: string;
}

/** An event with the canonical text that is stored, and the keyed hash over exactly that text. */
export interface LedgerRecord {
  /** The event, upgraded to the current format. Its `v` is still the version that wrote it. */
  readonly event: LedgerEvent;
  readonly body: string;
  readonly mac: string;
}

export const toEvents = (records: readonly LedgerRecord[] = []): LedgerEvent[] => records.map(({ event }) => event);

export type NewEvent = {
  [T in EventType]: { readonly type: T; readonly by: string; readonly data: EventData[T] };
}[EventType];
