import { expect, test } from 'vitest';
import { expandWorkloadNames } from '../../../cli/discover/draft-names.ts';
import { clusterWithoutRecord, discover } from './accounts.ts';

test.each([
  ['staging', 'stg-web stg-api', 'staging', 'stg-web stg-api'],
  ['staging', 'stg-web stg-api', 'stg-web', 'stg-web'],
  ['staging', 'stg-web stg-api', 'staging stg-api', 'stg-web stg-api'],
  ['staging', 'staging stg-api', 'staging', 'staging'],
  ['Staging_Main', 'stg-web stg-api', 'staging', 'stg-web stg-api'],
  ['Staging_Main', 'stg-web stg-api', 'Staging_Main', 'stg-web stg-api'],
  ['main', 'stg-web stg-api', 'main', 'stg-web stg-api'],
  ['staging-ew-1', 'stg-web', 'staging-ew-1', 'staging'],
  ['staging-primary-ew-1', 'stg-web', 'staging-ew-1', 'staging'],
  ['staging-ew-1', 'stg-web stg-api', 'staging-ew-1', 'stg-web stg-api'],
  ['staging', 'stg-web stg-api', 'stagign', 'stagign'],
  ['staging', 'stg-web stg-api', 'shop-dr', 'shop-dr'],
])('with the cluster %s behind %s, --leave-out %s means %s', async (cluster, balancers, given, meant) => {
  const { inventory } = await discover(
    ...clusterWithoutRecord('shop', ['shop']),
    ...clusterWithoutRecord(cluster, balancers.split(' ')),
  );
  expect(expandWorkloadNames(given.split(' '), inventory).join(' ')).toBe(meant);
});
