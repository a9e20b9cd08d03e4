import { describe, expect, test } from 'vitest';
import type { DrillStepCheck } from '../../../core/base/check-results.ts';
import { known, unknown } from '../../../core/base/observed.ts';
import { getDatabaseRules } from '../../../core/data/kinds.ts';
import { getShop, listMembers, observedDatabase, STANDBY_CLUSTER } from '../fixture.ts';

const results = (change: Parameters<typeof observedDatabase>[0]): readonly DrillStepCheck['result'][] =>
  getDatabaseRules(getShop())
    .checkStandby(observedDatabase(change))
    .map(({ result }) => result);
const cluster = (change: object) =>
  known({
    arn: STANDBY_CLUSTER,
    status: 'available',
    engineVersion: '16.4',
    instances: [{ id: 'one', status: 'available' }],
    ...change,
  });

describe('a drill’s check of the cluster, its membership and its lag', () => {
  test.each([
    ['all is well', {}, ['pass', 'pass', 'pass']],
    ['a lag beyond what may be lost', { lag: known({ lag_ms: 60_001, age_s: 5 }) }, ['pass', 'pass', 'fail']],
    [
      'a lag reading that is 15 minutes old',
      { lag: known({ lag_ms: 5, age_s: 900 }) },
      ['pass', 'pass', 'not-measured'],
    ],
    ['no data point', { lag: unknown('no data point') }, ['pass', 'pass', 'not-measured']],
    ['a cluster without an instance', { standbyCluster: cluster({ instances: [] }) }, ['fail', 'pass', 'pass']],
    ['a cluster that is upgraded', { standbyCluster: cluster({ status: 'upgrading' }) }, ['warn', 'pass', 'pass']],
    [
      'a cluster that cannot be seen',
      { standbyCluster: unknown('no answer') },
      ['not-measured', 'not-measured', 'pass'],
    ],
    ['a cluster that left the global one', { members: listMembers('home').slice(0, 1) }, ['pass', 'fail', 'pass']],
    [
      'a standby that is copied again from the beginning',
      { members: listMembers('home').map((one) => ({ ...one, synchronization: 'pending-resync' })) },
      ['pass', 'fail', 'pass'],
    ],
  ] as const)('a drill grades the standby database: %s', (_, change, expected) => {
    expect(results(change)).toEqual(expected);
  });
});

test('a drill only warns about a standby without instances when `addInstance` is configured', () => {
  const app = { ...getShop(), database: { ...getShop().database, addInstance: { class: 'db.r6g.large' } } };
  const [check] = getDatabaseRules(app).checkStandby(observedDatabase({ standbyCluster: cluster({ instances: [] }) }));
  expect(JSON.stringify(check)).toMatch(/"warn.*a drill creates none/);
});
