import { expect, test } from 'vitest';
import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import { type LeftBehind, toLeftService } from '../../../core/base/left-behind.ts';
import { ok } from '../../../core/base/result.ts';
import { withLeftBehind } from '../../../core/plan/left-behind.ts';
import { API, withApiEntrance } from '../../lambdas/entrances-fixture.ts';
import { buildPlanAndFacts, getShop } from '../fixture.ts';

test('a name that was added to muster.yaml since readiness found it is not left behind', () => {
  const leftBehind = [API, 'admin.example.org'].map((name) => ({ part: 'name', name }) as const);
  const result = withLeftBehind(
    ok(buildPlanAndFacts('lost', { app: withApiEntrance(getShop()) })),
    {
      earlier: { leftBehind },
    },
    getShop(),
  );
  expect(result.ok && result.value.facts.leftBehind).toEqual(leftBehind.slice(1));
});

test('a private name is left behind whether its public twin moves or is stranded', () => {
  const leftBehind = [
    { part: 'name', name: API, isPrivate: true },
    { part: 'name', name: 'admin.example.org', isPrivate: true },
    { part: 'name', name: 'admin.example.org', isStranded: true },
  ] as const;
  const result = withLeftBehind(
    ok(buildPlanAndFacts('lost', { app: withApiEntrance(getShop()) })),
    {
      earlier: { leftBehind },
    },
    getShop(),
  );
  expect(result.ok && result.value.facts.leftBehind).toEqual(leftBehind);
});

test('a cache that was added to muster.yaml since readiness found it is not left behind', () => {
  const leftBehind = ['ldgnf-a', 'ldgnf-b'].map((name) => ({ part: 'cache', name }) as const);
  const result = withLeftBehind(
    ok(buildPlanAndFacts('lost')),
    { earlier: { leftBehind } },
    { ...getShop(), caches: [{ globalDatastore: 'ldgnf-a', home: 'a', standby: 'a' }] },
  );
  expect(result.ok && result.value.facts.leftBehind).toEqual(leftBehind.slice(1));
});

function planWith(leftBehind: readonly LeftBehind[], app: ApplicationConfig): readonly LeftBehind[] | undefined {
  const result = withLeftBehind(ok(buildPlanAndFacts('lost')), { earlier: { leftBehind } }, app);
  return result.ok ? result.value.facts.leftBehind : [];
}

test('a service that was listed or accepted since readiness found it is not left behind', () => {
  const shop = getShop();
  const targetGroupArn = 'arn:aws:elasticloadbalancing:us-east-1:111122223333:targetgroup/checkout/0123456789abcdef';
  const app = {
    ...shop,
    services: shop.services.map((one) => ({ ...one, home: { cluster: 'shop', service: 'mailer', targetGroupArn } })),
    readiness: { leaveOut: [], accept: [{ name: 'shop/reports', why: 'they can wait' }] },
  } as ApplicationConfig;
  const leftBehind = ['other/mailer', 'shop/mailer', 'checkout', 'shop/reports'].map((name) => toLeftService(name));
  expect(planWith(leftBehind, app)).toEqual(leftBehind.slice(0, 1));
});

test('a service and a load balancer of the same name are both left behind', () => {
  const leftBehind = [toLeftService('api'), { part: 'load-balancer', name: 'api' }] as const;
  expect(planWith(leftBehind, getShop())).toEqual(leftBehind);
});
