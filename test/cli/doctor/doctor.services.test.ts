import { afterEach, expect, test, vi } from 'vitest';
import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import { SCALING_CHECK, SERVICES_CHECK } from '../../../core/compute/checks.ts';
import { listReadinessChecks } from '../../../core/readiness/checks.ts';
import { getShop } from '../../core/fixture.ts';
import { fakeAws } from '../../lambdas/aws.ts';
import { runDoctor } from '../doctor-checks.ts';

afterEach(() => vi.restoreAllMocks());

/** Returns the warnings for services without a target group. */
async function warned(services: ApplicationConfig['services'], answers: Parameters<typeof fakeAws>[0]) {
  fakeAws({ DescribeScheduledActions: { ScheduledActions: [], ScheduledUpdateGroupActions: [] }, ...answers });
  const app = { ...getShop(), services };
  const checks = listReadinessChecks(app).filter(
    ({ title }) => title === SERVICES_CHECK.title || title === SCALING_CHECK.title,
  );
  const findings = await runDoctor(app, checks);
  return findings.filter(({ status }) => status !== 'ok').map(({ status, what }) => `${status}: ${what}`);
}

const capacity = { min: 1, desired: 1, max: 2 };

test.each([
  ['DAEMON', ['warn: ECS service shop/agent in us-east-1 is a DAEMON service']],
  ['REPLICA', []],
])('doctor warns about a home ECS service only if it cannot be scaled to zero: %s', async (strategy, said) => {
  const place = { cluster: 'shop', service: 'agent' };
  const service = { kind: 'ecs', name: 'agent', worker: false, home: place, standby: place } as const;
  const found = { status: 'ACTIVE', runningCount: 1, desiredCount: 1, schedulingStrategy: strategy };
  const answers = { DescribeServices: { services: [found] }, DescribeScalableTargets: { ScalableTargets: [{}] } };
  expect(await warned([{ ...service, active: capacity, idle: capacity }], answers)).toEqual(said);
});

test('doctor warns about suspended processes only in the standby’s Auto Scaling group', async () => {
  const service = {
    kind: 'ec2',
    name: 'web',
    worker: false,
    home: { group: 'home' },
    standby: { group: 'away' },
  } as const;
  const group = { Instances: [], DesiredCapacity: 1, SuspendedProcesses: [{ ProcessName: 'Launch' }] };
  const answers = { DescribeAutoScalingGroups: { AutoScalingGroups: [group] } };
  expect(await warned([{ ...service, active: capacity, idle: capacity }], answers)).toEqual([
    'warn: scaling of web in us-west-2 is suspended: Launch',
  ]);
});
