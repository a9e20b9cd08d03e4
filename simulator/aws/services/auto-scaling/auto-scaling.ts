import type {
  AutoScalingGroup,
  AutoScalingGroupNamesType,
  DescribeAutoScalingInstancesType,
  DescribeScalingActivitiesType,
  SetDesiredCapacityType,
  UpdateAutoScalingGroupType,
} from '@aws-sdk/client-auto-scaling';
import * as schemas from '@aws-sdk/client-auto-scaling';
import type { _InstanceType } from '@aws-sdk/client-ec2';
import { AwsError, type Call, type Service } from '../../service.ts';
import { page, refuseUnsimulated, required } from '../regional/input.ts';
import { processOperations } from './processes.ts';
import { scheduledOperations } from './scheduled.ts';
import {
  type AutoScalingOptions,
  AutoScalingState,
  type GroupInstance,
  type GroupState,
  invalid,
  updateCause,
} from './state.ts';

interface SeedGroup {
  readonly region: string;
  readonly name: string;
  readonly min: number;
  readonly max: number;
  readonly desired: number;
  readonly zones?: readonly string[];
  readonly subnetIds?: readonly string[];
  readonly securityGroupIds?: readonly string[];
  /** In Base64. */
  readonly userData?: string;
  readonly targetGroupArns?: readonly string[];
  /** Makes instances behind a load balancer drain for the deregistration delay before they shut down. Off by default. */
  readonly drains?: boolean;
  /** With `drains`, the deregistration delay of a target group that is not simulated. */
  readonly minDrain_s?: number;
  readonly instanceType?: _InstanceType;
  /** `WeightedCapacity` of its instances: its sizes count units. */
  readonly weight?: number;
  /** With the default size, and full. */
  readonly warmPool?: boolean;
}

/** What ECS needs of the groups whose instances are its hosts. */
export interface HostGroups {
  findGroup(region: string, name: string): Readonly<GroupState> | undefined;
  /** Raises the desired capacity, as a scaling policy does: within the maximum, and not while alarms are suspended. */
  scaleOut(region: string, name: string, desired: number): void;
  /** Calls the listener whenever an instance enters or leaves service. */
  onInstancesChange(listener: () => void): void;
}

interface AutoScaling extends HostGroups {
  readonly service: Service;
  /** A group in steady state: its desired instances are in service. */
  seedGroup(seed: SeedGroup): void;
  /** Fails every launch with this reason. Without one, the group launches what it lacks. */
  setStartFailure(region: string, group: string, reason: string | undefined): void;
  /** Counts the instances that get no new requests, but still run: none while the region does not serve. */
  countDraining(region: string, group: string): number;
  /** Instances that can serve now: none while the region does not. */
  runningInstances(
    region: string,
    group: string,
  ): { readonly id: string; readonly ip: string; readonly units: number }[];
}

export function createAutoScaling(options: AutoScalingOptions): AutoScaling {
  const state = new AutoScalingState({ ...options, random: options.random.split('auto-scaling') });
  return {
    service: {
      id: 'auto-scaling',
      schemas,
      operations: {
        DescribeAutoScalingGroups: (input: AutoScalingGroupNamesType, call) => describeGroups(state, input, call),
        DescribeAutoScalingInstances: (input: DescribeAutoScalingInstancesType, call) =>
          describeInstances(state, input, call),
        UpdateAutoScalingGroup: (input: UpdateAutoScalingGroupType, call) => update(state, input, call),
        SetDesiredCapacity: (input: SetDesiredCapacityType, call) => setDesired(state, input, call),
        ...processOperations(state),
        ...scheduledOperations(state),
        DescribeScalingActivities: (input: DescribeScalingActivitiesType, call) =>
          describeActivities(state, input, call),
      },
    },
    seedGroup: (seed) => seedGroup(state, seed),
    findGroup: (region, name) => state.groups.get(state.key(region, name)),
    scaleOut: (region, name, desired) => {
      const group = state.group({ region }, name);
      if (group.suspended.has('AlarmNotification')) return;
      group.desired = Math.max(group.desired, Math.min(desired, group.max));
      state.reconcile(group);
    },
    onInstancesChange: (listener) => void state.instanceListeners.push(listener),
    setStartFailure: (region, name, reason) => {
      const group = state.group({ region }, name);
      group.startFailure = reason;
      state.reconcile(group);
    },
    countDraining: (region, name) => {
      if (!options.environment.regionServes(region)) return 0;
      return state.groups.get(state.key(region, name))?.instances.filter((one) => one.isDraining).length ?? 0;
    },
    runningInstances: (region, name) => {
      if (!options.environment.regionServes(region)) return [];
      const { instances = [], weight: units = 1 } = state.groups.get(state.key(region, name)) ?? {};
      return instances.filter((one) => one.lifecycle === 'InService').map(({ id, ip }) => ({ id, ip, units }));
    },
  };
}

function seedGroup(state: AutoScalingState, seed: SeedGroup): void {
  const { accountId, random, clock } = state.options;
  const arn = `arn:aws:autoscaling:${seed.region}:${accountId}:autoScalingGroup:${random.uuid()}:autoScalingGroupName/${seed.name}`;
  const group: GroupState = {
    region: seed.region,
    name: seed.name,
    arn,
    zones: seed.zones ?? [`${seed.region}a`, `${seed.region}b`],
    subnetIds: seed.subnetIds ?? [],
    targetGroupArns: seed.targetGroupArns ?? [],
    drains: seed.drains ?? false,
    minDrain_s: seed.minDrain_s ?? 0,
    instanceType: seed.instanceType ?? 't3.medium',
    weight: seed.weight,
    hasWarmPool: seed.warmPool ?? false,
    launchTemplate: { id: `lt-${random.hex(17)}`, name: seed.name, version: '1' },
    healthCheckType: 'EC2',
    created_ms: clock.now_ms(),
    defaultCooldown_s: 300,
    healthCheckGracePeriod_s: 300,
    min: seed.min,
    max: seed.max,
    desired: seed.desired,
    cooldownUntil_ms: 0,
    instances: [],
    suspended: new Map(),
    scheduled: [],
    activities: [],
  };
  state.groups.set(state.key(seed.region, seed.name), group);
  const { id } = group.launchTemplate;
  const ImageId = id.replace('lt-', 'ami-');
  const CreationDate = new Date(group.created_ms).toISOString();
  state.options.ec2?.putImage(seed.region, ImageId, { State: 'available', CreationDate });
  state.options.ec2?.putLaunchTemplate(seed.region, id, {
    ImageId,
    InstanceType: group.instanceType,
    SecurityGroupIds: [...(seed.securityGroupIds ?? [])],
    ...(seed.userData !== undefined && { UserData: seed.userData }),
  });
  for (let index = 0; index < seed.desired / (seed.weight ?? 1); index += 1) state.seedInstance(group);
  state.reconcile(group);
}

const UPDATABLE = [
  'AutoScalingGroupName',
  'MinSize',
  'MaxSize',
  'DesiredCapacity',
  'DefaultCooldown',
  'HealthCheckGracePeriod',
];

function update(state: AutoScalingState, input: UpdateAutoScalingGroupType, call: Call): object {
  refuseUnsimulated(input, UPDATABLE, 'UpdateAutoScalingGroup');
  const group = state.group(call, input.AutoScalingGroupName);
  const min = input.MinSize ?? group.min;
  const max = input.MaxSize ?? group.max;
  if (min > max) throw invalid(`Max bound, ${max}, must be greater than or equal to min bound, ${min}`);
  // UpdateAutoScalingGroup: without a new desired capacity, the current one is moved into the new bounds.
  const desired = input.DesiredCapacity ?? Math.min(Math.max(group.desired, min), max);
  if (desired < min || desired > max) {
    throw invalid(`Desired capacity:${desired} must be between the specified min size:${min} and max size:${max}`);
  }
  const why = updateCause('user request', group, { min, max, desired });
  group.min = min;
  group.max = max;
  group.desired = desired;
  group.defaultCooldown_s = input.DefaultCooldown ?? group.defaultCooldown_s;
  group.healthCheckGracePeriod_s = input.HealthCheckGracePeriod ?? group.healthCheckGracePeriod_s;
  state.reconcile(group, why);
  return {};
}

function setDesired(state: AutoScalingState, input: SetDesiredCapacityType, call: Call): object {
  const group = state.group(call, input.AutoScalingGroupName);
  const desired = required(input.DesiredCapacity, 'DesiredCapacity', 'ValidationError');
  if (desired > group.max) {
    throw invalid(`New SetDesiredCapacity value ${desired} is above max value ${group.max} for the AutoScalingGroup.`);
  }
  if (desired < group.min) {
    throw invalid(`New SetDesiredCapacity value ${desired} is below min value ${group.min} for the AutoScalingGroup.`);
  }
  if (input.HonorCooldown === true && state.options.clock.now_ms() < group.cooldownUntil_ms) {
    throw new AwsError('ScalingActivityInProgressFault', `Cooldown of ${group.name} is in progress.`);
  }
  const why = `a user request explicitly set group desired capacity changing the desired capacity from ${group.desired} to ${desired}.`;
  group.desired = desired;
  group.cooldownUntil_ms = state.options.clock.now_ms() + group.defaultCooldown_s * 1000;
  state.reconcile(group, why);
  return {};
}

/** Names that are unknown are left out without an error. */
function describeGroups(state: AutoScalingState, input: AutoScalingGroupNamesType, call: Call): object {
  refuseUnsimulated(input, ['AutoScalingGroupNames', 'NextToken', 'MaxRecords'], 'DescribeAutoScalingGroups');
  const names = input.AutoScalingGroupNames ?? [];
  const found = [...state.groups.values()].filter(
    (group) => group.region === call.region && (names.length === 0 || names.includes(group.name)),
  );
  const { items, next } = page(found, input.NextToken, input.MaxRecords ?? 50, 'InvalidNextToken');
  return { AutoScalingGroups: items.map(showGroup), ...(next === undefined ? {} : { NextToken: next }) };
}

function showGroup(group: GroupState): AutoScalingGroup {
  return {
    AutoScalingGroupName: group.name,
    AutoScalingGroupARN: group.arn,
    MinSize: group.min,
    MaxSize: group.max,
    DesiredCapacity: group.desired,
    DefaultCooldown: group.defaultCooldown_s,
    AvailabilityZones: [...group.zones],
    VPCZoneIdentifier: group.subnetIds.join(','),
    TargetGroupARNs: [...group.targetGroupArns],
    HealthCheckType: group.healthCheckType,
    HealthCheckGracePeriod: group.healthCheckGracePeriod_s,
    CreatedTime: new Date(group.created_ms),
    LaunchTemplate: launchTemplate(group),
    // Those of the warm pool are shown by DescribeWarmPool.
    Instances: group.instances
      .filter(({ lifecycle }) => !lifecycle.startsWith('Warmed:'))
      .map((instance) => showInstance(group, instance)),
    SuspendedProcesses: [...group.suspended].map(([ProcessName, since_ms]) => ({
      ProcessName,
      SuspensionReason: `User suspended at ${new Date(since_ms).toISOString().slice(0, 19)}Z`,
    })),
  };
}

function showInstance(group: GroupState, instance: GroupInstance) {
  return {
    InstanceId: instance.id,
    InstanceType: group.instanceType,
    AvailabilityZone: instance.availabilityZone,
    LifecycleState: instance.lifecycle,
    HealthStatus: 'Healthy',
    LaunchTemplate: launchTemplate(group),
    ProtectedFromScaleIn: false,
    ...(group.weight === undefined ? {} : { WeightedCapacity: String(group.weight) }),
  };
}

function launchTemplate(group: GroupState): { LaunchTemplateId: string; LaunchTemplateName: string; Version: string } {
  const { id, name, version } = group.launchTemplate;
  return { LaunchTemplateId: id, LaunchTemplateName: name, Version: version };
}

function describeInstances(state: AutoScalingState, input: DescribeAutoScalingInstancesType, call: Call): object {
  const ids = input.InstanceIds ?? [];
  const found = [...state.groups.values()]
    .filter((group) => group.region === call.region)
    .flatMap((group) => group.instances.map((one) => ({ group, one })))
    .filter(({ one }) => ids.length === 0 || ids.includes(one.id));
  const { items, next } = page(found, input.NextToken, input.MaxRecords ?? 50, 'InvalidNextToken');
  const shown = items.map(({ group, one }) => {
    const details = { ...showInstance(group, one), AutoScalingGroupName: group.name };
    return { ...details, HealthStatus: 'HEALTHY' };
  });
  return { AutoScalingInstances: shown, ...(next === undefined ? {} : { NextToken: next }) };
}

/** The newest first, of one group or of all (API reference, DescribeScalingActivities). */
function describeActivities(state: AutoScalingState, input: DescribeScalingActivitiesType, call: Call): object {
  const simulated = ['AutoScalingGroupName', 'ActivityIds', 'MaxRecords', 'NextToken'];
  refuseUnsimulated(input, simulated, 'DescribeScalingActivities');
  const groups =
    input.AutoScalingGroupName === undefined
      ? [...state.groups.values()].filter((group) => group.region === call.region)
      : [state.group(call, input.AutoScalingGroupName)];
  const ids = input.ActivityIds ?? [];
  const found = groups
    .flatMap((group) => group.activities)
    .filter((one) => ids.length === 0 || ids.includes(one.ActivityId ?? ''))
    .sort((a, b) => (b.StartTime?.getTime() ?? 0) - (a.StartTime?.getTime() ?? 0));
  const { items, next } = page(found, input.NextToken, input.MaxRecords ?? 100, 'InvalidNextToken');
  return { Activities: items, ...(next === undefined ? {} : { NextToken: next }) };
}
