import { expect, test } from 'vitest';
import { findDataEndpointKind } from '../../../core/aws/data-endpoints.ts';
import { REGIONS } from '../../../core/base/config/regions.ts';

test.each([
  ['master.shop.abc123.apn2', 'ap-northeast-2'],
  ['master.shop.abc123.apne2', 'ap-northeast-2'],
  ['shop.abc123.ng.0001.apn3', 'ap-northeast-3'],
  ['shop-abc123.serverless.apne3', 'ap-northeast-3'],
  ['master.shop.abc123.apne1', 'ap-northeast-1'],
  ['master.shop.abc123.aps1', 'ap-south-1'],
  ['master.shop.abc123.apse3', 'ap-southeast-3'],
  ['master.use1.abc123.usw2', 'us-west-2'],
])('the cache %s is in %s, and in no other region', (name, region) => {
  expect(REGIONS.filter((one) => findDataEndpointKind(`${name}.cache.amazonaws.com`, one) === 'cache')).toEqual([
    region,
  ]);
});
