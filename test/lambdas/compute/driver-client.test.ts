import { expect, test, vi } from 'vitest';
import { observeTargets } from '../../../lambdas/aws/targets.ts';
import { createDriverClient } from '../../../lambdas/compute/driver-client.ts';
import { observeCountDriver } from '../../../lambdas/drivers/invoke.ts';

vi.mock('../../../lambdas/drivers/invoke.ts', () => ({ observeCountDriver: vi.fn(), setDriver: vi.fn() }));
vi.mock('../../../lambdas/aws/targets.ts', () => ({ observeTargets: vi.fn(), countHealthyTargets: () => 0 }));

test.each([
  ['unready replicas that are targets', true, 2, [{ registered: [{}] }]],
  ['a replica that has just left the load balancer', true, 2, [{ registered: [], hasDraining: true }]],
  ['unready replicas and no known target group', true, 2, undefined],
  ['replicas that wait for capacity', undefined, 2, [{ registered: [] }]],
  ['no replica', undefined, 0, [{ registered: [{}] }]],
])('a service with %s may serve users: %s', async (_, expected, present, targets) => {
  vi.mocked(observeCountDriver).mockResolvedValue({ desired: 2, ready: 0, present } as never);
  vi.mocked(observeTargets).mockResolvedValue(targets as never);
  const service = { kind: 'driver', name: 'web', standby: { targetGroupArn: targets && 'web' } };
  const client = createDriverClient({} as never, service as never, 'us-west-2', 'standby', {} as never);
  expect((await client.observe('count')).mayServeUnready).toBe(expected);
});
