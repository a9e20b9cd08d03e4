import { expect, test } from 'vitest';
import { withFunctionCounts } from '../../../../core/base/config/lambda-services.ts';
import { splitByFunction } from '../../../../core/compute/lambda/pairs.ts';

/** Returns `home=standby` for each pair, and the name alone for a function without a counterpart. */
const listPairs = (home: readonly string[], standby: readonly string[]): readonly string[] =>
  splitByFunction(
    withFunctionCounts({
      kind: 'lambda',
      name: 'api',
      home: { functions: [...home] },
      standby: { functions: [...standby] },
    }),
  ).map((pair) => [...pair.home.functions, ...pair.standby.functions].join('='));

test.each<[string, readonly string[]]>([
  ['equal names', ['orders=orders', 'orders-get=orders-get', 'get-orders=get-orders']],
  ['one function in each region', ['ProdStack-Api1F2E-abc=Recovery-Handler9A8B-xyz']],
  [
    'SAM',
    [
      'shop-prod-GetFunction-Ab12=shop-dr-GetFunction-Cd34',
      'shop-prod-GetAllFunction-Ef56=shop-dr-GetAllFunction-Gh78',
    ],
  ],
  [
    'the CDK',
    [
      'ShopEast-Read4F2A1B3C-Ab12=ShopWest-Read4F2A1B3C-Cd34',
      'ShopEast-Write9E8D7C6B-Ef56=ShopWest-Write9E8D7C6B-Gh78',
    ],
  ],
  [
    'logical ids that were shortened differently',
    [
      'Shop-ApiCreateOrderHandlerFunction4F2A1B3C-Ab12Cd34Ef56=ShopDisasterRecoveryUsWes-ApiCreateOrderHandlerFun-Gh78Ij90Kl12',
      'Shop-ApiCancelOrderHandlerFunction9E8D7C6B-Mn34Op56Qr78=ShopDisasterRecoveryUsWes-ApiCancelOrderHandlerFun-St90Uv12Wx34',
    ],
  ],
  ['regions whose digits are also steps', ['step-1-us-east-1=step-1-us-west-2', 'step-2-us-east-1=step-2-us-west-2']],
  ['a name that begins another', ['prod-orders=dr-orders', 'prod-orders-admin=dr-orders-admin']],
  ['underscores', ['shop_a_read=shop_b_read', 'shop_a_write=shop_b_write']],
])('functions are paired in any order: %s', (_, pairs) => {
  const [home = [], standby = []] = [0, 1].map((side) => pairs.map((pair) => pair.split('=')[side] ?? ''));

  expect(listPairs(home, standby)).toEqual(pairs);
  expect(listPairs(home, standby.toReversed())).toEqual(pairs);
});

test.each<[string, string[], string[], string[]]>([
  ['only home has one', ['a-Read-1x', 'a-Search-2x'], ['b-Read-3x'], ['a-Read-1x=b-Read-3x', 'a-Search-2x']],
  [
    'each region has one of its own',
    ['shop-Get-All-1x', 'shop-Search-2x'],
    ['shop-Get-All-3x', 'shop-Admin-4x'],
    ['shop-Get-All-1x=shop-Get-All-3x', 'shop-Search-2x', 'shop-Admin-4x'],
  ],
  [
    'two are equally alike',
    ['a-Job-1x', 'a-Job-2x'],
    ['b-Job-3x', 'b-Job-4x'],
    ['a-Job-1x', 'a-Job-2x', 'b-Job-3x', 'b-Job-4x'],
  ],
])('a function stands alone if %s', (_, home, standby, expected) => {
  expect(listPairs(home, standby)).toEqual(expected);
});
