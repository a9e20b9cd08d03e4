import { describe, expect, test } from 'vitest';
import { known, unknown } from '../../../core/base/observed.ts';
import type { StoreLoss } from '../../../core/data/store.ts';
import { findDeclaredStores, getLargestLoss_s, listStores, NO_STORE_REASON } from '../../../core/data/stores.ts';
import { buildTestConfig } from '../fixture.ts';

const bucket = { kind: 's3-bucket', home: 'carts-use1', standby: 'carts-usw2' } as const;
const table = { kind: 'dynamodb-table', name: 'carts' } as const;
const lost = (loss: StoreLoss['loss'], rpo_s: number | null, name = 'carts'): StoreLoss => ({
  kind: 'dynamodb-table',
  name,
  loss,
  rpo_s,
  how: 'no data point',
});

describe('the stores of an application', () => {
  test('a missing `data` key means unknown data stores, and an empty list means none', () => {
    expect(findDeclaredStores({})).toBeUndefined();
    expect(findDeclaredStores({ data: [] })).toEqual([]);
  });
  test('lists the data stores from `data` and `drill` without duplicates', () => {
    const drill = {
      smokeTests: [],
      tables: ['carts', 'bills'],
      buckets: [{ home: 'carts-use1', standby: 'carts-usw2' }],
    };
    const names = listStores({ data: [bucket, table], drill }).map((one) => ('name' in one ? one.name : one.home));
    expect(names).toEqual(['carts-use1', 'carts', 'bills']);
  });
});

describe('the largest loss', () => {
  test.each([
    ['no database and no store named', undefined, undefined, unknown(NO_STORE_REASON)],
    ['no database and no store', undefined, [], known(0)],
    ['a switchover alone', known(0), undefined, known(0)],
    ['a switchover and a store that lost nothing', known(0), [lost('none', 0)], known(0)],
    ['a store that was not measured', known(0), [lost('not-measured', null)], unknown('carts: no data point')],
    ['one of two measured', undefined, [lost('not-measured', null), lost('up-to', 90)], known(90)],
    ['a database without a figure', unknown('no lag'), [lost('up-to', 90)], unknown('no lag')],
    ['a database that lost more', known(120), [lost('up-to', 90)], known(120)],
  ] as const)('computes the largest data loss for %s', (_, database, stores, expected) => {
    expect(getLargestLoss_s(database, stores)).toEqual(expected);
  });
});

test.each([
  ['a store twice', [table, table], /shop\.data\.1\.name .*it is there twice/],
  ['a bucket that is its own copy', [{ ...bucket, standby: 'carts-use1' }], /name the bucket that home’s is copied to/],
  ['an unknown kind', [{ kind: 'efs', name: 'x' }], /write 'dynamodb-table' or 's3-bucket'/],
])('a `data` list with %s is refused', (_, data, says) => {
  expect(() => buildTestConfig((raw) => Object.assign(raw.applications.shop, { data }))).toThrow(says);
});
