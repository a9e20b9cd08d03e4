import type { Config } from '../../../core/base/config/schema.ts';
import type { EventData, LedgerRecord } from '../../../core/events/events.ts';
import type { GroupRequest } from '../../../core/events/group-request.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import type { ThreadCursor } from '../../../core/slack/messages/thread.ts';
import type { Block, Message } from '../../../core/wording/block-kit.ts';
import type { Ledger } from '../../ledger/ledger.ts';
import type { MessageRef, Slack } from '../slack.ts';

/** The state of an operation that this execution environment last published to Slack. */
export interface PublishedState extends ThreadCursor {
  readonly publishedAt_ms: number;
  readonly thread?: ThreadProgress;
  /** The last rendered message as JSON. Set only for a group. */
  readonly renderedJson?: string;
}

/** What features add to the messages of operations. The function's entry point passes it in. */
export interface FeatureHooks {
  /** The only message of an operation whose kind has no thread. */
  readonly renderThreadlessMessage: (operation: Operation, now: string) => Message;
  /** Renders the buttons that appear once an operation has ended and has a report. */
  readonly renderEndBlocks: (operation: Operation) => readonly Block[];
  /** Adds the report and what belongs to it to the thread. */
  readonly postReport: (deps: PublishDependencies, snapshot: OperationSnapshot, root: MessageRef) => Promise<void>;
}

export interface PublishDependencies {
  readonly ledger: Ledger;
  readonly slack: Pick<Slack, 'postMessage' | 'updateMessage' | 'attachFiles' | 'readAccount'>;
  readonly config: Config;
  /** Unix milliseconds. */
  readonly getNow_ms: () => number;
  readonly sleep: (delay_ms: number) => Promise<void>;
  readonly publishedCache: Map<string, PublishedState>;
  readonly featureHooks: FeatureHooks;
  /** Collects the groups whose operations have new events, by id. The caller updates each group's message once. */
  readonly groupsToRedraw?: Map<string, GroupRequest>;
  /** Collects the operations that have new events, by id. The caller updates their outage alerts. */
  readonly operationsToFollow?: Map<string, Operation>;
}

/** An operation as the ledger has it, and what Slack shows of it. */
export interface OperationSnapshot {
  readonly operation: Operation;
  readonly operationRecords: readonly LedgerRecord[];
  readonly voteRecords: readonly LedgerRecord[];
  /** The newest root message. Undefined if there is none yet. */
  readonly rootMessage: MessageRef | undefined;
  readonly cursor: ThreadCursor;
  /** True if the thread was updated after the root message was posted, so `cursor` covers everything in that post. */
  readonly isThreadUpdatedSincePost: boolean;
  /** The report's files are already in the thread, or cannot be attached. */
  readonly isReportAttached: boolean;
  readonly openQuestions: readonly OpenQuestion[];
}

/** What this execution environment sent into an operation's thread. The ledger may not have recorded it. */
export interface ThreadProgress {
  /** Slack has accepted the thread lines of all events up to this cursor. */
  readonly cursor?: ThreadCursor;
  /** The sequence number of the last event whose notifying reply Slack accepted. */
  readonly notificationSeq?: number;
  /** The sequence numbers of the events whose channel notices Slack accepted (core/slack/messages/notices.ts). */
  readonly noticeSeqs?: readonly number[];
  /** A batch that Slack has not fully confirmed. The retry must be identical, so that Slack can deduplicate it. */
  readonly pendingBatch?: ThreadBatch | undefined;
}

export interface ThreadBatch {
  readonly texts: readonly string[];
  /** The thread's cursor once Slack has accepted all of `texts`. */
  readonly cursor: ThreadCursor;
}

/** A thread reply that asks for an approval or about a pause, and that was undecided at its last update. */
export type OpenQuestion = EventData['question-posted'];
