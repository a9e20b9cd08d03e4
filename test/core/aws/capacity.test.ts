import { describe, expect, test } from 'vitest';
import {
  formatRunningCount,
  getMinHealthyCount,
  isServiceUp,
  planCapacityRaise,
  planCapacityReduction,
  planServiceStop,
  toCapacity,
} from '../../../core/aws/capacity.ts';
import { INSTANCE_STARTING_PROCESSES } from '../../../core/compute/ec2/scaling.ts';
import { ECS_SUSPEND_FLAGS } from '../../../core/compute/ecs/scaling.ts';
import { formatResourceValue } from '../../../core/wording/resources.ts';
import { observedService } from '../fixture.ts';

const active = { min: 4, desired: 6, max: 24 };
const idle = { min: 1, desired: 1, max: 2 };
const unscaled = { min: undefined, max: undefined };

test.each([
  [{ running: 8, desired: 8, stoppedParts: [], unreadCount: 5 }, '3 of 3 running (5 more not checked)'],
  [{ running: 7, desired: 7, stoppedParts: ['pay'] }, '7 of 8 running'],
])('a count of functions has only those that were read: %j', (counts, expected) => {
  expect(formatRunningCount({ ...observedService(), ...counts, healthy: undefined }, counts.desired)).toBe(expected);
});

describe('raising capacity', () => {
  test('scales an idle service up to its active capacity', () => {
    expect(planCapacityRaise(observedService(), active)).toEqual(active);
  });
  test('does not change a service that already has its active capacity', () => {
    expect(planCapacityRaise(observedService(active), active)).toBeUndefined();
  });
  test('a service that scaled out further is not lowered', () => {
    expect(planCapacityRaise(observedService({ min: 4, desired: 11, max: 40 }), active)).toBeUndefined();
    expect(planCapacityRaise(observedService({ min: 8, desired: 8, max: 8 }), active)).toEqual({
      min: 8,
      desired: 8,
      max: 24,
    });
  });
  test('a minimum that would allow scaling in is raised, even if enough tasks run', () => {
    expect(planCapacityRaise(observedService({ min: 1, desired: 6, max: 24 }), active)).toEqual(active);
  });
  test('scaling up sets only the desired count of a service without auto scaling', () => {
    expect(planCapacityRaise(observedService(unscaled), active)).toEqual({ ...unscaled, desired: 6 });
    expect(planCapacityRaise(observedService({ ...unscaled, desired: 6 }), active)).toBeUndefined();
  });
  test('scaling up resumes suspended auto scaling', () => {
    const off = { ...active, suspended: ['ScheduledScalingSuspended'] };
    expect(planCapacityRaise(observedService(off), active)).toEqual({ ...active, suspended: [] });
    expect(planCapacityRaise(observedService({ ...active, suspended: [] }), active)).toBeUndefined();
  });
  test.each([
    [6, 80, 5],
    [3, 80, 3],
    [1, 50, 1],
    [0, 80, 0],
    [10, 100, 10],
  ])('the minimum healthy count for %i tasks at %i percent is %i', (desired, percent, enough) => {
    expect(getMinHealthyCount(desired, percent)).toBe(enough);
  });
  test('scaling up is idempotent', () => {
    const once = planCapacityRaise(observedService(), active);
    expect(once && planCapacityRaise(observedService(once), active)).toBeUndefined();
  });
});

describe('lowering capacity', () => {
  test('scales an active service down to its idle capacity', () => {
    expect(planCapacityReduction(observedService(active), idle)).toEqual(idle);
  });
  test('a service that was stopped on purpose is not started', () => {
    expect(planCapacityReduction(observedService({ min: 0, desired: 0, max: 2 }), idle)).toBeUndefined();
    expect(planCapacityReduction(observedService({ min: 0, desired: 0, max: 24 }), idle)).toEqual({
      min: 0,
      desired: 0,
      max: 2,
    });
  });
  test('scaling down sets only the desired count of a service without auto scaling', () => {
    expect(planCapacityReduction(observedService({ ...unscaled, desired: 6 }), idle)).toEqual({
      ...unscaled,
      desired: 1,
    });
  });
  test('scaling down is idempotent', () => {
    const once = planCapacityReduction(observedService(active), idle);
    expect(once && planCapacityReduction(observedService(once), idle)).toBeUndefined();
  });
});

describe('scaling to zero', () => {
  test('stopping a service sets its minimum and desired count to 0 and keeps its maximum', () => {
    expect(planServiceStop(observedService(active), ECS_SUSPEND_FLAGS)).toEqual({ min: 0, desired: 0, max: 24 });
  });
  test('stopping a service lowers its minimum when the desired count is already 0', () => {
    expect(planServiceStop(observedService({ min: 1, desired: 0, max: 2 }), ECS_SUSPEND_FLAGS)).toEqual({
      min: 0,
      desired: 0,
      max: 2,
    });
  });
  test('a service at zero needs no change while its tasks still drain', () => {
    expect(planServiceStop(observedService({ min: 0, desired: 0, running: 3 }), ECS_SUSPEND_FLAGS)).toBeUndefined();
    expect(planServiceStop(observedService({ ...unscaled, desired: 0 }), ECS_SUSPEND_FLAGS)).toBeUndefined();
  });
});

describe('auto scaling of a stopped service', () => {
  const off = ['DynamicScalingInSuspended', 'DynamicScalingOutSuspended', 'ScheduledScalingSuspended'];
  test('stopping a service suspends its auto scaling', () => {
    expect(planServiceStop(observedService({ ...active, suspended: [] }), ECS_SUSPEND_FLAGS)).toEqual({
      min: 0,
      desired: 0,
      max: 24,
      suspended: off,
    });
    expect(
      planServiceStop(observedService({ min: 0, desired: 0, max: 24, suspended: [] }), ECS_SUSPEND_FLAGS)?.suspended,
    ).toEqual(off);
    expect(
      planServiceStop(observedService({ min: 0, desired: 0, max: 24, suspended: off }), ECS_SUSPEND_FLAGS),
    ).toBeUndefined();
  });
  test('stopping an Auto Scaling group suspends only the processes that start instances', () => {
    const suspended = planServiceStop(
      observedService({ ...active, suspended: ['ScheduledActions'] }),
      INSTANCE_STARTING_PROCESSES,
    )?.suspended;
    expect(suspended).toEqual(['AZRebalance', 'AlarmNotification', 'Launch', 'ScheduledActions']);
    // If people had switched termination off, the group would never be empty.
    const stuck = planServiceStop(
      observedService({ min: 0, desired: 0, max: 4, suspended: [...(suspended ?? []), 'Terminate'] }),
      INSTANCE_STARTING_PROCESSES,
    );
    expect(stuck?.suspended).toEqual(suspended);
  });
  test('a service’s recorded capacity includes its suspended scaling', () => {
    expect(toCapacity(observedService({ suspended: ['ScheduledScalingSuspended'] })).suspended).toEqual([
      'ScheduledScalingSuspended',
    ]);
    expect(formatResourceValue({ min: 0, desired: 0, max: 2, suspended: off })).toBe(
      'min 0, desired 0, max 2, scaling suspended',
    );
  });
});

test('a daemon service is never scaled, and is up when it runs on every instance', () => {
  const daemon = observedService({ ...active, desired: 3, running: 3, healthy: undefined, isDaemon: true });
  expect([
    planServiceStop(daemon, ECS_SUSPEND_FLAGS),
    planCapacityRaise(daemon, { ...active, desired: 9 }),
    planCapacityReduction(daemon, idle),
  ]).toEqual([undefined, undefined, undefined]);
  expect([isServiceUp(daemon, 9), isServiceUp({ ...daemon, running: 2 }, 9)]).toEqual([true, false]);
});

describe('isServiceUp', () => {
  test('a service is up when enough tasks are running and healthy', () => {
    expect(isServiceUp(observedService({ running: 6, healthy: 6 }), 6)).toBe(true);
    expect(isServiceUp(observedService({ running: 6, healthy: 5 }), 6)).toBe(false);
    expect(isServiceUp(observedService({ running: 5, healthy: 6 }), 6)).toBe(false);
    expect(isServiceUp(observedService({ running: 6, healthy: undefined }), 6)).toBe(true);
  });
});

test('formats a capacity as its minimum, desired and maximum counts', () => {
  expect(formatResourceValue(active)).toBe('min 4, desired 6, max 24');
  expect(formatResourceValue({ ...unscaled, desired: 6 })).toBe('desired 6');
  expect(toCapacity(observedService())).toEqual({ min: 1, desired: 1, max: 2 });
});
