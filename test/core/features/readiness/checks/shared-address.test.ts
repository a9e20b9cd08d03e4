import { expect, test } from 'vitest';
import { ReadError, skip } from '../../../../../core/checks/check.ts';
import { checkSharedAddress } from '../../../../../core/features/readiness/checks/shared-address.ts';
import { getShop } from '../../../fixture.ts';
import { NOW } from '../world.ts';

test('a failed read gives no unknown result, which would prevent an automatic failover', async () => {
  const app = { ...getShop(), database: { ...getShop().database, writesThrough: 'cluster' as const } };
  const read = () => Promise.reject(new ReadError('silent', 'call', 'no answer', 'wait'));

  const outcomes = await checkSharedAddress({ appName: 'shop', app, fleet: {}, read, now: NOW }, async () => false);

  expect(outcomes).toEqual([skip('shared-address web'), skip('shared-address orders')]);
});
