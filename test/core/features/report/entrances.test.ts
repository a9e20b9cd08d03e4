import { expect, test } from 'vitest';
import { listEntranceRows } from '../../../../core/features/report/entrances.ts';
import { API, withApi } from '../../../lambdas/entrances-fixture.ts';
import { contextOf, ended } from '../../../lambdas/steps/fixture.ts';
import { STANDBY, shop } from '../../fixture.ts';

test.each([
  ['done', {}, 'Verified'],
  ['done', { healthUrl: undefined }, 'Only DNS was verified'],
  ['skipped', {}, 'NOT verified'],
] as const)('an entrance’s row has its own target, and what verify saw: %s, %o', (outcome, change, says) => {
  const { operation } = contextOf('verify', 100, {
    app: withApi(shop(), change),
    events: [ended('verify', 90, outcome)],
  });
  expect(listEntranceRows(operation)).toMatchObject([
    { record: shop().traffic.record },
    { record: API, target: `api-1.${STANDBY}.elb.amazonaws.com`, says },
  ]);
});

test('an application with one entrance has no rows', () => {
  expect(listEntranceRows(contextOf('verify', 100).operation)).toEqual([]);
});
