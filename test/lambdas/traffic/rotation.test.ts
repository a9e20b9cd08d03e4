import { GlobalAcceleratorClient } from '@aws-sdk/client-global-accelerator';
import { afterEach, expect, test, vi } from 'vitest';
import { readRotation } from '../../../lambdas/traffic/rotation.ts';
import { withBothRegions } from '../../../sandbox/rehearsal/scenarios/both-regions.ts';
import { byAccelerator } from '../../../sandbox/rehearsal/scenarios/switch-configs.ts';
import { buildTestConfig, getShop, HOME, STANDBY } from '../../core/fixture.ts';

const app = getShop(withBothRegions(byAccelerator(buildTestConfig())));
const PUT_BACK = { isOut: false, dials: { [HOME]: 80, [STANDBY]: 30 } };

afterEach(() => vi.restoreAllMocks());

async function readDials(standby_percent: number, HealthState = 'HEALTHY') {
  const turns: string[] = [];
  vi.spyOn(GlobalAcceleratorClient.prototype, 'send').mockImplementation(async ({ input }) => {
    const isHome = JSON.stringify(input).includes('0a1b2c3d4e5f');
    const region = isHome ? HOME : STANDBY;
    if ('TrafficDialPercentage' in input) turns.push(`${region} ${input.TrafficDialPercentage}`);
    return {
      EndpointGroup: {
        EndpointGroupRegion: region,
        TrafficDialPercentage: isHome ? 100 : standby_percent,
        EndpointDescriptions: [{ HealthState }],
      },
    };
  });
  return { ...(await readRotation(app, 1_000)), turns };
}

test('returning the standby to rotation raises its traffic dial before lowering home’s', async () => {
  const { findChange, turns } = await readDials(0);
  await findChange(PUT_BACK, false)?.apply();
  expect(turns).toEqual([`${STANDBY} 30`, `${HOME} 80`]);
});

test('a put-back changes already open traffic dials only to finish its own change', async () => {
  const { findChange } = await readDials(30);
  expect([true, false].map((hasBegun) => findChange(PUT_BACK, hasBegun)?.act.kind)).toEqual(['set-dials', undefined]);
});

test('traffic is not shifted to a region that Global Accelerator reports as unhealthy', async () => {
  const { findObstacle } = await readDials(30, 'UNHEALTHY');
  expect([true, false].map(findObstacle)).toEqual(
    [HOME, STANDBY].map((region) => `Global Accelerator avoids ${region} as unhealthy`),
  );
});
