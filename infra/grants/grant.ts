import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import type { Side } from '../../core/base/side.ts';
import type { DeploymentTarget } from '../deployment-target.ts';

/**
 * One statement of a role: what it may do, to which resources, and when. Every right that Muster grants is one of
 * these.
 */
export interface Grant {
  /** Unique within a role; letters and digits (IAM reference, "Sid"). */
  readonly sid: string;
  readonly actions: readonly string[];
  /**
   * Each by its own name, if the action has a resource type in the Service Authorization Reference
   * (https://docs.aws.amazon.com/service-authorization/latest/reference/).
   */
  readonly resources: readonly string[];
  readonly conditions?: Readonly<Record<string, Readonly<Record<string, string | readonly string[]>>>>;
  /** Why a resource is `*` or a pattern; a grant with a pattern and no reason is refused at synth. */
  readonly wildcardReason?: string;
}

export const hasWildcardResource = (grant: Grant): boolean =>
  grant.resources.some((resource) => resource.includes('*'));

/** A grant that would apply to nothing is none. */
export const grantIfAnyResource = (grant: Grant): readonly Grant[] => (grant.resources.length === 0 ? [] : [grant]);

export const listApplications = (deployment: DeploymentTarget): readonly ApplicationConfig[] =>
  Object.values(deployment.scopedConfig.applications);
export const unique = (list: readonly string[]): readonly string[] => [...new Set(list)];
/** Returns what `listValues` finds on these sides of all applications, each once. */
export const collectFromSides = (
  deployment: DeploymentTarget,
  sides: readonly Side[],
  listValues: (app: ApplicationConfig, side: Side) => readonly string[],
) => unique(listApplications(deployment).flatMap((app) => sides.flatMap((side) => listValues(app, side))));

/** Returns a grant on `*`, where AWS offers nothing finer. It is none if the configuration has no such thing. */
export const grantOnAllResources = (
  sid: string,
  actions: readonly string[],
  isNeeded: boolean,
  wildcardReason: string,
): readonly Grant[] => (isNeeded ? [{ sid, actions, resources: ['*'], wildcardReason }] : []);
