import { afterEach, expect, test, vi } from 'vitest';
import { isFlagSet } from '../../../../lambdas/traffic/stop/flag.ts';
import { getShop, STANDBY } from '../../../core/fixture.ts';
import { answerInTurn, clientError, fakeAws, timeoutError } from '../../aws.ts';

afterEach(() => vi.restoreAllMocks());

test('the flag counts as missing only if S3 says so', async () => {
  const flag = { bucket: 'muster-flag-usw2', key: 'shop/standby-is-active' };
  fakeAws({ HeadObject: answerInTurn(clientError('NotFound'), timeoutError()) });

  await expect(isFlagSet(getShop(), STANDBY, flag)).resolves.toBe(false);
  await expect(isFlagSet(getShop(), STANDBY, flag)).rejects.toThrow('no answer');
});
