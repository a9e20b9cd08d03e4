import { describe, expect, test } from 'vitest';
import {
  findRecreateBlocker,
  listInstanceClasses,
  listRequiredGroups,
  type RegionCapabilities,
} from '../../../core/data/region-capabilities.ts';
import { omitDefaultGroups } from '../../../core/data/shape.ts';

const shape = {
  cluster: {
    Engine: 'aurora-postgresql',
    DBSubnetGroupName: 'private',
    DBClusterParameterGroupName: 'shop-16',
    KmsKeyId: 'key-1',
  },
  instances: [
    {
      DBInstanceIdentifier: 'shop-1',
      DBInstanceClass: 'db.r6g.large',
      DBParameterGroupName: 'default.aurora-postgresql16',
    },
    {
      DBInstanceIdentifier: 'shop-2',
      DBInstanceClass: 'db.r6g.large',
      DBParameterGroupName: 'default.aurora-postgresql16',
    },
  ],
  left: [],
};
const family = 'aurora-postgresql16';
const WHOLE: RegionCapabilities = {
  parameterGroupFamily: family,
  offeredClasses: ['db.r6g.large'],
  existingGroups: [
    { kind: 'subnet', name: 'private' },
    { kind: 'cluster', name: 'shop-16', family },
  ],
  kmsKeyState: 'Enabled',
};
const fault = (change: Partial<RegionCapabilities> = {}) =>
  findRecreateBlocker(shape, '16.6', 'us-east-1', { ...WHOLE, ...change });

describe('a cluster can be recreated', () => {
  test('where the region has everything that it is made of', () => expect(fault()).toBeUndefined());
  test.each<[string, Partial<RegionCapabilities>, RegExp]>([
    ['not in a region without the engine version', { parameterGroupFamily: undefined }, /aurora-postgresql 16\.6/],
    ['not in a region without the instance class', { offeredClasses: [] }, /db\.r6g\.large/],
    ['not without its subnet group', { existingGroups: WHOLE.existingGroups.slice(1) }, /private/],
    ['not without its parameter group', { existingGroups: WHOLE.existingGroups.slice(0, 1) }, /shop-16/],
    [
      'not with the parameter group of an older engine',
      { parameterGroupFamily: 'aurora-postgresql17' },
      /shop-16.*aurora-postgresql16/,
    ],
    ['not with a key that is disabled', { kmsKeyState: 'Disabled' }, /key-1 is Disabled/],
  ])('%s', (_, change, says) => expect(fault(change)).toMatch(says));
  test('with each class and group checked once, and no default group', () => {
    expect(listInstanceClasses(shape)).toEqual(['db.r6g.large']);
    expect(listRequiredGroups(shape)).toEqual([
      { kind: 'subnet', name: 'private' },
      { kind: 'cluster', name: 'shop-16' },
    ]);
    expect(omitDefaultGroups({ DBParameterGroupName: 'default.aurora-postgresql16', Port: 5432 })).toEqual({
      Port: 5432,
    });
  });
});
