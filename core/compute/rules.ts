import type { ApplicationConfig, CapacityConfig, ServiceConfig } from '../base/config/schema.ts';
import type { Side } from '../base/side.ts';

export type ServiceOfKind<Kind extends ServiceConfig['kind']> = Extract<ServiceConfig, { kind: Kind }>;

/**
 * Returns the services of one kind. Only that kind's checks and grants should use it: other code calls
 * `getComputeRules`.
 */
export const listServicesOfKind = <Kind extends ServiceConfig['kind']>(
  { services }: Pick<ApplicationConfig, 'services'>,
  kind: Kind,
): readonly ServiceOfKind<Kind>[] =>
  services.filter((service): service is ServiceOfKind<Kind> => service.kind === kind);

/** The explanatory text that the runbook shows with a compute kind's commands. */
export interface ComputeAdvice {
  /** Describes the expected output of the commands that scale the service to 0. */
  readonly stopResult: string;
  /** A clause that says where to look if the service does not start. */
  readonly startFailure: string;
  /** A sentence for people who scale by hand. */
  readonly scaleNote?: string;
  /** The commands' prerequisites, other than bash, the AWS CLI and IAM permissions. */
  readonly needs?: { readonly program: string; readonly access: string };
}

/** The interface through which plans, steps and the runbook handle a service of any compute kind. */
export interface ComputeRules {
  /** The display name of the platform that runs the service, such as `ECS`. */
  readonly title: string;
  /**
   * The name of the API that starts and stops the service, for use in a sentence. While that API fails, the plan
   * advises against the move.
   */
  readonly neededApi: string;
  /** The unit of the service's count, in the singular, such as `task` or `pod`. */
  readonly countNoun: string;
  /**
   * True if the platform scales the service by itself. It is then ready in both regions and has no capacity to raise or
   * to test, so Muster only stops and restores it.
   */
  readonly isServerless: boolean;
  /** True if AWS delays a stop behind a load balancer by the target group's deregistration delay. */
  readonly drainsBeforeStop: boolean;
  /** The AWS calls that a plan lists. `restart` is empty if Muster cannot restart this kind of service. */
  readonly callsByPurpose: Readonly<Record<'scale' | 'suspend' | 'restart', readonly string[]>>;
  /** The auto scaling processes or flags that a fence suspends, because they could start the service again. */
  readonly scalingPartsToSuspend: readonly string[];
  /** True if min and max have a different API from the count, so that setting them can fail while the count succeeds. */
  readonly hasSeparateBoundsApi: boolean;
  /** True if a move may finish with the count set but without min and max. The reconciler sets those later. */
  readonly canLackBounds: boolean;
  /** Returns the runbook's scaling commands. A count of 0 also suspends auto scaling, and any other count resumes it. */
  listScaleCommands(side: Side, region: string, capacity: CapacityConfig): readonly string[];
  /** Returns the commands that complete a start. Users must not wait for them. */
  listAfterStartCommands?(side: Side, region: string): readonly string[];
  /** Returns a command that prints the state of each stopping task or instance, and nothing once all have ended. */
  formatStoppingCommand(side: Side, region: string): string;
  /** Returns a command that prints the service's latest events, which say why it does not start. */
  formatEventsCommand?(side: Side, region: string): string;
  /** Returns the commands for a manual restart, which may exist even if Muster itself cannot restart this kind. */
  listRestartCommands(side: Side, region: string): readonly string[];
  /** Returns, in Markdown, how to restart a service that refuses those commands. */
  formatRestartFallback?(side: Side, region: string): string;
  /** Returns how to give the service another image without changing its count. Capitals mark what people fill in. */
  formatImageUpdate(side: Side, region: string): string;
  readonly advice: ComputeAdvice;
  /** The variables by which `script` finds the service. */
  getScriptVariables(side: Side): Readonly<Record<string, string>>;
  /** Bash for the runbook's scripts: the functions that core/runbook/bash/capacity.ts lists. */
  readonly script: string;
}
