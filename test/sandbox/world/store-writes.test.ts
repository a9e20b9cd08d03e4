import { expect, test } from 'vitest';
import type { RunningApplication } from '../../../sandbox/world/applications.ts';
import { writeIntoStores } from '../../../sandbox/world/store-writes.ts';
import { seeded } from '../../../simulator/random.ts';
import { createBareWorld, HOME } from './bare-world.ts';

test('a store’s loss does not grow when home wakes and is lost again without a write', async () => {
  const { world, clock, shop, pass } = createBareWorld();
  // No object reaches the standby's bucket.
  const app = {
    name: 'shop',
    config: { ...shop.config, data: [{ kind: 's3-bucket', home: 'files-use1', standby: 'files-usw2' }] },
    services: { s3: { seedObject: () => undefined, keys: () => [] } },
  } as unknown as RunningApplication;
  const { environment } = world;
  const writes = writeIntoStores([app], { clock, environment, random: seeded('stores') }, () =>
    environment.regionServes(HOME) ? HOME : undefined,
  );
  const readLoss_s = () => writes.truthOf(app)[0]?.trueLoss_s;
  await pass(10);
  world.lose(HOME);
  const loss_s = readLoss_s();
  expect(loss_s).toBeGreaterThan(0);
  await pass(10);
  world.wake(HOME);
  world.lose(HOME);
  expect(readLoss_s()).toBe(loss_s);
});
