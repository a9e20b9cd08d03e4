import type { Act } from '../aws/acts.ts';
import type { Adjustments, Change } from '../aws/changes.ts';
import type { OperationKind } from '../base/kinds.ts';
import type { Mode } from '../base/mode.ts';
import type { Stream } from '../base/streams.ts';
import type { MethodChoice } from '../data/database-plan.ts';
import type { WriterMovement } from '../data/database-state.ts';
import type { DatabaseShape } from '../data/shape.ts';
import type { HomeVerdict } from '../plan/home.ts';
import type { Intent } from '../plan/intent.ts';
import type { Plan, PlanFacts } from '../plan/plan.ts';
import type { UsersObserved } from '../plan/users.ts';
import type { FenceLiftCause, FenceState } from './fence/observation.ts';
import type { GroupRequest } from './group-request.ts';
import type { Note } from './notes.ts';
import type { Readiness, ReadinessNotice, ReadinessRun } from './readiness.ts';
import type { Report } from './report.ts';
import type { StepId } from './steps.ts';
import type { Terms } from './terms.ts';
import type { Verdict } from './verdict/reasons.ts';

export type StepOutcome = 'done' | 'adopted' | 'skipped' | 'not-needed' | 'unconfirmed' | 'failed';
export type OperationOutcome = 'succeeded' | 'declined' | 'expired' | 'refused' | 'aborted' | 'failed';

/** All events: event type -> its data. A feature adds its own where it defines them (core/features/findings/events.ts). */
export interface EventData {
  /**
   * drill# of the self-test: a person's slash command came from Slack, the first in some minutes. The self-test itself
   * does not pass through Slack.
   */
  'command-arrived': Readonly<Record<string, never>>;
  /** Muster made a plan and showed it. The plan is not requested yet. */
  'operation-drafted': {
    readonly kind: OperationKind;
    readonly application: string;
    /** Muster's proposal comes first. A person may choose one of the others instead. */
    readonly choices: readonly PlanChoice[];
    readonly requester: string;
    /** The account that asked: a Slack user, or an AWS principal on the command line. */
    readonly requesterSlack: string;
    readonly channel: string;
    readonly viewId: string | null;
    /** The configuration that applies to its steps, votes and messages until it ends. */
    readonly terms: Terms;
    /** The version of Muster that planned it. */
    readonly tool: string;
    /** What was known of the standby's readiness. Left out if the plan does not move there. */
    readonly readiness?: ReadinessNotice;
    /** Only of a drill, and not before version 6: the application's verdict when it was planned. */
    readonly verdict?: Verdict;
  };
  /**
   * Muster checked home again while the requester read the dialog. `choices` are the present plans. `isNews` means that
   * people read something different from the dialog before.
   */
  'draft-seen-again': { readonly choices: readonly PlanChoice[]; readonly isNews: boolean };
  /** Refused before there was a plan to show. */
  'operation-refused': {
    readonly application: string;
    readonly requester: string;
    readonly code: string;
    readonly why: string;
  };
  'operation-requested': {
    readonly reason: string;
    readonly choice: MethodChoice;
    /** Why the request is not the requester's own vote. Left out if it is. */
    readonly notCounted?: string;
    /** The locks that people had set, and why the requester passed them. Left out if there were none. */
    readonly override?: LockOverride;
    /** Left out if it was requested by itself. */
    readonly group?: GroupRequest;
  };
  /** A person locked the application after the request. The operation goes on, and its approvers read that. */
  'application-locked': { readonly reason: string };
  'operation-ended': {
    /** The opposite move that took its lock. */
    readonly replacedBy?: string;
    readonly outcome: OperationOutcome;
    readonly why: string;
    readonly report?: Report;
    /** How a promote could be faster (core/steps/report/early-traffic-hint.ts). */
    readonly hint?: string;
  };
  'approval-asked': {
    readonly round: number;
    readonly planHash: string;
    readonly deadline: string;
    /** Why people are asked again. Null in the first round. */
    readonly why: string | null;
    /** Only Muster's own confirmation for this round contains it. A vote without it does not count. */
    readonly nonce: string;
    /** The approval before it had grown too old. */
    readonly isRenewal?: true;
    /** The region whose loss caused the question. The question ends when it answers again. */
    readonly lostRegion?: string;
    /** The new plan, where it changed. */
    readonly plan?: Plan;
    readonly facts?: PlanFacts;
  };
  /** The task token of a waiting state machine. Exports redact it. */
  'approval-waiting': { readonly round: number; readonly token: string };
  'approval-decided': {
    readonly round: number;
    /** `not-needed`: the step could make the approved call after all. Not in ledgers before version 4. */
    readonly decision: 'approved' | 'declined' | 'expired' | 'not-needed';
    readonly by: readonly string[];
    /** The newest event of vote# at that time, so that votes cannot be cut off unseen. */
    readonly votes: StreamHead;
    /** Left out unless a move was approved, and before version 4. */
    readonly intent?: Intent;
  };
  /**
   * Written before people are paged out of band, so that no stage is paged twice. After a failed page it is written only
   * once SNS has accepted one. Stages count from 1.
   */
  'approval-paged': { readonly round: number; readonly stage: number; readonly stages: number; readonly why: string };
  'approval-page-failed': {
    readonly round: number;
    readonly stage: number;
    readonly error: string;
    /** This stage has failed before. */
    readonly isRetry?: true;
  };
  /** Slack or the paging topic accepted Muster's announcement at `at`, which starts the veto window (armed.ts). */
  'armed-announced': { readonly via: 'slack' | 'page'; readonly at: string };
  'step-started': { readonly step: StepId; readonly region: string };
  /** Written before the change, with what was there before it. */
  'step-acting': {
    readonly step: StepId;
    readonly act: Act;
    readonly change?: Change;
    /** True for the call after which nothing brings the old state back. */
    readonly noReturn?: boolean;
    /** Whether the health page answered just before the first call that stops users. Ledgers before version 4 lack it. */
    readonly wereUsersServed?: boolean;
  };
  /** The call was refused for certain: it had no effect. */
  'step-refused': {
    readonly step: StepId;
    readonly act: Act;
    readonly error: string;
    /** False if the call was never made, because an abort came first. */
    readonly called?: false;
  };
  /** AWS accepted an irreversible call. `before` is the state right before this very try. */
  'step-accepted': { readonly step: StepId; readonly act: Act; readonly before?: unknown };
  /** AWS accepted the call and then gave it up by itself, so the old state is back. */
  'step-cancelled': { readonly step: StepId; readonly act: Act; readonly why: string };
  /**
   * What a waiting step sees. It is written from time to time (pace.ts), so that people see that the step still checks.
   */
  'step-looked': {
    readonly step: StepId;
    readonly says: string;
    /** Set in a wait without a limit, which people are told of. Left out before version 4. */
    readonly waitsFor?: 'route53-api';
    /** People might end this wait (core/engine/stall.ts). */
    readonly isStalled?: true;
  };
  /** `refused` is the act that this note is about. It had no effect and is tried again. */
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
    /** Only the confirmation of Retry or Skip that Muster renders for this very pause carries it. */
    readonly nonce: string;
    /** People may skip this pause, although the step is otherwise never skipped. */
    readonly canSkip?: true;
    /** An earlier wave of its group does not serve users. Skip ends only that wait. */
    readonly isOfWave?: true;
    /** The move would not help users. Skip overrules that, and the step still does its work. */
    readonly isGate?: true;
    /** Muster did not run for a while, and the application may be home. Retry says that no one has moved it there. */
    readonly isAfterInterruption?: true;
    /** Others have moved the writer back to the region that was left. */
    readonly isWriterBack?: true;
    /** `why` is a team's own question. Retry confirms it, and ends the step. */
    readonly isQuestion?: true;
    /** The step goes on while people are asked, and its success ends the pause. */
    readonly isStalled?: true;
    /** A change of the step was undone outside Muster. */
    readonly isSetBack?: true;
    /** What to run before Retry, to copy from the thread. */
    readonly commands?: readonly string[];
    /** The region whose loss caused the pause. The pause ends when it answers again. */
    readonly lostRegion?: string;
  };
  /** People said Retry, or Skip at the gate. Any other Skip is the step's end, `step-done`. */
  'step-resumed': { readonly step: StepId; readonly choice: 'retry' | 'skip'; readonly by: string };
  /** The earlier waves of its group serve users, or a person has skipped the wait. The step's time begins here. */
  'wave-released': { readonly step: StepId };
  /** The operation had no execution, so Muster started it again under the same name. */
  'operation-revived': { readonly why: string };
  /** A person deployed Muster while the operation ran. `stack` is CloudFormation's ARN of the deployed stack. */
  'deploy-forced': { readonly stack: string };
  /** A deployment passed its check with a mode that abandons this operation's open work, or that takes it up again. */
  'mode-deployed': { readonly stack: string; readonly mode: Mode; readonly isAbandoned: boolean };
  /** Rollback of an operation that ended without a move. `left` are the changes that could not be rolled back. */
  'operation-undone': Adjustments;
  /** Written before the reconciler stops something, with what was there before. `runsTwice`: a worker in the wrong region. */
  'fence-acting': { readonly act: Act; readonly change: Change; readonly runsTwice?: true };
  /** People have to act: something was moved outside Muster, or the guard goes on refusing a change. */
  'intent-blocked': { readonly cause: 'moved' | 'refused'; readonly command: string; readonly says: string };
  /** What was moved outside Muster is back. `workers`: the restart of those that Muster had stopped meanwhile. */
  'intent-met': { readonly workers?: Adjustments };
  /**
   * Home as the reconciler sees it from the point of no return on. Written when `fence` or `atWork` (fence/decide.ts)
   * changes.
   */
  'fence-observed': {
    readonly fence: FenceState;
    readonly detail: string;
    readonly atWork?: readonly string[];
    readonly unread?: string;
    /** Muster lets home serve the users whom it cannot move. Workers stay off. */
    readonly isOpenForUsers?: true;
  };
  /** Home as the reconciler sees it every minute of a forced move. Written when its verdict changes. */
  'home-observed': { readonly verdict: HomeVerdict; readonly says: string };
  /** The users as the reconciler observes them every minute of a move. Written when that changes. */
  'users-observed': UsersObserved;
  /** During a planned move, a region was lost or answers again (`isRegionLost` in core/plan/placement.ts). */
  'region-observed': { readonly region: string; readonly isLost: boolean };
  /**
   * How many operations are in flight, rounded up to a power of two. Written when that changes enough (pace.ts). 1 if
   * left out.
   */
  'operations-counted': { readonly inFlight: number };
  /** The fence of home has ended. `restores` means that Muster restores home's old state. */
  'fence-lifted': { readonly cause: FenceLiftCause; readonly why: string; readonly restores: boolean };
  /** Resources of home that were restored after its fence was lifted. `left` are those that failed. */
  'home-restored': Adjustments;
  /**
   * The bake after a planned move is over, and the old side has its idle capacity. `left` are the services that could
   * not be set.
   */
  'side-scaled-in': Adjustments & { readonly region: string };
  /**
   * The state of Aurora's snapshot with the old writer's unreplicated writes. Its copy was started (`snapshot` is the
   * source), is complete, failed, or is refused until a person changes something. Or the snapshot never came, or people have deleted the copy.
   */
  'rescue-observed': {
    readonly state: 'copying' | 'refused' | 'kept' | 'failed' | 'never-came' | 'deleted';
    readonly snapshot: string | null;
    readonly says: string;
  };
  /** vote#: every vote, the refused ones too. */
  vote: {
    readonly round: number;
    readonly planHash: string;
    readonly identity: string | null;
    readonly slackUser: string;
    readonly choice: VoteChoice;
    readonly step?: StepId;
    /** When the pause began that Retry or Skip decides. The vote does not apply to a later pause. */
    readonly pausedAt?: string;
    readonly reason?: string;
    /** The hash over each application and plan hash of the group that the person voted on. */
    readonly groupHash?: string;
    readonly accepted: boolean;
    readonly refusal?: string;
    /** The click's own id: a click delivered twice is one vote. */
    readonly click: string;
  };
  /**
   * abort#: from here on, no abort is accepted. The cause is a call of the step, the writer at its target, or the end.
   */
  'no-return': { readonly step: StepId; readonly act: Act; readonly how: 'called' | 'seen' | 'ended' };
  /** abort#: the call had no effect after all, and an abort is possible again. */
  'no-return-withdrawn': { readonly step: StepId; readonly act: Act; readonly why: string };
  /** abort#: from here on, Muster makes no irreversible call. */
  'abort-accepted': {
    readonly identity: string;
    readonly slackUser: string;
    readonly reason?: string;
    readonly click: string;
  };
  /** view#: the root message, and how much of the ledger its thread contains. `isOfGroup`: the group's message. */
  'message-posted': { readonly channel: string; readonly ts: string; readonly isOfGroup?: true };
  'thread-told': { readonly opSeq: number; readonly voteSeq: number; readonly isOfGroup?: true };
  /** view# of a group's first member: what people were notified of. */
  'group-notified': {
    readonly keys: readonly string[];
    /** The reply that has the buttons of that question, until `question-closed`. */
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
  /** view#: the channel was not reached, so the approvers got direct messages. Empty once these are closed. */
  'asked-directly': {
    readonly round: number;
    /** When the newest open pause began. Left out if people were only asked for an approval. */
    readonly pausedAt?: string;
    readonly copies: readonly { readonly channel: string; readonly ts: string }[];
  };
  /** view#: the report's files are in the thread. `refused` means that Slack will never accept them. */
  'report-attached': { readonly refused?: string };
  /** app#: the lock. It is held until the operation's own stream has its end. */
  'operation-started': { readonly operation: string; readonly by: string };
  /**
   * lock#: a person asks others not to change the application. `command` is Slack's id, because Slack may deliver it
   * twice.
   */
  'lock-set': { readonly reason: string; readonly command: string };
  /** lock#: `of`: whose lock it was. */
  'lock-lifted': { readonly of: string; readonly command: string };
  /** lock#: no later lock holds up this operation. `override` is null if no lock was in force. */
  'lock-passed': { readonly operation: string; readonly override: LockOverride | null };
  /** shape#: how home's database is set up, written when that changes. */
  'database-shaped': { readonly shape: DatabaseShape };
  /** shape# of the deployment: the names of its applications, written when they change. */
  'applications-deployed': { readonly names: readonly string[] };
  /** ready#: how ready the standby is, written when a verdict changes, or when people were told of it. */
  'readiness-changed': { readonly state: Readiness };
  /**
   * ready# of all applications (core/features/readiness/ready.ts): a check of them has ended. This event distinguishes
   * "unchanged" from "not checked".
   */
  'readiness-looked': ReadinessRun;
}

/**
 * A person asks others not to change an application, for a deploy freeze or maintenance. Pipelines wait for it. People
 * who move the application regardless say why. The lock of an operation is different: people cannot pass it.
 */
export interface PersonLock {
  /** Its place in lock#. */
  readonly seq: number;
  /** An identity of muster.yaml. The file may no longer contain the person. */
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

export type VoteChoice = 'approve' | 'approve-alone' | 'decline' | 'abort' | 'retry' | 'skip' | 'extend' | 'armed';
export type EventType = keyof EventData;

/**
 * The version of the types and fields of events. Events are never rewritten, and `parseStoredEvent` (stored.ts) translates older
 * ones. A reader refuses an event that is newer than itself, because a state without it would be wrong
 * (docs/reference/deployment.md, "Choices you cannot change after the first deployment").
 */
export const EVENT_VERSION = 6;

export type LedgerEvent = {
  [T in EventType]: {
    /** The version of the event's types and fields. See `EVENT_VERSION`. */
    readonly v: number;
    readonly stream: Stream;
    /** From 1, without gaps. */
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
  };
}[EventType];

/** The newest event of a stream. For an empty one, `seq` is 0 and `mac` is empty. */
export interface StreamHead {
  readonly seq: number;
  readonly mac: string;
}

/** An event with the canonical text that is stored, and the keyed hash over exactly that text. */
export interface LedgerRecord {
  /** In the form of today's version. `v` says which version wrote it. */
  readonly event: LedgerEvent;
  readonly body: string;
  readonly mac: string;
}

export const toEvents = (records: readonly LedgerRecord[] = []): readonly LedgerEvent[] =>
  records.map(({ event }) => event);

export type NewEvent = {
  [T in EventType]: { readonly type: T; readonly by: string; readonly data: EventData[T] };
}[EventType];
