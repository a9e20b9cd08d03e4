import type { CapacityConfig, ServiceConfig } from '../../../core/base/config/schema.ts';
import type { Side } from '../../../core/base/side.ts';
import type { FaultPoint } from '../../../simulator/aws/faults.ts';
import type { Call } from '../../../simulator/aws/service.ts';
import type { SeedChanges } from '../seed-changes.ts';
import type { CallByHand, Site, Surroundings } from './site.ts';

/**
 * The sandbox's adapter for one kind of compute. It reads the simulator directly, and never uses Muster's own table of
 * kinds.
 */
export interface ComputeKind<S = ServiceConfig> {
  seed(site: Site, service: S, side: Side, changes: SeedChanges, call: Call): void;
  /** The AWS services whose APIs change the capacity of this kind. */
  readonly apis: readonly string[];
  /** The explorer's troubles that need this kind. */
  readonly faults: readonly string[];
  /** Returns the tasks or instances that run, by their ids in a target group. */
  listTargets(site: Site, service: S, side: Side): readonly string[];
  /** Counts the tasks or instances whose code runs, also those that are stopping. */
  countExecuting(site: Site, service: S, side: Side): number;
  readDesiredCount(site: Site, service: S, side: Side, world: Surroundings): number;
  /** Returns the lowest and the highest count that autoscaling may set. */
  readBounds(site: Site, service: S, side: Side, world: Surroundings): readonly (number | undefined)[];
  /** Returns the count that an AWS call in that side's region sets for the service, or undefined if it sets none. */
  findRequestedCount(service: S, side: Side, call: FaultPoint): number | undefined;
  /** Makes every launch fail with this reason, or with undefined succeed again. */
  setStartFailure(site: Site, service: S, side: Side, reason: string | undefined): void;
  /** Raises or lowers the count, and adjusts the autoscaling bounds that would otherwise revert it at once. */
  setCountByHand(site: Site, service: S, side: Side, count: number, call: CallByHand): Promise<unknown>;
  /** Sets the capacity, and lets autoscaling work again. */
  scaleByHand(site: Site, service: S, side: Side, capacity: CapacityConfig, call: CallByHand): Promise<void>;
}
