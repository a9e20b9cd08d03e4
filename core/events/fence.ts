import * as v from 'valibot';
import type { ListenerBlockState } from '../aws/block-rules.ts';
import type { ServiceObserved, WorkerObserved } from '../aws/topology.ts';
import type { WorkerConfig } from '../base/config/schema.ts';
import type { Result } from '../base/result.ts';

/**
 * The observed state of the fenced region. `fenced` means that Muster saw nothing running there. `closed` means that
 * the load balancer blocks users and no new task starts, but stopped tasks may still drain. Muster never guesses the
 * state.
 */
export const FenceStateSchema = v.picklist(['fenced', 'closed', 'draining', 'unreachable', 'unknown']);
export type FenceState = v.InferOutput<typeof FenceStateSchema>;

/** Returns whether the fenced region serves no users and starts no new tasks. */
export const isFenceConfirmed = (fence: FenceState): boolean => fence === 'fenced' || fence === 'closed';

export type FenceLiftCause =
  /** Home holds the active writer, and it is the only one. */
  | 'home-writes'
  /** Home's database replicates from the new writer again. */
  | 'rejoined'
  /** There is no database, and users were moved back. */
  | 'users-led-back'
  /** Approvers have chosen home's database with `keep`, and their move has opened home. */
  | 'database-kept'
  /** People have decided to end the fence. */
  | 'said-so';

/** The result of an AWS call. The failure `silent` is a timeout, and the other kinds are error responses. */
export type CallResult<T> = Result<
  T,
  { readonly kind: 'silent' | 'throttled' | 'failing' | 'refused'; readonly code?: string; readonly text: string }
>;

/** Returns whether a rule, a schedule or a mapping does not exist, as after a deployment that has replaced it. */
export const isWorkerMissing = (result: CallResult<WorkerObserved>): boolean =>
  !result.ok && result.failure.code === 'ResourceNotFoundException';

/** The observed listeners, services and workers of the source region. */
export interface FenceObservation {
  readonly listeners: readonly CallResult<ListenerBlockState>[];
  /** In the order of `listServicesToFence`. */
  readonly services: readonly CallResult<ServiceObserved>[];
  readonly workers: readonly { readonly worker: WorkerConfig; readonly result: CallResult<WorkerObserved> }[];
  /** The observation of the target region. Set only if the move stops both regions. */
  readonly target?: FenceObservation;
}

/** The ledger's values for a listener without (`open`) and with (`closed`) Muster's 503 rule. */
export const LISTENER_OPEN = 'open';
export const LISTENER_CLOSED = 'closed';
