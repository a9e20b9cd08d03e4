import { afterEach, describe, expect, test, vi } from 'vitest';
import type { ServiceConfig } from '../../../core/base/config/schema.ts';
import { getClientOptions } from '../../../lambdas/base/client-options.ts';
import { STANDARD_RETRY } from '../../../lambdas/base/clients.ts';
import { createCapacityClient } from '../../../lambdas/compute/capacity.ts';
import { getShop } from '../../core/fixture.ts';
import { fakeAws } from '../aws.ts';

afterEach(() => vi.restoreAllMocks());

const [web] = getShop().services;
const numbers = { min: 1, desired: 2, max: 4 };
const fleet: ServiceConfig = {
  kind: 'ec2',
  name: 'fleet',
  home: { group: 'fleet-use1' },
  standby: { group: 'fleet-usw2' },
  active: numbers,
  idle: numbers,
} as ServiceConfig;
const client = () => createCapacityClient('us-west-2', 'standby', getClientOptions({}, STANDARD_RETRY));

describe('the cause of lost capacity', () => {
  const at = (seconds: number) => new Date(1_000_000 + seconds * 1000);
  const asked = async (activities: readonly object[], service = web) => {
    const calls = fakeAws({ DescribeScalingActivities: { ScalingActivities: activities, Activities: activities } });
    if (service === undefined) throw new Error('the example has two services');
    return { said: await client().findLastScalingCause(service, 1_000_000), calls };
  };
  test.each<[string, readonly object[], string | undefined]>([
    ['returns nothing when there is no scaling activity', [], undefined],
    ['ignores activities before the given time', [{ StartTime: at(-1), Cause: 'scheduled action x' }], undefined],
    ['ignores an activity without a start time', [{ Cause: 'scheduled action x' }], undefined],
    [
      'includes an activity at exactly the given time',
      [{ StartTime: at(0), Cause: 'monitor alarm y' }],
      'monitor alarm y',
    ],
    [
      'prefers the newest activity that names its trigger',
      [
        { StartTime: at(9), Cause: 'minimum capacity was set' },
        { StartTime: at(5), Cause: 'scheduled action x' },
        { StartTime: at(2), Cause: 'scheduled action old' },
      ],
      'scheduled action x',
    ],
    [
      'falls back to the newest activity',
      [
        { StartTime: at(9), Cause: 'set to 0' },
        { StartTime: at(5), Cause: 'set to 1' },
      ],
      'set to 0',
    ],
    [
      'uses the description of an activity without a cause',
      [{ StartTime: at(9), Description: 'Setting desired count to 0' }],
      'Setting desired count to 0',
    ],
  ])('findLastScalingCause %s', async (_, activities, expected) => {
    expect((await asked(activities)).said).toBe(expected);
    expect((await asked(activities, fleet)).said).toBe(expected);
  });
});

test('lists the scheduled scaling actions of ECS services and Auto Scaling groups', async () => {
  fakeAws({
    DescribeScheduledActions: (input: object) =>
      'AutoScalingGroupName' in input
        ? {
            ScheduledUpdateGroupActions: [
              { ScheduledActionName: 'evening', Recurrence: '0 22 * * *', MinSize: 0, MaxSize: 9, DesiredCapacity: 1 },
              { StartTime: new Date(0), MaxSize: 2 },
            ],
          }
        : {
            ScheduledActions: [
              {
                ScheduledActionName: 'evening',
                Schedule: 'cron(0 22 * * ? *)',
                ScalableTargetAction: { MinCapacity: 0, MaxCapacity: 1 },
              },
              {},
            ],
          },
  });
  if (web === undefined) throw new Error('the example has two services');
  expect(await client().listScheduledActions(web)).toEqual([
    { service: 'web', name: 'evening', when: 'cron(0 22 * * ? *)', min: 0, max: 1 },
    { service: 'web', name: '', when: '', min: undefined, max: undefined },
  ]);
  expect(await client().listScheduledActions(fleet)).toEqual([
    { service: 'fleet', name: 'evening', when: '0 22 * * *', min: 0, max: 1 },
    { service: 'fleet', name: '', when: '1970-01-01T00:00:00.000Z', min: undefined, max: 2 },
  ]);
});
