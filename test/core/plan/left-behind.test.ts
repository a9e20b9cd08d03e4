import { expect, test } from 'vitest';
import { ok } from '../../../core/base/result.ts';
import { withLeftBehind } from '../../../core/plan/left-behind.ts';
import { API, withApiEntrance } from '../../lambdas/entrances-fixture.ts';
import { buildPlanAndFacts, getShop } from '../fixture.ts';

test('a name that was added to muster.yaml since readiness found it is not left behind', () => {
  const leftBehind = [API, 'admin.example.org'].map((name) => ({ part: 'name', name }) as const);
  const result = withLeftBehind(ok(buildPlanAndFacts('lost', { app: withApiEntrance(getShop()) })), {
    earlier: { leftBehind },
  });
  expect(result.ok && result.value.facts.leftBehind).toEqual(leftBehind.slice(1));
});

test('a private name is left behind whether its public twin moves or is stranded', () => {
  const leftBehind = [
    { part: 'name', name: API, isPrivate: true },
    { part: 'name', name: 'admin.example.org', isPrivate: true },
    { part: 'name', name: 'admin.example.org', isStranded: true },
  ] as const;
  const result = withLeftBehind(ok(buildPlanAndFacts('lost', { app: withApiEntrance(getShop()) })), {
    earlier: { leftBehind },
  });
  expect(result.ok && result.value.facts.leftBehind).toEqual(leftBehind);
});

test('a cache that was added to muster.yaml since readiness found it is not left behind', () => {
  const leftBehind = ['ldgnf-a', 'ldgnf-b'].map((name) => ({ part: 'cache', name }) as const);
  const result = withLeftBehind(ok(buildPlanAndFacts('lost')), { earlier: { leftBehind } }, [
    { globalDatastore: 'ldgnf-a', home: 'a', standby: 'a' },
  ]);
  expect(result.ok && result.value.facts.leftBehind).toEqual(leftBehind.slice(1));
});
