import type { Capacity } from '../../core/aws/capacity.ts';
import type { ScheduledActionObserved, ServiceObserved } from '../../core/aws/topology.ts';
import { observeTargets } from '../aws/targets.ts';
import { type ClientOptions, withShortTimeout } from '../base/clients.ts';
import { tryCall } from '../base/errors.ts';

/** What differs between the kinds of services: the calls for one of them, on one side of an application. */
export interface ComputeClient {
  observe(scope: ObservationScope, previous?: ServiceObserved): Promise<ServiceObserved>;
  /** Observes at least the counts, with one call for all services that share `batches`, if the API allows it. */
  observeInBatch(batches: ComputeBatches, scope?: Exclude<ObservationScope, 'all'>): Promise<ServiceObserved>;
  set(capacity: Capacity): Promise<void>;
  setBounds(bounds: Pick<Capacity, 'min' | 'max'>): Promise<void>;
  listScheduledActions(): Promise<readonly ScheduledActionObserved[]>;
  /** The newest activities of its scaling, the newest first. */
  listActivities(maxCount: number): Promise<readonly ScalingActivity[]>;
  /** Returns why the newest start of a task or instance since that time failed, in AWS's words. */
  findStartFailure(since_ms: number): Promise<string | undefined>;
  /** Null if no deployment moves the service out of the target group that muster.yaml names. */
  readonly deployments: {
    listTargetGroups(): Promise<readonly string[]>;
    /** Returns the groups between which deployments move it, and whether they need each of them in the listener. */
    findAlternateTargetGroups(
      configuredArn: string,
    ): Promise<{ readonly groupArns: readonly string[]; readonly needsAllInListener: boolean }>;
  } | null;
}

/** The open batches of one region and account, by a key of the kind's choice. */
export type ComputeBatches = Map<string, unknown>;

/** A task that ECS keeps. Draining or stopping tasks are not listed. */
export interface TaskObserved {
  readonly arn: string;
  readonly isRunning: boolean;
  /** Unix milliseconds. Undefined if it has not started yet. */
  readonly startedAt_ms: number | undefined;
}

export interface TasksObserved {
  /** Only ECS's own deployment controller accepts a forced deployment. */
  readonly controller: 'ECS' | 'CODE_DEPLOY' | 'EXTERNAL';
  /** When the newest deployment began, in Unix milliseconds. Undefined if there is none (task sets). */
  readonly deployedAt_ms: number | undefined;
  readonly tasks: readonly TaskObserved[];
}

export interface TaskClient {
  observe(): Promise<TasksObserved>;
  /** A rolling replacement of all tasks, within the service's own bounds. */
  redeploy(): Promise<void>;
  /** The service starts another in its place. */
  stop(taskArn: string, reason: string): Promise<void>;
}

interface ScalingActivity {
  readonly StartTime?: Date | undefined;
  readonly Cause?: string | undefined;
  readonly Description?: string | undefined;
}

/**
 * How much must be told of a service: everything, its count, or what is left of it. With `left`, a service that wants
 * nothing has `running: 0` only when every task or instance has ended.
 */
export type ObservationScope = 'all' | 'count' | 'left';

/** Answers of other services about an ECS service or a group. Only where everything is needed does a missing one throw. */
export function createServicePartReader(scope: ObservationScope) {
  const failuresByPart: { bounds?: string; health?: string } = {};
  return {
    readPart: async <T>(part: keyof typeof failuresByPart, answer: Promise<T>): Promise<T | undefined> => {
      if (scope === 'all') return answer;
      const result = await tryCall(answer);
      if (result.ok) return result.value;
      failuresByPart[part] = result.failure.text;
      return undefined;
    },
    getUnreadPartsField: () =>
      scope === 'count' && Object.keys(failuresByPart).length > 0 ? { unreadParts: failuresByPart } : {},
  };
}

/** A count must not wait long for the load balancer. */
export const observeServiceTargets = (
  region: string,
  clientOptions: ClientOptions,
  scope: ObservationScope,
  targetGroupArns: readonly string[],
): ReturnType<typeof observeTargets> =>
  observeTargets(region, scope === 'count' ? withShortTimeout(clientOptions) : clientOptions, targetGroupArns);

/** Whether a capacity was set but for the bounds of its scaling: tasks start and stop without them. */
export const hasOnlyBoundsFailed = (error: unknown): boolean =>
  (error as { readonly lacksOnlyBounds?: true } | undefined)?.lacksOnlyBounds === true;
