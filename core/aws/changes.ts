import type { OwnStepPoint } from '../base/config/own-steps.ts';
import type { OperationKind } from '../base/kinds.ts';
import type { FailureCause } from '../base/observed.ts';
import type { Resource } from '../base/resources.ts';
import type { Act } from './acts.ts';
import type { Dials } from './dials.ts';
import type { RecordSetChange } from './record-moves.ts';

/** A change to one resource, with its values before and after. */
export interface Change {
  readonly resource: Resource;
  readonly region: string;
  readonly before: unknown;
  readonly after: unknown;
  /** The complete record sets, so that Muster can restore the old ones. Set only for DNS changes. */
  readonly sets?: readonly RecordSetChange[];
  /** The traffic dials as Muster found them, so that it can restore them. Left out unless both regions serve behind an accelerator. */
  readonly dialsBefore?: Dials;
  /** The listener's last default action before the change, so that Muster can restore it. Absent before ledger version 4. */
  readonly listenerAction?: unknown;
  /** The event sent to the function of a team's own step, so that Muster can undo the call. Set only for such calls. */
  readonly call?: OwnStepEvent;
}

/**
 * The event sent to the Lambda function of a custom step. `operation`, `point` and `do` together are its idempotency
 * key.
 */
export interface OwnStepEvent {
  readonly version: 1;
  readonly do: 'run' | 'undo';
  readonly operation: string;
  readonly application: string;
  readonly point: OwnStepPoint;
  readonly kind: OperationKind;
  readonly from: string;
  readonly to: string;
  readonly forced: boolean;
  readonly drill: boolean;
}

/** A change that is still to be made. Its caller records `act` and `change` in the ledger before it calls `apply`. */
export interface PendingChange {
  readonly act: Act;
  readonly change: Change;
  apply(): Promise<void>;
}

/** Resources that were restored, or set to their idle capacity. `left` are those that failed. */
export interface Adjustments {
  readonly done: readonly Adjustment[];
  readonly left: readonly FailedAdjustment[];
}

export interface Adjustment {
  readonly resource: Resource;
  readonly region: string;
  readonly value: unknown;
}

export interface FailedAdjustment extends Omit<Adjustment, 'value'> {
  /** The value that Muster tried to set. Absent if the resource could not be read. */
  readonly value?: unknown;
  readonly why: FailureCause | { readonly code: 'in-use'; readonly operation: string };
}

/** Returns whether a rollback has left this capacity running, because people may need it for a move by hand. */
export const isKept = ({ why }: FailedAdjustment): boolean => why.code === 'kept';
