import type { Resource } from '../base/resources.ts';
import { isSameIgnoringWording } from '../base/same.ts';
import type { Capacity } from './capacity.ts';

/** The ways to move the database writer to the other region. */
export type MoveMethod = 'switchover' | 'failover' | 'detach';

/**
 * One action by a step or the reconciler, usually an AWS write call, as the ledger stores it: a kind and its
 * parameters. core/wording/acts.ts formats it as text. `isSameAct` detects a repeated action.
 */
export type Act =
  | {
      readonly kind: 'set-capacity';
      readonly service: Resource;
      readonly region: string;
      readonly capacity: CapacityBounds;
      /** True if this capacity was set before and has been reverted since. `says` is the cause, if AWS reports one. */
      readonly again?: true;
      readonly says?: string;
    }
  | {
      readonly kind: 'move-writer';
      readonly method: MoveMethod;
      readonly globalCluster: string;
      /** The ARN of the cluster that becomes the writer. */
      readonly target: string;
      /** True if the target is a read replica. Muster promotes a replica whichever `method` is chosen. */
      readonly isReplica?: true;
    }
  | { readonly kind: 'put-flag' | 'remove-flag'; readonly flag: string }
  /** Turns one ARC routing control on and another off. Both are given by ARN. */
  | { readonly kind: 'set-routing-controls'; readonly on: string; readonly off: string }
  /** Sets the named switch of a traffic driver. `to` is the region that gets the traffic. */
  | { readonly kind: 'set-switch'; readonly name: string; readonly to: string }
  | { readonly kind: 'pin-health-check' | 'unpin-health-check'; readonly healthCheck: string }
  /** Where both regions serve, these two acts shift traffic with accelerator dials or a Route 53 health check. */
  | { readonly kind: 'set-dials'; readonly setting: string }
  | { readonly kind: 'set-rotation'; readonly healthCheck: string; readonly region: string; readonly isOut: boolean }
  /** Undoes all changes of `early-traffic`, so that users go to `region` again. */
  | { readonly kind: 'return-users'; readonly region: string }
  | { readonly kind: 'point-names'; readonly names: readonly DnsNameAndTypes[]; readonly target: string }
  | {
      readonly kind: 'enable-worker' | 'disable-worker';
      readonly worker: Resource;
      readonly region: string;
      /** The worker's AWS name in that region. */
      readonly place?: string;
    }
  | {
      readonly kind: 'replace-tasks';
      readonly service: string;
      readonly region: string;
      /** UTC, ISO 8601. */
      readonly startedBefore: string;
    }
  | { readonly kind: 'stop-task'; readonly service: string; readonly region: string; readonly task: string }
  | {
      readonly kind: 'promote-cache';
      readonly globalDatastore: string;
      readonly cache: string;
      readonly region: string;
    }
  | { readonly kind: 'forward-listener'; readonly listener: string; readonly targetGroup: string }
  /** Adds or removes Muster's listener rule that answers with 503. */
  | { readonly kind: 'close-listener' | 'open-listener'; readonly listener: string }
  | {
      readonly kind: 'shorten-drain';
      readonly targetGroup: string;
      readonly region: string;
      readonly before_s: number;
      readonly delay_s: number;
    }
  | { readonly kind: 'create-test-record'; readonly name: string; readonly target: string }
  | { readonly kind: 'take-snapshot'; readonly snapshot: string; readonly cluster: string }
  | {
      readonly kind: 'copy-snapshot';
      readonly snapshot: string;
      readonly copy: string;
      readonly region: string;
    }
  | { readonly kind: 'leave-global-cluster'; readonly cluster: string; readonly globalCluster: string }
  | { readonly kind: 'unprotect-cluster' | 'delete-cluster'; readonly cluster: string }
  | { readonly kind: 'mark-stale'; readonly database: string }
  | { readonly kind: 'delete-instance' | 'unmark-stale'; readonly instance: string }
  | { readonly kind: 'delete-global-cluster'; readonly globalCluster: string }
  | { readonly kind: 'create-global-cluster'; readonly globalCluster: string; readonly source: string }
  | { readonly kind: 'create-cluster'; readonly cluster: string; readonly source: string }
  | { readonly kind: 'create-instance'; readonly instance: string; readonly cluster: string }
  /** Registers the current scaling bounds again. This changes nothing, and tests whether AWS accepts the call. */
  | { readonly kind: 'repeat-bounds'; readonly name: string; readonly region: string }
  | { readonly kind: 'configure-replica' | 'reboot-replica'; readonly instance: string }
  | { readonly kind: 'create-replica'; readonly instance: string; readonly source: string }
  | { readonly kind: 'register-proxy'; readonly proxy: string; readonly database: string }
  | { readonly kind: 'apply-code'; readonly cluster: string; readonly attempt: number }
  | { readonly kind: 'plan-code'; readonly project: string; readonly region: string; readonly attempt: number }
  | { readonly kind: 'ask-to-stop-writes'; readonly region: string }
  | { readonly kind: 'call-function'; readonly name: string; readonly region: string }
  | { readonly kind: 'start-experiment'; readonly template: string; readonly region: string; readonly cutFrom: string }
  | { readonly kind: 'stop-experiment'; readonly id: string }
  /** Lifts the fence (the enforced shutdown of a region) that another operation maintains. */
  | { readonly kind: 'end-fence'; readonly region: string; readonly operation: string }
  /** Muster observed the writer in `region`. This is no AWS call, but still counts as a point of no return. */
  | { readonly kind: 'writer-seen'; readonly region: string }
  | { readonly kind: 'end-operation' }
  /** An act whose text in a stored event is not recognised. `words` is that text. */
  | { readonly kind: 'unknown'; readonly words: string };

/** A service's counts, and whether its scaling is suspended. The act's `Change` lists the suspended parts. */
export type CapacityBounds = Pick<Capacity, 'min' | 'desired' | 'max'> & { readonly isSuspended?: true };

export const toCapacityBounds = ({ min, desired, max, suspended = [] }: Capacity): CapacityBounds => ({
  min,
  desired,
  max,
  ...(suspended.length === 0 ? {} : { isSuspended: true }),
});

export interface DnsNameAndTypes {
  readonly name: string;
  readonly types: readonly string[];
}

/** Returns whether two acts have the same kind and parameters. */
export const isSameAct = (left: Act | undefined, right: Act | undefined): boolean =>
  left !== undefined && isSameIgnoringWording(left, right);
