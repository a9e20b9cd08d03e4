import { SIDES, type Side } from '../../core/base/side.ts';
import type { DeploymentTarget } from '../deployment-target.ts';
import { type Grant, grantReadOnAllResources } from './grant.ts';

export type ComputeGrantBuilder = (deployment: DeploymentTarget, sides: readonly Side[]) => readonly Grant[];

/** The grants for all services of one kind. Null: the kind needs none, or none beyond `readCounts` and `setCapacity`. */
export interface ComputeGrants {
  /** The target groups between which deployments move a service. */
  readonly readTargetGroups: ComputeGrantBuilder | null;
  readonly readCounts: ComputeGrantBuilder;
  /** What was told to stop, and has left the counts before its end. */
  readonly readStopping: ComputeGrantBuilder | null;
  readonly readBounds: ComputeGrantBuilder | null;
  readonly readActivities: ComputeGrantBuilder | null;
  /** Null if `readCounts` tells them. */
  readonly readStartFailures: ComputeGrantBuilder | null;
  readonly readScheduledActions: ComputeGrantBuilder | null;
  /** Min, max and desired. */
  readonly setCapacity: ComputeGrantBuilder;
  /** What AWS demands of a caller of `setCapacity` that has no `readCounts`. */
  readonly setCapacityDependencies: ComputeGrantBuilder | null;
  readonly suspendScaling: ComputeGrantBuilder | null;
  readonly replaceTasks: ComputeGrantBuilder | null;
  /** What the kind's checks read beyond infra/grants/readiness.ts. */
  readonly check: ComputeGrantBuilder | null;
}

/** Grants a read that has no resource type, if `listServices` finds a service. */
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
