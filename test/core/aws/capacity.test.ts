import { describe, expect, test } from 'vitest';
import {
  getMinHealthyCount,
  isServiceUp,
  planCapacityRaise,
  planCapacityReduction,
  planServiceStop,
  toCapacity,
} from '../../../core/aws/capacity.ts';
import { INSTANCE_STARTING_PROCESSES } from '../../../core/compute/ec2/scaling.ts';
import { ECS_SUSPEND_FLAGS } from '../../../core/compute/ecs/scaling.ts';
import { formatResourceValue } from '../../../core/engine/format/resources.ts';
import { service } from '../fixture.ts';

const active = { min: 4, desired: 6, max: 24 };
const idle = { min: 1, desired: 1, max: 2 };
const unscaled = { min: undefined, max: undefined };

describe('raising capacity', () => {
  test('an idle service is set to the active numbers', () => {
    expect(planCapacityRaise(service(), active)).toEqual(active);
  });
  test('a service that is already there needs no change', () => {
    expect(planCapacityRaise(service(active), active)).toBeUndefined();
  });
  test('a service that scaled out further is not lowered', () => {
    expect(planCapacityRaise(service({ min: 4, desired: 11, max: 40 }), active)).toBeUndefined();
    expect(planCapacityRaise(service({ min: 8, desired: 8, max: 8 }), active)).toEqual({ min: 8, desired: 8, max: 24 });
  });
  test('a minimum that would allow scaling in is raised, even if enough tasks run', () => {
    expect(planCapacityRaise(service({ min: 1, desired: 6, max: 24 }), active)).toEqual(active);
  });
  test('a service without a scaling target gets none', () => {
    expect(planCapacityRaise(service(unscaled), active)).toEqual({ ...unscaled, desired: 6 });
    expect(planCapacityRaise(service({ ...unscaled, desired: 6 }), active)).toBeUndefined();
  });
  test('scaling that is suspended is resumed, once', () => {
    const off = { ...active, suspended: ['ScheduledScalingSuspended'] };
    expect(planCapacityRaise(service(off), active)).toEqual({ ...active, suspended: [] });
    expect(planCapacityRaise(service({ ...active, suspended: [] }), active)).toBeUndefined();
  });
  test.each([
    [6, 80, 5],
    [3, 80, 3],
    [1, 50, 1],
    [0, 80, 0],
    [10, 100, 10],
  ])('the needed share of %i tasks at %i percent is %i', (desired, percent, enough) => {
    expect(getMinHealthyCount(desired, percent)).toBe(enough);
  });
  test('raising twice equals raising once', () => {
    const once = planCapacityRaise(service(), active);
    expect(once && planCapacityRaise(service(once), active)).toBeUndefined();
  });
});

describe('lowering capacity', () => {
  test('an active service is set to the idle numbers', () => {
    expect(planCapacityReduction(service(active), idle)).toEqual(idle);
  });
  test('a service that was stopped on purpose is not started', () => {
    expect(planCapacityReduction(service({ min: 0, desired: 0, max: 2 }), idle)).toBeUndefined();
    expect(planCapacityReduction(service({ min: 0, desired: 0, max: 24 }), idle)).toEqual({
      min: 0,
      desired: 0,
      max: 2,
    });
  });
  test('a service without a scaling target gets none', () => {
    expect(planCapacityReduction(service({ ...unscaled, desired: 6 }), idle)).toEqual({ ...unscaled, desired: 1 });
  });
  test('lowering twice equals lowering once', () => {
    const once = planCapacityReduction(service(active), idle);
    expect(once && planCapacityReduction(service(once), idle)).toBeUndefined();
  });
});

describe('scaling to zero', () => {
  test('minimum and desired go to 0 and the maximum stays', () => {
    expect(planServiceStop(service(active), ECS_SUSPEND_FLAGS)).toEqual({ min: 0, desired: 0, max: 24 });
  });
  test('a desired count of 0 under a minimum is not yet zero: scaling would start it again', () => {
    expect(planServiceStop(service({ min: 1, desired: 0, max: 2 }), ECS_SUSPEND_FLAGS)).toEqual({
      min: 0,
      desired: 0,
      max: 2,
    });
  });
  test('a service at zero needs no change while its tasks still drain', () => {
    expect(planServiceStop(service({ min: 0, desired: 0, running: 3 }), ECS_SUSPEND_FLAGS)).toBeUndefined();
    expect(planServiceStop(service({ ...unscaled, desired: 0 }), ECS_SUSPEND_FLAGS)).toBeUndefined();
  });
});

describe('auto scaling of a stopped service', () => {
  const off = ['DynamicScalingInSuspended', 'DynamicScalingOutSuspended', 'ScheduledScalingSuspended'];
  test('is suspended, because a scheduled action could otherwise raise the capacity again', () => {
    expect(planServiceStop(service({ ...active, suspended: [] }), ECS_SUSPEND_FLAGS)).toEqual({
      min: 0,
      desired: 0,
      max: 24,
      suspended: off,
    });
    expect(
      planServiceStop(service({ min: 0, desired: 0, max: 24, suspended: [] }), ECS_SUSPEND_FLAGS)?.suspended,
    ).toEqual(off);
    expect(
      planServiceStop(service({ min: 0, desired: 0, max: 24, suspended: off }), ECS_SUSPEND_FLAGS),
    ).toBeUndefined();
  });
  test('of a group is suspended by process name, except the processes that stop instances', () => {
    const suspended = planServiceStop(
      service({ ...active, suspended: ['ScheduledActions'] }),
      INSTANCE_STARTING_PROCESSES,
    )?.suspended;
    expect(suspended).toEqual(['AZRebalance', 'AlarmNotification', 'Launch', 'ScheduledActions']);
    // If people had switched termination off, the group would never be empty.
    const stuck = planServiceStop(
      service({ min: 0, desired: 0, max: 4, suspended: [...(suspended ?? []), 'Terminate'] }),
      INSTANCE_STARTING_PROCESSES,
    );
    expect(stuck?.suspended).toEqual(suspended);
  });
  test('is stored as it was', () => {
    expect(toCapacity(service({ suspended: ['ScheduledScalingSuspended'] })).suspended).toEqual([
      'ScheduledScalingSuspended',
    ]);
    expect(formatResourceValue({ min: 0, desired: 0, max: 2, suspended: off })).toBe(
      'min 0, desired 0, max 2, scaling suspended',
    );
  });
});

test('a daemon has no desired count, and is up when it runs on each instance', () => {
  const daemon = service({ ...active, desired: 3, running: 3, healthy: undefined, isDaemon: true });
  expect([
    planServiceStop(daemon, ECS_SUSPEND_FLAGS),
    planCapacityRaise(daemon, { ...active, desired: 9 }),
    planCapacityReduction(daemon, idle),
  ]).toEqual([undefined, undefined, undefined]);
  expect([isServiceUp(daemon, 9), isServiceUp({ ...daemon, running: 2 }, 9)]).toEqual([true, false]);
});

describe('a service that is up', () => {
  test('has running tasks, which are also healthy if it has a load balancer', () => {
    expect(isServiceUp(service({ running: 6, healthy: 6 }), 6)).toBe(true);
    expect(isServiceUp(service({ running: 6, healthy: 5 }), 6)).toBe(false);
    expect(isServiceUp(service({ running: 5, healthy: 6 }), 6)).toBe(false);
    expect(isServiceUp(service({ running: 6, healthy: undefined }), 6)).toBe(true);
  });
});

test('capacity is shown in the same words before and after a change', () => {
  expect(formatResourceValue(active)).toBe('min 4, desired 6, max 24');
  expect(formatResourceValue({ ...unscaled, desired: 6 })).toBe('desired 6');
  expect(toCapacity(service())).toEqual({ min: 1, desired: 1, max: 2 });
});
