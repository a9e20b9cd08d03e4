import {
  ApplicationAutoScalingClient,
  DescribeScalableTargetsCommand,
  DescribeScalingActivitiesCommand,
  DescribeScheduledActionsCommand,
  RegisterScalableTargetCommand,
  type ScalableTarget,
  type ScalingActivity,
  type ScheduledAction,
  type SuspendedState,
} from '@aws-sdk/client-application-auto-scaling';
import type { Capacity } from '../../../core/aws/capacity.ts';
import { ECS_SUSPEND_FLAGS } from '../../../core/compute/ecs/scaling.ts';
import { type ClientOptions, cachePerRegion, createClientConfig, withShortTimeout } from '../../base/clients.ts';
import { readJoinedPages } from '../../base/pagination.ts';

export interface EcsServiceRef {
  readonly cluster: string;
  readonly service: string;
}

/** Application Auto Scaling for ECS in one region. Calls use a short timeout, because tasks start and stop without it. */
export interface EcsScalingClient {
  /** Returns undefined if the service has no scaling target. */
  describeTarget(serviceRef: EcsServiceRef): Promise<ScalableTarget | undefined>;
  /** Registers the scaling bounds. Does nothing if `capacity` lacks min or max. */
  setBounds(serviceRef: EcsServiceRef, capacity: Omit<Capacity, 'desired'>): Promise<void>;
  listScheduledActions(serviceRef: EcsServiceRef): Promise<readonly ScheduledAction[]>;
  /** Newest first. */
  listActivities(serviceRef: EcsServiceRef, maxResults: number): Promise<readonly ScalingActivity[]>;
}

const getAppAutoScalingClient = cachePerRegion(
  (region, options: ClientOptions) => new ApplicationAutoScalingClient(createClientConfig(region, options)),
);

export function createEcsScalingClient(region: string, clientOptions: ClientOptions): EcsScalingClient {
  const scaling = getAppAutoScalingClient(region, withShortTimeout(clientOptions));
  return {
    describeTarget: async (ref) => {
      const { ResourceId, ...dimension } = toScalableTargetKey(ref);
      const answer = await scaling.send(
        new DescribeScalableTargetsCommand({ ...dimension, ResourceIds: [ResourceId] }),
      );
      return answer.ScalableTargets?.[0];
    },
    setBounds: async (ref, { min, max, suspended }) => {
      if (min === undefined || max === undefined) return;
      await scaling.send(
        new RegisterScalableTargetCommand({
          ...toScalableTargetKey(ref),
          MinCapacity: min,
          MaxCapacity: max,
          ...(suspended === undefined ? {} : { SuspendedState: toSuspendedState(suspended) }),
        }),
      );
    },
    listScheduledActions: async (ref) => {
      const answer = await readJoinedPages((cursor) =>
        scaling.send(new DescribeScheduledActionsCommand({ ...toScalableTargetKey(ref), ...cursor })),
      );
      return answer.ScheduledActions ?? [];
    },
    listActivities: async (ref, MaxResults) =>
      (await scaling.send(new DescribeScalingActivitiesCommand({ ...toScalableTargetKey(ref), MaxResults })))
        .ScalingActivities ?? [],
  };
}

const toScalableTargetKey = ({ cluster, service }: EcsServiceRef) =>
  ({
    ServiceNamespace: 'ecs',
    ResourceId: `service/${cluster}/${service}`,
    ScalableDimension: 'ecs:service:DesiredCount',
  }) as const;

/** Sets all three flags explicitly, because AWS leaves an omitted flag unchanged. */
const toSuspendedState = (suspended: readonly string[]): SuspendedState =>
  Object.fromEntries(ECS_SUSPEND_FLAGS.map((name) => [name, suspended.includes(name)]));
