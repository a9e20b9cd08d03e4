import { SIDES, type Side } from '../../core/base/side.ts';
import type { DeploymentTarget } from '../deployment-target.ts';
import { type Grant, grantReadOnAllResources } from './grant.ts';

export type ComputeGrantBuilder = (deployment: DeploymentTarget, sides: readonly Side[]) => readonly Grant[];

/** The grants for one kind of service, by purpose. Null if a purpose needs nothing beyond `readCounts` and `setCapacity`. */
export interface ComputeGrants {
  /** Reads the target groups between which blue/green deployments move a service. */
  readonly readTargetGroups: ComputeGrantBuilder | null;
  readonly readCounts: ComputeGrantBuilder;
  /** Reads the tasks that are still stopping, and that the running count no longer includes. */
  readonly readStopping: ComputeGrantBuilder | null;
  readonly readBounds: ComputeGrantBuilder | null;
  readonly readActivities: ComputeGrantBuilder | null;
  /** Reads why tasks or instances fail to start. Null if the calls of `readCounts` already return that. */
  readonly readStartFailures: ComputeGrantBuilder | null;
  readonly readScheduledActions: ComputeGrantBuilder | null;
  /** Sets the minimum, maximum and desired count. */
  readonly setCapacity: ComputeGrantBuilder;
  /** The dependent read permissions that AWS requires for `setCapacity`, for a role without `readCounts`. */
  readonly setCapacityDependencies: ComputeGrantBuilder | null;
  readonly suspendScaling: ComputeGrantBuilder | null;
  readonly replaceTasks: ComputeGrantBuilder | null;
  /** The reads that this kind's readiness checks need in addition to infra/grants/readiness.ts. */
  readonly check: ComputeGrantBuilder | null;
}

/** Grants a read action without resource-level permissions on `*`, if `listServices` returns any service. */
export const allowOnAllIfAnyService =
  (
    sid: string,
    action: string,
    listServices: (...args: Parameters<ComputeGrantBuilder>) => readonly string[],
  ): ComputeGrantBuilder =>
  (deployment) =>
    grantReadOnAllResources(
      sid,
      [action],
      listServices(deployment, SIDES).length > 0,
      `${action.split(':')[1]} has no resource-level permission`,
    );
