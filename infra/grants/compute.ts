import { SIDES, type Side } from '../../core/base/side.ts';
import type { DeploymentTarget } from '../deployment-target.ts';
import { type Grant, grantOnAllResources } from './grant.ts';

export type Allow = (deployment: DeploymentTarget, sides: readonly Side[]) => readonly Grant[];

/** The grants for all services of one kind. Null: the kind needs none, or none beyond `readCounts` and `set`. */
export interface ComputeGrants {
  /** The target groups between which deployments move a service. */
  readonly readTargetGroups: Allow | null;
  readonly readCounts: Allow;
  readonly readBounds: Allow | null;
  readonly readActivities: Allow | null;
  readonly readSchedules: Allow | null;
  /** Min, max and desired. */
  readonly set: Allow;
  /** What AWS demands of a caller of `set` that has no `readCounts`. */
  readonly setWithoutRead: Allow | null;
  readonly suspend: Allow | null;
  readonly restart: Allow | null;
  /** What the kind's checks read beyond infra/grants/readiness.ts. */
  readonly check: Allow | null;
}

/** Grants an action that has no resource type, if `list` finds a service. */
export const allowUnscoped =
  (sid: string, action: string, list: (...args: Parameters<Allow>) => readonly string[]): Allow =>
  (deployment) =>
    grantOnAllResources(
      sid,
      [action],
      list(deployment, SIDES).length > 0,
      `${action.split(':')[1]} has no resource-level permission`,
    );
