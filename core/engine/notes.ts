import type { FailureCause } from '../base/observed.ts';

/** A remark by a step or by the reconciler. `format/notes.ts` turns it into words. */
export type Note =
  /** The step was called without the approvals that it needs. */
  | { readonly kind: 'not-approved' }
  | { readonly kind: 'approvals-not-verified' }
  /** The approval of this round no longer holds, and the step has stopped trying a call that may yet show an effect. */
  | { readonly kind: 'approval-lapsed'; readonly round: number; readonly says: string }
  /** Muster retries the call for so many minutes. Left out while people are asked about the fallback. */
  | ({ readonly kind: 'move-refused'; readonly method: string; readonly minutes?: number } & FailureCause)
  | { readonly kind: 'failover-waits-for-switchover' }
  /** People are being asked about a detach, and need not decide any more. */
  | { readonly kind: 'failover-accepted-late' }
  /** AWS shows a failover in place of the switchover, and has accepted none from Muster. */
  | { readonly kind: 'failover-observed' }
  | ({ readonly kind: 'fence-refused'; readonly isInTarget?: true } & FailureCause)
  | { readonly kind: 'cache-busy'; readonly globalDatastore: string }
  /** AWS takes each part after the one before it. */
  | { readonly kind: 'deletion-waits' | 'recreation-waits' | 'snapshot-requested' }
  /** Route 53's id of the change. */
  | { readonly kind: 'record-change-accepted'; readonly change: string }
  /** A switch leads only to the region that takes over, or no longer does. */
  | { readonly kind: 'switch-seen'; readonly name: string; readonly isSet: boolean }
  /** The switches have settled, so the target's tasks may start. `unstopped` names services that may have older ones. */
  | { readonly kind: 'target-released'; readonly unstopped: readonly string[] }
  | { readonly kind: 'health-check-pinned' }
  /** Route 53 shows the standby's health check as the plan wants it. */
  | { readonly kind: 'rotation-set' }
  /** Both regions serve, and have their minimum for that. `isStandbyOut`: home still needs that of one region alone. */
  | { readonly kind: 'idle-minimums-set'; readonly isStandbyOut: boolean }
  /** No record set leads home any more. */
  | { readonly kind: 'records-moved' }
  /** UTC, ISO 8601. */
  | { readonly kind: 'in-sync'; readonly since: string }
  | { readonly kind: 'out-of-sync'; readonly says: string }
  /** Since when nothing has run in the region that is left, UTC, ISO 8601. */
  | { readonly kind: 'writes-stopped'; readonly since: string }
  | { readonly kind: 'writes-again' }
  | { readonly kind: 'fence-broken' }
  /** A change was undone outside Muster, and no step pauses for it. People are told once for each `subject`. */
  | { readonly kind: 'set-back'; readonly subject: string; readonly says: string }
  /** The step holds back the first change that users notice, or no longer does. */
  | { readonly kind: 'gate-closed'; readonly says: string }
  | { readonly kind: 'gate-opened' }
  /** In a verification that takes longer than one call of its function: since when every check has passed. */
  | { readonly kind: 'checks-pass'; readonly since: string }
  | { readonly kind: 'check-failed'; readonly says: string }
  | { readonly kind: 'experiment-started'; readonly experiment: string; readonly commands: readonly string[] }
  | { readonly kind: 'isolation-failed'; readonly says: string }
  /** The bounds that Application Auto Scaling did not take during the move. */
  | { readonly kind: 'stall-paged' }
  | { readonly kind: 'workers-left-behind' }
  /** After a skipped `scale-out`: AWS has taken the service's count, and then its tasks run. */
  | { readonly kind: 'capacity-set'; readonly service: string }
  | { readonly kind: 'capacity-reached'; readonly service: string; readonly running: number }
  | { readonly kind: 'scaling-bounds-set' }
  | ({ readonly kind: 'scaling-bounds-refused'; readonly service: string } & FailureCause)
  /** How Application Auto Scaling answered a step. `says` is its refusal, and is left out if it took the bounds. */
  | { readonly kind: 'scaling-bounds-answered'; readonly service: string; readonly says?: string }
  /** The workers that the step could not start. */
  | { readonly kind: 'workers-started' }
  /** The reconciler saw a worker disabled that a planned move had left enabled in the old region. */
  | { readonly kind: 'old-worker-disabled'; readonly worker: string }
  /** Those of them that were seen switched on while others were not, by their names in muster.yaml. */
  | { readonly kind: 'some-workers-started'; readonly workers: readonly string[]; readonly services: readonly string[] }
  /** The minimum of each service is the approved one again. */
  | { readonly kind: 'minimum-released' }
  /** A headless standby has an instance now. */
  | { readonly kind: 'instance-serves'; readonly instance: string }
  /** The instance that a small standby gets after the move. `commands` is empty if it is the writer already. */
  | { readonly kind: 'instance-requested'; readonly instance: string; readonly class: string }
  | ({ readonly kind: 'instance-refused'; readonly instance: string } & FailureCause)
  | { readonly kind: 'instance-lost'; readonly instance: string; readonly status: string }
  | { readonly kind: 'instance-ready'; readonly instance: string; readonly commands: readonly string[] }
  | { readonly kind: 'capacity-kept' }
  | { readonly kind: 'prewarm-kept'; readonly until: string }
  /** Read from an event with unknown words. */
  | { readonly kind: 'unknown'; readonly words: string };
