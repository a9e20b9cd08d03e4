import type { FailureCause } from '../base/observed.ts';

/** What the reconciler has seen of a dead-letter queue since a move. */
export interface DeadLetters {
  readonly arn: string;
  /** The most jobs that it had beyond its count before the move. Undefined if it could not be read. */
  readonly count: number | undefined;
  /** True if there is no count from before the move, so that `count` includes older jobs. */
  readonly mayBeOlder?: true;
  /** True if it has been emptied since. */
  readonly isEmpty?: true;
}

/** What the reconciler has seen of the jobs in a queue of `region`, which the application has left. */
export interface JobsNote {
  readonly kind: 'jobs';
  /** The queue's name at home. */
  readonly queue: string;
  readonly region: string;
  /** `blocked` jobs need people. */
  readonly state: 'waiting' | 'blocked' | 'followed';
  /** All jobs that have followed since the move. */
  readonly sent: number;
  /** Undefined if the queue could not be read. */
  readonly waiting: number | undefined;
  readonly cause: string | undefined;
  /** True if jobs may have left the queue without following. */
  readonly mayLackJobs: boolean;
  /** Absent if no job has died, or if the queue has no dead-letter queue. */
  readonly dead?: DeadLetters | undefined;
  /** False if the note only updates the numbers, and gets no line in the thread. */
  readonly isNews: boolean;
  readonly words: string;
}

/** A remark by a step or by the reconciler. `core/wording/notes.ts` turns it into words. */
export type Note =
  /** The step was called without the approvals that it needs. */
  | { readonly kind: 'not-approved' }
  | { readonly kind: 'approvals-not-verified' }
  /** The ledger shows the step as done, but does not prove the approval. The operation fails with this reason. */
  | { readonly kind: 'approval-unproven'; readonly says: string }
  /** This round's approval is no longer valid, so the step has stopped retrying. Its last call may still take effect. */
  | { readonly kind: 'approval-lapsed'; readonly round: number; readonly says: string }
  /**
   * The runner makes no call under this round's approval for now. It waits for `home` to settle, for the `database` to
   * be ready, or for the `answer` to another question.
   */
  | {
      readonly kind: 'call-held';
      readonly round: number;
      readonly awaits: 'home' | 'database' | 'answer';
      readonly says: string;
    }
  /** The reason of a held call has passed. Recorded before the next try. */
  | { readonly kind: 'call-released' }
  /**
   * AWS refused to move the writer. `minutes` is how long Muster retries, and is absent while people decide on the
   * fallback.
   */
  | ({ readonly kind: 'move-refused'; readonly method: string; readonly minutes?: number } & FailureCause)
  | { readonly kind: 'failover-waits-for-switchover' }
  /** The step has seen the pending abort from this time, and begins no further try. */
  | { readonly kind: 'abort-pending'; readonly since: string }
  /** The writer began to move before a pending abort could take effect. */
  | { readonly kind: 'abort-overtaken' }
  /** Muster has withdrawn a call to move the writer that AWS never accepted. */
  | { readonly kind: 'call-given-up' }
  /** AWS accepted the failover while people were being asked about a detach, so that decision is no longer needed. */
  | { readonly kind: 'failover-accepted-late' }
  /** AWS reports a failover instead of the planned switchover, although it accepted no failover call from Muster. */
  | { readonly kind: 'failover-observed' }
  /** At this time (UTC, ISO 8601), RDS showed neither the new writer nor a failover in place of the switchover. */
  | { readonly kind: 'switchover-seen'; readonly at: string }
  /** The writer moved while Muster did not see RDS, for long enough to hide a failover by hand. */
  | { readonly kind: 'switchover-unobserved'; readonly words: string }
  | ({ readonly kind: 'fence-refused'; readonly isInTarget?: true } & FailureCause)
  | { readonly kind: 'cache-busy'; readonly globalDatastore: string }
  /** The step waits because AWS is still processing an earlier request. */
  | { readonly kind: 'deletion-waits' | 'recreation-waits' | 'snapshot-requested' }
  | { readonly kind: 'proxy-waits'; readonly words: string }
  /** Route 53's id of the change. */
  | { readonly kind: 'record-change-accepted'; readonly change: string }
  /** DNS has begun to lead an entrance, which is named by its `record`, to the new region. */
  | { readonly kind: 'new-answer'; readonly entrance: string; readonly ttl_s?: number; readonly words: string }
  /** After the writer's move, a test write succeeded through each region's load balancer. */
  | { readonly kind: 'both-regions-write'; readonly words: string }
  /** A `switches` entry was read. `isSet` says whether it points only at the target region. */
  | { readonly kind: 'switch-seen'; readonly name: string; readonly isSet: boolean }
  /**
   * The changes to the `switches` entries have propagated, so the target's tasks may start. `unstopped` names services
   * that may still run older tasks.
   */
  | { readonly kind: 'target-released'; readonly unstopped: readonly string[] }
  | { readonly kind: 'health-check-pinned' }
  | { readonly kind: 'drain-restored'; readonly targetGroup: string }
  | { readonly kind: 'drain-not-restored'; readonly commands: readonly string[]; readonly says: string }
  /** A lost home's stale database runs again, and Muster has nothing to fence there. */
  | { readonly kind: 'old-database-answers' }
  /** Route 53 confirms that the standby's health check has the planned setting. */
  | { readonly kind: 'rotation-set' }
  /**
   * `bake_minutes` have passed, and both serving regions are back at `idle.min`. With `isStandbyOut`, the standby is
   * out of rotation, so home serves alone at `active.min`.
   */
  | { readonly kind: 'idle-minimums-set'; readonly isStandbyOut: boolean }
  /** No DNS record set points to the home region any more. */
  | { readonly kind: 'records-moved' }
  /** Route 53 refused the change of a further entrance, which is named by its `record`. */
  | { readonly kind: 'entrance-refused'; readonly entrance: string; readonly says: string }
  | { readonly kind: 'entrance-moved'; readonly entrance: string }
  /** What `verify` sees of the further entrances. `main` is null unless the main entrance has passed all its checks. */
  | {
      readonly kind: 'entrances-checked';
      readonly failing: readonly string[];
      readonly unconfirmed: readonly string[];
      readonly main: { readonly writtenAt: string | null } | null;
    }
  /** Replication has been in sync since this time (UTC, ISO 8601). */
  | { readonly kind: 'in-sync'; readonly since: string }
  | { readonly kind: 'out-of-sync'; readonly says: string }
  /** Nothing has run in the source region since this time (UTC, ISO 8601). */
  | { readonly kind: 'writes-stopped'; readonly since: string }
  | { readonly kind: 'writes-again' }
  | { readonly kind: 'fence-broken' }
  /** A change was undone outside Muster, and no step pauses for it. People are told once for each `subject`. */
  | { readonly kind: 'set-back'; readonly subject: string; readonly says: string }
  /**
   * The gate, the last check of whether the move will help, starts or stops blocking the first change that affects
   * users.
   */
  | { readonly kind: 'gate-closed'; readonly says: string }
  | { readonly kind: 'gate-opened' }
  /** Muster ended the step's pause. Unlike a Retry, this consents to nothing. */
  | { readonly kind: 'pause-ended'; readonly says?: string }
  /** The move waits for an application that shares a database or a table. */
  | {
      readonly kind: 'partner-awaited';
      readonly partner: string;
      readonly isTable?: true;
      /** What the partner lacks. With `renewal`, this move's own approval has become too old. */
      readonly lacks: 'move' | 'decision' | 'approval' | 'readiness' | 'check' | 'renewal';
      readonly isQuestion: boolean;
      /** True if this move has just passed its last checks, and could begin. */
      readonly isChecked?: true;
      readonly says: string;
    }
  /** Also withdraws the wait's question. `isStarting` means that all partners are ready, and that this move begins. */
  | { readonly kind: 'partner-wait-ended'; readonly isStarting: boolean }
  /** One of two moves has stopped. `region` is the partner's, and `isAhead` means that the partner's move went on. */
  | {
      readonly kind: 'partner-separated';
      readonly partner: string;
      readonly region: string;
      readonly isAhead: boolean;
      readonly isTable?: true;
    }
  | { readonly kind: 'partners-rejoined' }
  /** A failback is ready to ask for its move, and starts or stops waiting for the rest of its wave. */
  | { readonly kind: 'wave-awaited' | 'wave-wait-ended' }
  /** All health checks have passed since this time. Lets a verification continue across Lambda invocations. */
  | { readonly kind: 'checks-pass'; readonly since: string }
  | { readonly kind: 'check-failed'; readonly says: string }
  /** How some of `verify`'s further writes fail, such as `HTTP 500`. Null once they all pass. */
  | { readonly kind: 'further-writes'; readonly failure: string | null }
  /** `verify` checks less often while the main entrance passes and the step waits for something else. */
  | { readonly kind: 'main-entrance-checked'; readonly hasPassed: boolean }
  | { readonly kind: 'experiment-started'; readonly experiment: string; readonly commands: readonly string[] }
  | { readonly kind: 'isolation-failed'; readonly says: string }
  /** Muster paged the approvers about a stalled step. */
  | { readonly kind: 'stall-paged' }
  | { readonly kind: 'workers-left-behind' }
  /** After a skipped `scale-out`, AWS has accepted the service's count. `capacity-reached` follows when the tasks run. */
  | { readonly kind: 'capacity-set'; readonly service: string }
  | { readonly kind: 'capacity-reached'; readonly service: string; readonly running: number }
  /** Whether a service that serves users has a stopped function in the target region. Recorded when that changes. */
  | { readonly kind: 'functions-read'; readonly service: string; readonly hasStopped: boolean; readonly words: string }
  /** What became of stopped services that muster.yaml no longer lists, or of counts that no tag holds. People run `commands`. */
  | {
      readonly kind: 'removed-services' | 'provisioned-removed';
      readonly region: string;
      readonly words: string;
      readonly commands: readonly string[];
    }
  | { readonly kind: 'scaling-bounds-set' }
  | ({ readonly kind: 'scaling-bounds-refused'; readonly service: string } & FailureCause)
  /** Application Auto Scaling's response to new bounds. `says` is the error, and is absent on success. */
  | { readonly kind: 'scaling-bounds-answered'; readonly service: string; readonly says?: string }
  /** This EventBridge rule could not be read or enabled in the new region, or the reconciler has not found it enabled. */
  | { readonly kind: 'rule-off'; readonly worker: string; readonly words: string }
  /** The reconciler has started the workers that `switch-workers` could not start. */
  | { readonly kind: 'workers-started' }
  /** The reconciler saw a worker disabled that a planned move had left enabled in the old region. */
  | { readonly kind: 'old-worker-disabled'; readonly worker: string }
  /** Only some of the remaining workers were seen enabled. They are listed by their names in muster.yaml. */
  | { readonly kind: 'some-workers-started'; readonly workers: readonly string[]; readonly services: readonly string[] }
  /** Each service's temporarily raised minimum capacity is back at its approved value. */
  | { readonly kind: 'minimum-released' }
  /** The standby's Aurora cluster, which had no DB instance, now has one. */
  | { readonly kind: 'instance-serves'; readonly instance: string }
  /**
   * These four notes track the larger instance that an undersized standby gets after the move. `commands` makes that
   * instance the writer, and is empty if it already is.
   */
  | { readonly kind: 'instance-requested'; readonly instance: string; readonly class: string }
  | ({ readonly kind: 'instance-refused'; readonly instance: string } & FailureCause)
  | { readonly kind: 'instance-lost'; readonly instance: string; readonly status: string }
  | { readonly kind: 'instance-ready'; readonly instance: string; readonly commands: readonly string[] }
  /** After a failback that did not succeed, the standby's listener has its old action again. */
  | { readonly kind: 'listener-restored' }
  /** `early-traffic` has undone all its changes. */
  | { readonly kind: 'users-returned'; readonly words: string }
  | { readonly kind: 'capacity-kept' }
  | LateLossNote
  | JobsNote
  | { readonly kind: 'prewarm-kept'; readonly until: string }
  /** A note whose text in a stored event is not recognised. `words` is that text. */
  | { readonly kind: 'unknown'; readonly words: string };

/** More may be lost than the move's report says. `subject` names the region, workers, table or partner. */
export interface LateLossNote {
  readonly kind: 'late-loss';
  readonly cause: 'users' | 'workers' | 'table' | 'partner';
  readonly subject: string;
  readonly words: string;
}
