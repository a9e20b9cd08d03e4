import { expect, test } from 'vitest';
import { listEntranceRows } from '../../../core/report/entrances.ts';
import { API, withApiEntrance } from '../../lambdas/entrances-fixture.ts';
import { buildStepContext, stepDone } from '../../lambdas/steps/fixture.ts';
import { getShop, STANDBY } from '../fixture.ts';

test.each([
  ['done', {}, 'Verified'],
  ['done', { healthUrl: undefined }, 'Only DNS was verified'],
  ['skipped', {}, 'NOT verified'],
] as const)('an entrance’s row has its own target, and what verify saw: %s, %o', (outcome, change, says) => {
  const { operation } = buildStepContext('verify', 100, {
    app: withApiEntrance(getShop(), change),
    events: [stepDone('verify', 90, outcome)],
  });
  expect(listEntranceRows(operation)).toMatchObject([
    { record: getShop().traffic.record },
    { record: API, target: `api-1.${STANDBY}.elb.amazonaws.com`, says },
  ]);
});

test('an application with one entrance has no rows', () => {
  expect(listEntranceRows(buildStepContext('verify', 100).operation)).toEqual([]);
});
